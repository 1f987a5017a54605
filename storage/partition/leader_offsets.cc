// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/leader_offsets.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "storage/partition/readable.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

using EpochEnd = log::LeaderEpochs::EpochEnd;

constexpr WallTime kNoTime{-1};
constexpr Duration kFirstEpochWait = std::chrono::seconds(1);

Refusal StartMoved(const PartitionId& id) {
  return {ErrorCode::kOffsetNotAvailable,
          Text("records of ", id, " are being deleted from the leader's disk; try again")};
}

// Answers a caller even if the replica is closed while the bucket is still being read.
template <class T>
class Reply {
 public:
  Reply(const LocalReplica& replica, Callback<void(T)> done)
      : strand_(&replica.host.strand), done_(std::move(done)) {}
  Reply(Reply&& other) noexcept : strand_(other.strand_), done_(other.Take()) {}
  Reply& operator=(Reply&&) = delete;
  ~Reply() {
    if (!done_) return;
    AnswerLater<T>(*strand_, Take(),
                   Refuse(ErrorCode::kNotLeaderOrFollower, "this replica has been closed"));
  }

  void operator()(T answer) { Take()(std::move(answer)); }
  Callback<void(T)> Take() { return std::exchange(done_, nullptr); }

 private:
  host::Strand* strand_;
  Callback<void(T)> done_;
};

}  // namespace

Answer<OffsetsOutcome> LeaderOffsets::All() const {
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (!replica_.rules->KnowsHighWatermark()) {
    return Refuse(ErrorCode::kOffsetNotAvailable,
                  Text("the leader of ", replica_.id, " does not yet know how far it can be read: ",
                       "not all in sync have told it what they have"));
  }
  if (Readable(replica_).AwaitsStableEnd()) {
    return Refuse(ErrorCode::kOffsetNotAvailable,
                  Text("the leader of ", replica_.id, " must repair its log from another replica ",
                       "before it knows the last stable offset"));
  }
  const log::Log& log = *replica_.log;
  // A mirror also writes batches without records, outside any transaction.
  const bool is_dense =
      !log.transactions().has_any() && !log.may_have_gaps() && !replica_.wanted.was_mirrored;
  return OffsetsOutcome{.log_start = replica_.log_start(),
                        .high_watermark = replica_.rules->high_watermark(),
                        .log_end = log.end(),
                        .leader_epoch = *replica_.leading,
                        .damages = log.damages(),
                        .stable_end = Readable(replica_).end(Isolation::kCommitted),
                        .local_start = std::max(log.start(), replica_.log_start()),
                        .is_dense = is_dense,
                        .may_be_compacted_beyond_bucket = replica_.may_be_compacted_beyond_bucket(),
                        .may_have_gaps = log.may_have_gaps()};
}

// Whether some records are only in the bucket.
bool LeaderOffsets::HasRemoteRecords() const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  return remote != nullptr && !remote->is_empty() && remote->start < replica_.log->start();
}

bool LeaderOffsets::IsEndInBucket(LeaderEpoch epoch) const {
  return replica_.leading && epoch >= LeaderEpoch(0) && HasRemoteRecords() &&
         epoch < replica_.remote_log()->last_epoch &&
         !replica_.log->epochs().EndOf(epoch, replica_.log->end());
}

LeaderOffsets::EpochEndAnswer LeaderOffsets::FromBucket(
    LeaderEpoch epoch, const RemoteReader::EpochEndResult& found) const {
  if (!found) return std::unexpected(replica_.BucketUnavailable(&found.error()));
  const Offset start = replica_.log_start();
  return *found && (*found)->end > start ? **found : EpochEnd{epoch, start};
}

LeaderOffsets::EpochEndAnswer LeaderOffsets::EndOf(LeaderEpoch epoch) const {
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (epoch < LeaderEpoch(0) || epoch > *replica_.leading) return std::nullopt;
  const log::Log& log = *replica_.log;
  if (epoch == *replica_.leading) return EpochEnd{epoch, log.end()};
  if (auto local = log.epochs().EndOf(epoch, log.end())) return local;
  if (!HasRemoteRecords()) return EpochEnd{epoch, std::max(log.start(), replica_.log_start())};
  if (!IsEndInBucket(epoch)) return EpochEnd{replica_.remote_log()->last_epoch, log.start()};
  RemoteReader* reader = replica_.remote_reader();
  if (reader == nullptr) return std::unexpected(replica_.BucketUnavailable());
  if (const auto known = reader->KnownEndOf(epoch)) return FromBucket(epoch, *known);
  return Refuse(ErrorCode::kOffsetNotAvailable,
                Text("the end of leader epoch ", epoch, " of ", replica_.id,
                     " is being read from the bucket; try again"));
}

void LeaderOffsets::FindEndOf(LeaderEpoch epoch, Callback<void(EpochEndAnswer)> done) {
  RemoteReader* reader = IsEndInBucket(epoch) ? replica_.remote_reader() : nullptr;
  if (reader == nullptr) {
    return AnswerLater<EpochEndAnswer>(replica_.host.strand, std::move(done), EndOf(epoch));
  }
  auto found = [this, epoch](const RemoteReader::EpochEndResult& end) -> EpochEndAnswer {
    if (!replica_.leading) return std::unexpected(replica_.NotLeader());
    return FromBucket(epoch, end);
  };
  reader->FindEndOf(
      epoch, lifetime_.Bind([found, reply = Reply<EpochEndAnswer>(replica_, std::move(done))](
                                const auto& end) mutable { reply(found(end)); }));
}

void LeaderOffsets::ForTime(WallTime at, FoundDone done) {
  const auto answer = [&](Answer<Found> found) {
    AnswerLater<Answer<Found>>(replica_.host.strand, std::move(done), std::move(found));
  };
  const bool is_boundary = at == log::kEarliest || at.ms <= kEarliestLocal.ms;
  // Until the high watermark is known, a record that was shown may not be found.
  if (auto all = All(); !all && (!is_boundary || !replica_.leading)) {
    return answer(std::unexpected(all.error()));
  }
  if (at == log::kEarliest && HasRemoteRecords()) return FindEarliestRemote(std::move(done));
  if (is_boundary) return answer(Boundary(at));
  if (HasRemoteRecords()) return SearchBucket(at, std::move(done));
  SearchDisk(at, std::nullopt, std::move(done));
}

void LeaderOffsets::SkipByTime(WallTime at, Offset from, Callback<void(Answer<Offset>)> done) {
  if (!replica_.leading) {
    return AnswerLater<Answer<Offset>>(replica_.host.strand, std::move(done),
                                       std::unexpected(replica_.NotLeader()));
  }
  if (Readable(replica_).IsRemote(from)) return SkipInBucket(at, from, std::move(done));
  // The disk may still have deleted records, and a read of those has to fail.
  const Offset limit = from < replica_.log_start() ? from : replica_.rules->high_watermark();
  replica_.log->SkipByTime(at, from, limit,
                           [done = std::move(done)](Offset next) mutable { done(next); });
}

void LeaderOffsets::SkipInBucket(WallTime at, Offset from, Callback<void(Answer<Offset>)> done) {
  auto searched = [this, at, from, reply = Reply<Answer<Offset>>(replica_, std::move(done))](
                      const Result<Offset>& next) mutable {
    if (!replica_.leading) return reply(std::unexpected(replica_.NotLeader()));
    if (!next) return reply(std::unexpected(replica_.BucketUnavailable(&next.error())));
    // Where both tiers have an offset, reads come from the disk, which is compacted separately.
    const Offset local_start = replica_.log->start();
    if (*next < local_start) return reply(*next);
    SkipByTime(at, std::max(from, local_start), reply.Take());
  };
  replica_.remote_reader()->SkipByTime(at, from, lifetime_.Bind(std::move(searched)));
}

LeaderOffsets::Found LeaderOffsets::Boundary(WallTime which) const {
  const log::Log& log = *replica_.log;
  const metadata::RemoteLog* remote = replica_.remote_log();
  Offset offset = std::max(log.start(), replica_.log_start());
  if (which == kLatestTiered) {
    if (remote == nullptr || remote->is_empty()) return std::nullopt;
    return log::TimedOffset{Offset(remote->end.value() - 1), kNoTime, remote->last_epoch};
  }
  if (which == kEarliestPendingUpload) {
    if (!replica_.wanted.is_tiered) return std::nullopt;
    if (remote != nullptr) offset = std::max(offset, remote->end);
  }
  std::optional<LeaderEpoch> epoch = log.epochs().EpochAt(offset);
  // The next record will have this leader's epoch.
  if (offset >= log.end() && (!epoch || which == kEarliestPendingUpload)) epoch = replica_.leading;
  return log::TimedOffset{offset, kNoTime, epoch.value_or(kNoLeaderEpoch)};
}

// Only the epoch is in the bucket, and clients can do without it.
void LeaderOffsets::FindEarliestRemote(FoundDone done) {
  auto answer = [start = replica_.log_start(),
                 once = std::make_shared<FoundDone>(std::move(done))](LeaderEpoch epoch) {
    if (*once) std::exchange(*once, nullptr)(log::TimedOffset{start, kNoTime, epoch});
  };
  RemoteReader* reader = replica_.remote_reader();
  const Duration wait = reader != nullptr ? kFirstEpochWait : Duration::zero();
  replica_.host.strand.RunAt(replica_.Now() + wait, [answer] { answer(kNoLeaderEpoch); });
  if (reader == nullptr) return;
  reader->FindFirstEpoch(
      [answer](const Result<LeaderEpoch>& epoch) { answer(epoch.value_or(kNoLeaderEpoch)); });
}

void LeaderOffsets::SearchBucket(WallTime at, FoundDone done) {
  RemoteReader* reader = replica_.remote_reader();
  if (reader == nullptr) {
    return AnswerLater<Answer<Found>>(replica_.host.strand, std::move(done),
                                      std::unexpected(replica_.BucketUnavailable()));
  }
  auto searched = [this, at, end = replica_.remote_log()->end,
                   reply = Reply<Answer<Found>>(replica_, std::move(done))](
                      const Result<Found>& found) mutable {
    if (!replica_.leading) return reply(std::unexpected(replica_.NotLeader()));
    if (!found) return reply(std::unexpected(replica_.BucketUnavailable(&found.error())));
    if (*found && at != log::kLargestTime) return reply(*found);
    if (replica_.log->start() > end) return reply(std::unexpected(StartMoved(replica_.id)));
    SearchDisk(at, *found, reply.Take());
  };
  reader->OffsetForTime(at, lifetime_.Bind(std::move(searched)));
}

// `remote` is the bucket's candidate for the largest timestamp.
void LeaderOffsets::SearchDisk(WallTime at, Found remote, FoundDone done) {
  auto searched = [this, remote, start = replica_.log->start(),
                   done = std::move(done)](Result<Found> found) mutable {
    if (!replica_.leading) return done(std::unexpected(replica_.NotLeader()));
    if (!found) {
      return done(Refuse(ErrorCode::kKafkaStorageError,
                         Text("looking for a time in ", replica_.id, ": ", found.error())));
    }
    // Records have left the disk unsearched, or it still has some that are deleted.
    if (replica_.remote_log() != nullptr &&
        (replica_.log->start() != start || (*found && (*found)->offset < replica_.log_start()))) {
      return done(std::unexpected(StartMoved(replica_.id)));
    }
    done(remote && (!*found || (*found)->timestamp.ms <= remote->timestamp.ms) ? remote : *found);
  };
  replica_.log->OffsetForTime(at, replica_.rules->high_watermark(),
                              lifetime_.Bind(std::move(searched)));
}

}  // namespace weir::partition
