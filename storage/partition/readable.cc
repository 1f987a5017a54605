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
  Offset stable = replica_.log->start();
  if (const auto* remote = replica_.remote_log()) stable = std::max(stable, remote->start);
  stable = std::min(stable, high_watermark);
  return std::max(stable, replica_.log->transactions().StableEnd(high_watermark));
}

bool Readable::IsRemote(Offset offset) const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  return remote != nullptr && replica_.home.tier != nullptr && offset >= remote->start &&
         offset < std::min(remote->end, replica_.log->start());
}

bool Readable::Prepare(Offset offset, Isolation isolation) const {
  if (offset >= end(isolation)) return false;
  return !IsRemote(offset) || replica_.remote_reader()->Prepare(offset);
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

std::optional<Refusal> Readable::WhyNot(ReadFrom from, Offset offset, Isolation isolation) const {
  if (auto refusal = WhyNot(from)) return refusal;
  if (isolation == Isolation::kCommitted && AwaitsStableEnd()) {
    return Refusal{ErrorCode::kKafkaStorageError,
                   Text("node ", replica_.self, " must repair ", replica_.id,
                        " before it knows which transactions are committed; try again")};
  }
  const log::Log& log = *replica_.log;
  if (!replica_.leading && offset > log.end()) {
    return Refusal{
        ErrorCode::kOffsetNotAvailable,
        Text("node ", replica_.self, " follows, and has ", replica_.id, " only up to ", log.end())};
  }
  const Offset start = replica_.log_start();
  // A follower may follow its leader's local start before its image has the first remote log.
  const bool knows_start = replica_.leading || replica_.remote_log() || !replica_.wanted.is_tiered;
  if ((knows_start && offset < start) || offset > log.end()) {
    return Refusal{ErrorCode::kOffsetOutOfRange,
                   Text("offset ", offset, " is out of range: ", replica_.id, " has ", start,
                        " to ", replica_.rules->high_watermark())};
  }
  return offset < log.start() ? WhyNotBelowLocalStart(offset) : std::nullopt;
}

std::optional<Refusal> Readable::WhyNotBelowLocalStart(Offset offset) const {
  if (IsRemote(offset)) return std::nullopt;
  const metadata::RemoteLog* remote = replica_.remote_log();
  if (remote != nullptr && offset < remote->end) return replica_.BucketUnavailable();
  return Refusal{
      ErrorCode::kKafkaStorageError,
      Text("node ", replica_.self, " has ", replica_.id, " from offset ", replica_.log->start(),
           " on, and does not know yet where the bucket has ", offset, "; try again")};
}

}  // namespace weir::partition
