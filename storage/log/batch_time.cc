// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_time.h"

#include <algorithm>

#include "common/records/batch.h"
#include "common/records/record_scanner.h"

namespace weir::log {
namespace {

using records::BatchHeader;
using Found = Answer<std::optional<TimedOffset>>;

// The first of the records from `from` on that is of `at` or later; nothing if there is none.
Found FindRecord(const BatchHeader& header, const Bytes& batch, WallTime at, Offset from) {
  records::RecordScanner scanner(header, batch.view());
  while (const auto record = scanner.Next()) {
    const WallTime time = header.has_append_time() ? header.max_timestamp : record->timestamp;
    const Offset offset = header.base_offset + record->offset_delta;
    if (time >= at && offset >= from) return TimedOffset{offset, time, header.leader_epoch};
  }
  if (const auto& error = scanner.error()) return std::unexpected(*error);
  return std::nullopt;
}

}  // namespace

// Earlier versions stored compressed records unread. Where they cannot be read, or belie their
// header, the batch stands for them: or a search would unpack one such batch after another.
Found FindInBatch(const Bytes& batch, WallTime at, Offset from) {
  auto header = records::ParseBatch(batch.view());
  if (!header) return std::unexpected(header.error());
  if (header->count == 0) return std::nullopt;
  Found found = FindRecord(*header, batch, at, from);
  if (header->compression() == records::Compression::kNone || (found && *found)) return found;
  // What the header's time is of may lie below the log's start.
  if (found && header->base_offset < from) return std::nullopt;
  return TimedOffset{std::max(header->base_offset, from), header->max_timestamp,
                     header->leader_epoch};
}

}  // namespace weir::log
