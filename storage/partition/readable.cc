// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/readable.h"

#include <algorithm>

#include "common/base/planted_bug.h"
#include "storage/partition/words.h"

namespace weir::partition {

bool Readable::MayShow() const {
  if (replica_.leading) return true;
  const LocalReplica& r = replica_;
  return r.rules && !r.failure && !r.is_closing && !r.is_busy() && r.rules->MayShow();
}

Offset Readable::end(Isolation isolation) const {
  if (PLANTED_BUG("partition: fetches above the high watermark")) return replica_.log->written();
  const Offset high_watermark = replica_.rules->high_watermark();
  if (isolation == Isolation::kUncommitted ||
      PLANTED_BUG("partition: committed reads pass open transactions")) {
    return high_watermark;
  }
  // The front of an open transaction may have been deleted.
  const Offset start = std::min(replica_.log->start(), high_watermark);
  return std::max(start, replica_.log->transactions().StableEnd(high_watermark));
}

std::optional<Refusal> Readable::WhyNot(ReadFrom from) const {
  if (replica_.leading) return std::nullopt;
  const bool is_up = !replica_.failure && !replica_.is_closing && replica_.rules;
  if (from == ReadFrom::kLeader || !is_up) return replica_.NotLeader();
  if (MayShow()) return std::nullopt;
  return Refusal{ErrorCode::kOffsetNotAvailable,
                 Text("node ", replica_.self, " does not know yet what it may show of ",
                      replica_.id, "; ask the leader")};
}

std::optional<Refusal> Readable::WhyNot(ReadFrom from, Offset offset) const {
  if (auto refusal = WhyNot(from)) return refusal;
  const log::Log& log = *replica_.log;
  if (!replica_.leading && offset > log.end()) {
    return Refusal{
        ErrorCode::kOffsetNotAvailable,
        Text("node ", replica_.self, " follows, and has ", replica_.id, " only up to ", log.end())};
  }
  if (offset >= log.start() && offset <= log.end()) return std::nullopt;
  return Refusal{ErrorCode::kOffsetOutOfRange,
                 Text("offset ", offset, " is out of range: ", replica_.id, " has ", log.start(),
                      " to ", replica_.rules->high_watermark())};
}

}  // namespace weir::partition
