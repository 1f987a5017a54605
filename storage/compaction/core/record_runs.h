// SPDX-License-Identifier: Apache-2.0
// The records of one batch as compaction looks at them, and a batch of those that stay. Values and
// headers are streamed, never held. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/records/batch.h"

namespace weir::compaction {

struct RecordRun {
  Offset offset;
  WallTime timestamp;
  std::optional<std::string_view> key;
  bool is_tombstone = false;
};

// All records of the batch, or none where they cannot be read. Their keys are views into `*room`.
bool ReadRecords(const records::BatchHeader& header, std::string_view batch, std::string* room,
                 std::vector<RecordRun>* runs);

// A batch with `header` that has only `runs` of the records of `batch`. They keep their offsets and
// timestamps, whatever the base timestamp of `header` is. If that would be too large to replicate,
// it is `batch` itself.
Bytes Rebuilt(records::BatchHeader header, const Bytes& batch, const std::vector<RecordRun>& runs);

}  // namespace weir::compaction
