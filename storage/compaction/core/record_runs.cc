// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/core/record_runs.h"

#include <glog/logging.h>

#include "common/codec/compression.h"
#include "common/records/batch_rewriter.h"
#include "common/records/limits.h"
#include "common/records/record_scanner.h"

namespace weir::compaction {

using records::BatchHeader;

bool ReadRecords(const BatchHeader& header, std::string_view batch, std::string* room,
                 std::vector<RecordRun>* runs) {
  runs->clear();
  room->clear();
  std::vector<std::optional<size_t>> key_sizes;
  records::RecordScanner scanner(header, batch);
  while (const auto record = scanner.Next()) {
    const auto body = scanner.ScanBody(room);
    if (!body) break;
    key_sizes.push_back(body->key_bytes);
    runs->push_back(
        {.offset = header.base_offset + record->offset_delta,
         .timestamp = header.has_append_time() ? header.max_timestamp : record->timestamp,
         .is_tombstone = !body->has_value});
  }
  if (scanner.error()) {
    runs->clear();
    return false;
  }
  // Only now, when `room` has stopped growing.
  std::string_view keys = *room;
  for (size_t i = 0; i < runs->size(); ++i) {
    if (!key_sizes[i]) continue;
    (*runs)[i].key = keys.substr(0, *key_sizes[i]);
    keys.remove_prefix(*key_sizes[i]);
  }
  return true;
}

Bytes Rebuilt(BatchHeader header, const Bytes& batch, const std::vector<RecordRun>& runs) {
  const auto source = records::ParseHeader(batch.view());
  CHECK(source) << source.error();
  records::RecordScanner scanner(*source, batch.view());
  records::BatchRewriter rewriter(header, codec::kUsualLevel, records::kBatchBytesMax);
  for (auto run = runs.begin(); run != runs.end();) {
    const auto record = scanner.Next();
    CHECK(record) << "offset " << run->offset << " is not in " << *source;
    if (source->base_offset + record->offset_delta != run->offset) continue;
    if (!rewriter.Add(*record, scanner)) break;
    ++run;
  }
  return rewriter.Finish().value_or(batch);
}

}  // namespace weir::compaction
