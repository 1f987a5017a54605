// SPDX-License-Identifier: Apache-2.0
// Removes aborted transactions from what was read for a read_committed client. Kafka's clients do
// this themselves; those of the gRPC API need not. Pure.
#pragma once

#include <vector>

#include "common/base/bytes.h"
#include "storage/log/transactions.h"

namespace weir::grpc_edge {

// `batches` are whole, and may be cut into pieces anywhere. The result shares their memory, and
// keeps all markers.
Pieces WithoutAborted(const Pieces& batches,
                      const std::vector<log::Transactions::Aborted>& aborted);

}  // namespace weir::grpc_edge
