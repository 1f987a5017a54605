// SPDX-License-Identifier: Apache-2.0
// Serves one connection of a client, or of another floor node, on the calling thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bench/floor/batch_index.h"
#include "bench/floor/log_file.h"
#include "bench/floor/partition_logs.h"
#include "bench/lean/socket.h"

namespace weir::bench {

struct FloorConfig {
  std::string directory;
  // Each stores every batch.
  std::vector<Address> nodes;
  // Of every topic.
  int32_t partitions = 1;
  WritePolicy policy;
  bool verifies_reads = false;
  bool serves_from_memory = false;
  // May be null.
  std::shared_ptr<PartitionLogs> logs;
  std::optional<ServerCertificate> tls;
};

// Returns when the peer closes the connection.
void Serve(Socket socket, const FloorConfig& config, BatchIndex& index);

}  // namespace weir::bench
