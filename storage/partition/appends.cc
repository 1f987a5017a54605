// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/appends.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/log/admission.h"
#include "storage/partition/words.h"

namespace weir::partition {
namespace {

// No follower can fetch past a corrupt range. If none has it, an operator must give it up, and with
// it whatever was appended behind it.
Answer<void> CheckEndIsIntact(const LocalReplica& replica) {
  const auto is_uncommitted_end = [&](const log::Damage& damage) {
    return damage.to == replica.log->end() && damage.from >= replica.rules->high_watermark();
  };
  if (std::ranges::none_of(replica.log->damages(), is_uncommitted_end)) return {};
  return Refuse(ErrorCode::kNotLeaderOrFollower,
                "the leader's last batch is corrupt, and it waits for another replica; try again");
}

}  // namespace

void Appends::Append(Bytes batch, int acks, Duration timeout, Callback<void(AppendAnswer)> done,
                     log::Origin origin, std::shared_ptr<const void> hold) {
  host::Strand& strand = replica_.host.strand;
  auto refuse = [&](AppendRefusal refusal) {
    AnswerLater<AppendAnswer>(strand, std::move(done), std::unexpected(std::move(refusal)));
  };
  if (!replica_.leading || replica_.is_handing_over) return refuse(replica_.NotLeader());
  if (acks < -1 || acks > 1) {
    return refuse(Refusal{ErrorCode::kInvalidRequiredAcks, Text("acks is -1, 0 or 1, not ", acks)});
  }
  // The transaction has written nothing here that the source's markers do not end.
  if (replica_.wanted.is_mirrored && origin == log::Origin::kCoordinator) {
    const AppendOutcome nothing{
        .first = Offset(-1), .last = Offset(-1), .passage = Passage::At(replica_.Now())};
    return AnswerLater<AppendAnswer>(strand, std::move(done), nothing);
  }
  if (acks == -1 && replica_.rules->IsUnderMinIsr()) {
    const replica::Assignment& now = replica_.rules->assignment();
    return refuse(Refusal{ErrorCode::kNotEnoughReplicas,
                          Text("in sync: ", now.isr.size(),
                               " replicas; min.insync.replicas asks for ", now.min_isr)});
  }

  Answer<AppendOutcome> appended = AppendNow(batch, origin, hold);
  if (!appended) {
    AppendRefusal refusal(std::move(appended.error()), replica_.log_start());
    if (refusal.code == ErrorCode::kInvalidRecord || refusal.code == ErrorCode::kInvalidTimestamp) {
      refusal.record_errors =
          log::RecordErrorsOf(batch, origin, replica_.wanted.log, replica_.host.clock.WallNow());
    }
    return refuse(std::move(refusal));
  }
  if (acks == 0) return AnswerLater<AppendAnswer>(strand, std::move(done), *appended);
  const Instant deadline = replica_.Now() + timeout;
  auto& waits = acks == -1 ? for_all_ : for_local_;
  if (appended->duplicate) hold = nullptr;
  waits.Add(appended->last + 1, deadline, Wait{*appended, std::move(done), std::move(hold)});
  replica_.look_at(deadline);
  // What had been written before may be answered already.
  if (appended->duplicate) strand.Post(lifetime_.Bind([this] { AnswerSafe(); }));
}

Answer<AppendOutcome> Appends::AppendNow(Bytes batch, log::Origin origin,
                                         std::shared_ptr<const void> hold) {
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (replica_.wanted.is_mirrored && !PLANTED_BUG("mirror: a mirrored topic is writable")) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "the topic is a read-only mirror of another cluster's: write to that cluster, "
                  "or run weir mirror promote");
  }
  RETURN_IF_ERROR(CheckEndIsIntact(replica_));
  Answer<log::Appended> appended = replica_.log->AppendAsLeader(
      std::move(batch), *replica_.leading, origin, replica_.host.clock.WallNow());
  if (!appended) return std::unexpected(std::move(appended.error()));
  if (!appended->duplicate) {
    replica_.unwritten.Add({.begin = appended->first,
                            .end = appended->last + 1,
                            .stamped = std::move(appended->stamped),
                            .hold = std::move(hold)});
    // Followers get it while it is being written here.
    feeds_.TellSoon();
  }
  replica_.LocalMoved();
  if (replica_.rules->has_effects()) replica_.settle();
  return AppendOutcome{.first = appended->first,
                       .last = appended->last,
                       .log_start = replica_.log_start(),
                       .duplicate = appended->duplicate,
                       .append_time = appended->append_time,
                       .passage = Passage::At(replica_.Now()),
                       .source_end = appended->source_end};
}

Answer<void> Appends::AppendMirrored(Bytes batches, std::shared_ptr<const void> hold) {
  if (!replica_.leading) return std::unexpected(replica_.NotLeader());
  if (!replica_.wanted.is_mirrored || replica_.wanted.truncate_to) {
    return Refuse(ErrorCode::kFencedLeaderEpoch, "the partition takes no copied batches now");
  }
  RETURN_IF_ERROR(CheckEndIsIntact(replica_));
  Offset begin = replica_.log->end();
  if (auto appended = replica_.log->AppendAsFollower(batches, *replica_.leading); !appended) {
    return appended;
  }
  records::BatchRun run(std::move(batches), records::BatchRun::Check::kHeaders);
  while (auto batch = run.Next().value()) {
    // A follower asks for the end of the previous batch, also if offsets are missing after it.
    const Offset end = batch->header.end_offset();
    replica_.unwritten.Add({.begin = std::exchange(begin, end),
                            .end = end,
                            .stamped = {std::move(batch->bytes)},
                            .hold = hold});
  }
  feeds_.TellSoon();
  replica_.LocalMoved();
  if (replica_.rules->has_effects()) replica_.settle();
  return {};
}

// The marks may move with each answer.
void Appends::AnswerSafe() {
  if (!replica_.leading) return;
  const Offset before = std::exchange(stored_, replica_.rules->counted());
  auto stamp = [this](Wait& wait) {
    wait.outcome.passage.stored = replica_.Now();
    // Followers are served from the log from here on, however long they take.
    if (!PLANTED_BUG("isolation: memory is held until replicated")) wait.hold = nullptr;
  };
  for_all_.ForEachBetween(before, stored_, stamp);
  for_local_.ForEachBetween(before, stored_, stamp);
  while (auto wait = for_all_.TakeFirst(replica_.rules->high_watermark())) Acknowledge(*wait);
  while (auto wait = for_local_.TakeFirst(SafeForAcksOne())) {
    if (replica_.wanted.follower_wait > Duration())
      replica_.rules->Promised(wait->outcome.last + 1);
    Acknowledge(*wait);
  }
}

// A leader cannot know that it is about to be replaced, and its successor is an in-sync follower.
// So it waits for them to receive the batch, except for one that is far behind another.
Offset Appends::SafeForAcksOne() {
  Offset local = replica_.rules->counted();
  const Duration patience = replica_.wanted.follower_wait;
  if (for_local_.empty() || patience == Duration() || !replica_.rules->leads() ||
      PLANTED_BUG("partition: acks=1 waits for no follower")) {
    return local;
  }
  if (replica_.wanted.may_be_replaced) return replica_.rules->high_watermark();
  if (replica_.Now() >= next_reminder_at_) {
    // Otherwise a follower acknowledges only what it has synced.
    next_reminder_at_ = replica_.Now() + replica::kAcksWantedEvery;
    feeds_.AskForAcks();
  }
  const replica::Received received = replica_.rules->ReceivedByFollowers(replica_.Now());
  if (received.by_successors < local) {
    local = received.by_successors;
    if (received.successor_until != Instant::Never()) replica_.look_at(received.successor_until);
  }
  const Instant behind_at = spread_.Observe(received, patience, feeds_.heard_at());
  // Without a later response from any follower, it may be this leader that is cut off.
  if (feeds_.heard_at() >= behind_at) return std::min(local, received.by_any);
  if (replica_.Now() >= std::max(behind_at, next_question_at_)) {
    next_question_at_ = replica_.Now() + patience;
    feeds_.AskForAcks();
  }
  if (behind_at != Instant::Never()) replica_.look_at(std::max(behind_at, next_question_at_));
  return std::min(local, received.by_all);
}

void Appends::Acknowledge(Wait& wait) {
  AppendOutcome& outcome = wait.outcome;
  outcome.passage.done = replica_.Now();
  outcome.was_acknowledged = outcome.duplicate && timed_out_.erase(outcome.first) == 0 &&
                             replica_.log->epochs().EpochAt(outcome.first) == replica_.leading;
  wait.done(outcome);
}

void Appends::TimeOut(Wait& wait, const Refusal& refusal) {
  constexpr size_t kRemembered = 256;
  if (!wait.outcome.duplicate) timed_out_.insert(wait.outcome.first);
  if (timed_out_.size() > kRemembered) timed_out_.erase(timed_out_.begin());
  wait.Refuse(refusal);
}

void Appends::RefuseAll(const Refusal& refusal) {
  timed_out_.clear();
  spread_ = {};
  auto all = for_all_.TakeAll();
  auto local = for_local_.TakeAll();
  for (Wait& wait : all) {
    if (PLANTED_BUG("partition: a deposed leader acknowledges")) {
      wait.done(wait.outcome);
    } else {
      wait.Refuse(refusal);
    }
  }
  for (Wait& wait : local) wait.Refuse(refusal);
}

Instant Appends::Expire(Instant now) {
  Instant next = Instant::Never();
  auto all = for_all_.TakeDue(now, &next);
  auto local = for_local_.TakeDue(now, &next);
  const Refusal late{
      ErrorCode::kRequestTimedOut,
      "the batch is in the leader's log, but not all in-sync replicas acknowledged it in time"};
  const Refusal few{ErrorCode::kNotEnoughReplicasAfterAppend,
                    "the batch is in the leader's log, but fewer replicas are in sync than "
                    "min.insync.replicas asks for"};
  const bool is_under_min = replica_.rules && replica_.rules->IsUnderMinIsr();
  for (Wait& wait : all) TimeOut(wait, is_under_min ? few : late);
  for (Wait& wait : local) TimeOut(wait, late);
  return next;
}

}  // namespace weir::partition
