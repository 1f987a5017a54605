// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/batch_place.h"

namespace weir::log {

BatchPlace PlaceOf(const LogState& log, const Segment& segment, Offset from) {
  const Indexes& indexes = *segment.indexes;
  const LeaderEpochs& epochs = log.folds.epochs;
  const uint64_t position = indexes.offsets.Floor(from);
  BatchPlace place{position, BatchOrder(segment, indexes, position, segment.base(), epochs)};
  const IntactStart& start = log.intact_start;
  if (start.segment.lock().get() == &segment && start.offset <= from && start.position > position) {
    place = {start.position, BatchOrder(segment, indexes, start.position, start.offset, epochs)};
  }
  for (const Damage& damage : log.damages.all()) {
    const bool is_here = damage.from >= segment.base() && damage.to <= segment.end();
    const uint64_t end = damage.position + damage.bytes;
    if (!is_here || damage.bytes == 0 || damage.to > from || end <= place.position) continue;
    place = {end, BatchOrder(segment, indexes, end, damage.to, epochs)};
  }
  return place;
}

host::Task<Result<std::string>> JudgeTrailingGap(FilePointer file, SegmentFold fold, Offset least) {
  if (least >= fold.end || fold.bytes == 0) co_return std::string();
  auto beyond = co_await ReadFile(file, fold.bytes, records::kHeaderBytes);
  if (!beyond) co_return std::unexpected(beyond.error());
  const auto header = records::ParseHeader(beyond->view());
  if (!header || header->base_offset < least || header->base_offset >= fold.end)
    co_return std::string();
  co_return "the file should have " + std::to_string(fold.bytes) +
      " bytes, and may be a copy from before a compaction";
}

}  // namespace weir::log
