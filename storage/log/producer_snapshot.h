// SPDX-License-Identifier: Apache-2.0
// A log's producers as Kafka's file "<offset>.snapshot" (version 1). Kafka keeps of each producer
// its last batch alone; those before it, by which older retries are known, stand behind what Kafka
// reads, where its tools pass over them, and so do the log's transactions. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/log/producers.h"
#include "storage/log/transactions.h"

namespace weir::log {

struct ProducerSnapshot {
  Producers producers;
  Transactions transactions;
  // Aborted transactions with markers from here on are in the transaction indexes. Snapshots of
  // earlier versions list all of them in `transactions`.
  Offset indexed_from = Offset::Max();

  // `batch` is the header's, whole.
  void Apply(const records::BatchHeader& header, std::string_view batch) {
    producers.Apply(header);
    transactions.Apply(header, batch.substr(records::kHeaderBytes));
  }
  bool operator==(const ProducerSnapshot&) const = default;
};

// A log's own file has a `salt` from SaltOf. Data objects and replication have none, because
// earlier versions must read them.
std::string EncodeProducerSnapshot(const Producers& producers, const Transactions& transactions,
                                   Offset indexed_from = Offset::Max(),
                                   std::optional<uint32_t> salt = std::nullopt);

// The producers as all below `end` left them. Reads what Kafka wrote as well; nothing where the
// bytes are no such file, or have another salt.
std::optional<ProducerSnapshot> DecodeProducerSnapshot(std::string_view bytes, Offset end,
                                                       std::optional<uint32_t> salt = std::nullopt);

}  // namespace weir::log
