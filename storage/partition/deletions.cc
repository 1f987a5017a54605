// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/deletions.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

constexpr Duration kCommitRetryDelay = std::chrono::milliseconds(200);

}  // namespace

void Deletions::Delete(std::optional<Offset> before, Duration timeout, Done done) {
  const auto refuse = [&](Refusal refusal) {
    AnswerLater<Answer<Offset>>(replica_.host.strand, std::move(done),
                                std::unexpected(std::move(refusal)));
  };
  if (!replica_.leading) return refuse(replica_.NotLeader());
  const Offset high_watermark = replica_.rules->high_watermark();
  const Offset start = before.value_or(high_watermark);
  if (start < Offset(0) || start > high_watermark) {
    return refuse({ErrorCode::kOffsetOutOfRange,
                   Text("cannot delete up to offset ", start, ": what is committed of ",
                        replica_.id, " ends at ", high_watermark)});
  }
  const bool has_remote_log = replica_.remote_log() != nullptr;
  if (has_remote_log && replica_.home.tier == nullptr) return refuse(replica_.BucketUnavailable());
  const Instant deadline = replica_.Now() + timeout;
  // Local records go only after the commit. A crash in between would leave a hole in the log.
  if (has_remote_log && !PLANTED_BUG("tier: a deletion is not committed")) {
    return replica_.host.strand.Post(lifetime_.Bind(
        [this, start, deadline, epoch = replica_.leading, done = std::move(done)]() mutable {
          if (replica_.leading != epoch) return done(std::unexpected(replica_.NotLeader()));
          Await(start, deadline, std::move(done));
        }));
  }
  replica_.log->DeleteBefore(
      start,
      lifetime_.Bind([this, start, deadline, done = std::move(done)](Result<void> deleted) mutable {
        if (!replica_.leading) return done(std::unexpected(replica_.NotLeader()));
        if (!deleted) return done(Refuse(ErrorCode::kKafkaStorageError, deleted.error().message));
        if (PLANTED_BUG("tier: a deletion is not committed")) return done(start);
        Await(start, deadline, std::move(done));
      }));
}

void Deletions::Await(Offset start, Instant deadline, Done done) {
  requested_ = std::max(requested_, start);
  waits_.Add(start, deadline, std::move(done));
  replica_.look_at(deadline);
  Advance();
  replica_.settle();
}

// Tiering may have been turned on or off since the request.
void Deletions::Advance() {
  if (!replica_.leading) return;
  const metadata::RemoteLog* remote = replica_.remote_log();
  if (remote == nullptr) return DeleteLocally(requested_);
  requested_ = std::max(requested_, replica_.log_start());
  if (remote->start < requested_) CommitStart();
  DeleteLocally(remote->start);
}

void Deletions::CommitStart() {
  if (replica_.home.tier == nullptr || std::exchange(is_committing_, true)) return;
  replica_.home.tier->CommitStart(
      replica_.id, *replica_.leading, requested_,
      lifetime_.Bind([this](const Answer<void>& committed) {
        is_committing_ = false;
        replica_.look_at(replica_.Now() + (committed ? Duration::zero() : kCommitRetryDelay));
      }));
}

void Deletions::DeleteLocally(Offset start) {
  log::Log& log = *replica_.log;
  start = std::min(start, log.written());
  if (start <= log.start()) return;
  log.DeleteBefore(start, [id = replica_.id](const Result<void>& deleted) {
    if (!deleted) LOG(WARNING) << "deleting the front of " << id << ": " << deleted.error();
  });
}

void Deletions::AnswerDone() {
  if (!replica_.leading || waits_.empty()) return;
  Offset low = replica_.rules->LowWatermark();
  if (PLANTED_BUG("partition: deleted before others know")) low = replica_.log->start();
  // The local starts count again if tiering is turned off, so both must have passed.
  if (const auto* remote = replica_.remote_log()) low = std::min(low, remote->start);
  while (auto done = waits_.TakeFirst(low)) (*done)(low);
}

void Deletions::RefuseAll(const Refusal& refusal) {
  requested_ = Offset(0);
  for (Done& done : waits_.TakeAll()) done(std::unexpected(refusal));
}

Instant Deletions::Expire(Instant now) {
  Instant next = Instant::Never();
  const metadata::RemoteLog* remote = replica_.remote_log();
  const char* why =
      remote != nullptr && remote->start < requested_
          ? "the controller has not committed the new log start offset in time; it still may"
          : "the leader has deleted the records, but not all in-sync replicas did so in time";
  for (Done& done : waits_.TakeDue(now, &next)) done(Refuse(ErrorCode::kRequestTimedOut, why));
  return next;
}

}  // namespace weir::partition
