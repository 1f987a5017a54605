// SPDX-License-Identifier: Apache-2.0
// How a node is configured, as far as its shards need to know. Values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "common/host/endpoint.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/memory/records_bounds.h"
#include "storage/broker/replicas/scrubber.h"
#include "storage/journal/journal.h"
#include "storage/kafka_listener.h"

namespace weir::storage {

// How a node keeps its records.
struct KeepingConfig {
  // On the whole node.
  broker::RecordsBounds bounds;
  // So many bytes of records stay in memory after they were written, on the whole node.
  size_t recent_bytes = 16 << 20;
  // For the indexes of segments, on the whole node. 0 means no limit.
  size_t index_bytes = 0;
  // Of the process, as in host::Service::Config.
  size_t freed_memory_bytes = 0;
  size_t io_buffer_bytes = 0;
  // When a disk counts as full.
  broker::RoomConfig room;
  // How fast what lies on the disks is compared with its checksums.
  broker::ScrubConfig scrub;
  // Of each data folder.
  journal::JournalOptions journal;
  compaction::CleanerOptions cleaning;
  // For requests of Kafka's clients that are being read or answered, on the whole node.
  int64_t request_bytes = 192 << 20;

  // Replication has the memory that it would have if so many nodes shared that of one.
  size_t replication_divisor = 1;
};

// Where a node serves clients, and other nodes.
struct Listening {
  host::Endpoint client;
  host::Endpoint internal;
  std::vector<KafkaListener> kafka = {};
};

}  // namespace weir::storage
