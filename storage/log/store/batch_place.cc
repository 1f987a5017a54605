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

}  // namespace weir::log
