// SPDX-License-Identifier: Apache-2.0
// Builds the dead letters (KIP-1191) of records that were rejected or delivered too often. Pure.
#pragma once

#include <cstddef>
#include <expected>
#include <span>
#include <string>

#include "common/base/bytes.h"
#include "storage/features/queues/share/batch/batch_list.h"
#include "storage/features/queues/share/core/run.h"

namespace weir::share {

struct DeadLetterOptions {
  std::string group;
  // Where the records came from.
  std::string topic;
  PartitionIndex partition;
  bool copies_records = true;
  // The largest batch that the dead-letter topic takes.
  size_t batch_bytes_max = 0;
  WallTime now;
};

struct DeadLetterBatch {
  // Or why the records below `end` cannot be copied.
  std::expected<Bytes, std::string> batch;
  // It has a dead letter for each of the records below this offset.
  Offset end;
};

// One batch for as many of `dead` as fit, compressed as the source is, or more if it must be.
// `source` must cover the first. A record that is missing from it gets a dead letter without its
// key, value and headers, and with kDeadLetterOmittedHeader.
DeadLetterBatch BuildDeadLetters(std::span<const Run> dead, const BatchList& source,
                                 const DeadLetterOptions& options);

}  // namespace weir::share
