// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/search.h"

#include <deque>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/host/task.h"
#include "storage/journal/frame.h"
#include "storage/journal/ring.h"
#include "storage/journal/tail.h"
#include "storage/log/files.h"

namespace weir::journal {

host::Task<Result<Tail>> SearchFrames(log::FilePointer file, Uuid id,
                                      std::deque<Ring::Frame> frames, PartitionId partition) {
  TailFold fold;
  for (const Ring::Frame& held : frames) {
    CO_ASSIGN_OR_RETURN(const Bytes bytes, co_await log::ReadFile(file, BytesAt(held.position),
                                                                  held.blocks * kBlockBytes));
    const auto head = FrameHead::Decode(bytes.view(), id);
    if (!head || head->sequence != held.sequence) continue;
    const Frame frame = Frame::Decode(*head, bytes.view(), "", id);
    for (const Frame::Record& record : frame.records.value_or(std::vector<Frame::Record>())) {
      if (record.head.partition == partition) fold.Apply(record.head, record.position, held.last);
    }
  }
  co_return fold.Take()[partition].tail;
}

}  // namespace weir::journal
