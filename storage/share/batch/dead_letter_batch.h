// SPDX-License-Identifier: Apache-2.0
// Builds the dead letters (KIP-1191) of records that were rejected or delivered too often. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "common/base/bytes.h"
#include "storage/share/batch/batch_list.h"
#include "storage/share/core/run.h"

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
  Bytes batch;
  // It has a dead letter for each of the records below this offset.
  Offset end;
};

// One batch for as many of `dead` as fit, and at least for the first, which `source` must cover. A
// record that is missing from `source`, or too large to be copied, gets a dead letter without its
// key, value and headers, and with kDeadLetterOmittedHeader.
DeadLetterBatch BuildDeadLetters(std::span<const Run> dead, const BatchList& source,
                                 const DeadLetterOptions& options);

}  // namespace weir::share
