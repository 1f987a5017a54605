// SPDX-License-Identifier: Apache-2.0
// What a client is sent of the batches that were read for it. Pure.
#pragma once

#include <vector>

#include "common/base/bytes.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/recent_batches.h"
#include "storage/partition/outcomes.h"

namespace weir::partition {

struct ClientBatches {
  log::Batches batches;
  bool has_records = false;
  bool has_transactions = false;
};

// Compaction leaves empty batches, from which replicas learn leader epochs and producer state.
// Clients need none of them, and kafka-go crashes on two in a row, so they are removed. If there is
// nothing else, the last one stays, which moves the client's position past all of them.
ClientBatches WithoutEmptyBatches(log::Batches read, Isolation isolation);

// Removes the transactions of which `batches` holds nothing. A client that is told of one drops its
// producer's records until it sees the abort marker, and compaction may have removed that.
void KeepThosePresent(const Pieces& batches, std::vector<log::AbortedTransaction>& aborted);

// Removes the records of aborted transactions, and keeps all markers. Kafka's clients do this
// themselves; those of the gRPC API need not.
Pieces WithoutAborted(const Pieces& batches, const std::vector<log::AbortedTransaction>& aborted);

}  // namespace weir::partition
