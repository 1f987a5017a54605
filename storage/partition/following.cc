// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/following.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "proto/node/replication.pb.h"
#include "storage/log/format/identifier.h"
#include "storage/log/producer_snapshot.h"
#include "storage/partition/proto_ids.h"

namespace weir::partition {
namespace {

// What holds a follower back may end otherwise than by time.
constexpr Duration kLookAgain = std::chrono::milliseconds(500);
constexpr Duration kReadWithin = std::chrono::milliseconds(10);

Offset CorruptEndOf(const log::Log& log) {
  Offset end(0);
  for (const log::Damage& damage : log.damages()) end = std::max(end, damage.to);
  return end;
}

// By this the controller decides whether the follower can replace a leader that lacks records.
void DescribeTail(const log::Log& log, LeaderEpoch last_epoch, node::v1::Follow* follow) {
  if (last_epoch <= LeaderEpoch(0)) return;
  const auto previous = log.epochs().EndOf(last_epoch - 1, log.end());
  if (!previous) return;
  follow->set_previous_epoch(previous->epoch.value());
  follow->set_previous_epoch_end(previous->end.value());
  const auto& runs = log.epochs().runs();
  for (size_t next = runs.size(); next-- > 1;) {
    if (runs[next - 1].epoch >= previous->epoch) continue;
    auto* earlier = follow->add_earlier_epochs();
    earlier->set_epoch(runs[next - 1].epoch.value());
    earlier->set_end(runs[next].start.value());
  }
}

}  // namespace

StreamKey Following::KeyFor(NodeId leader) const {
  return {.node = leader,
          .directory = replica_.wanted.leader_directory,
          .local_directory = replica_.wanted.local_directory,
          .is_throttled = IsThrottled() && !PLANTED_BUG("isolation: throttled on a shared stream")};
}

void Following::CarryOut(const replica::Connect& effect) {
  connected_ = KeyFor(effect.leader);
  streams_->Subscribe(*connected_, replica_.id, this);
}

void Following::CarryOut(const replica::Disconnect& effect) {
  if (connected_ && connected_->node == effect.leader) Leave();
}

void Following::CarryOut(const replica::FollowFrom& effect) {
  held_ack_.reset();
  held_follow_ = effect;
  SendFollow();
}

void Following::CarryOut(const replica::Acknowledge& effect) {
  held_ack_ = effect;
  SendAck();
}

void Following::Leave() {
  if (!connected_) return;
  const int64_t charge = replica_.unwritten.Discharge();
  if (charge > 0) streams_->Hold(*connected_, -charge);
  held_ack_.reset();
  held_follow_.reset();
  const bool stays = !replica_.is_closing && !replica_.failure;
  const bool is_paused = replica_.wanted.assignment.leader == kNoNode;
  streams_->Unsubscribe(*connected_, replica_.id,
                        {.has_left = stays && !replica_.is_opening,
                         .will_return = stays && (replica_.is_opening || is_paused)});
  connected_.reset();
}

void Following::FollowPlace() {
  if (!connected_ || *connected_ == KeyFor(connected_->node)) return;
  const NodeId leader = connected_->node;
  Leave();
  replica_.rules->StreamEnded(replica_.Now());
  CarryOut(replica::Connect{leader});
  replica_.settle();
}

void Following::Release(Offset written) {
  const int64_t charge = replica_.unwritten.Release(written);
  if (charge > 0 && connected_) streams_->Hold(*connected_, -charge);
}

log::Producers Following::TakeInherited(Offset start) {
  const auto [sent_for, bytes] = std::exchange(inherited_, {});
  if (sent_for != start || PLANTED_BUG("route: a new replica inherits nothing")) return {};
  auto snapshot = log::DecodeProducerSnapshot(bytes, start);
  return snapshot ? std::move(snapshot->producers) : log::Producers();
}

void Following::SendHeld() {
  SendAck();
  SendFollow();
}

void Following::SendFollow() {
  if (!held_follow_) return;
  if (HasNoRoom()) return replica_.look_at(replica_.Now() + kLookAgain);
  node::v1::FromFollower message;
  auto* follow = message.mutable_follow();
  const replica::FollowRequest& request = held_follow_->request;
  if (!AddFingerprints(request, follow)) return replica_.look_at(replica_.Now() + kReadWithin);
  PutId(replica_.id, follow);
  follow->set_leader_epoch(request.leader_epoch.value());
  follow->set_node_epoch(request.node_epoch.value());
  follow->set_offset(request.offset.value());
  follow->set_last_epoch(request.last_epoch.value());
  follow->set_flushed(request.flushed.value());
  follow->set_follow_id(held_follow_->follow_id);
  follow->set_takes_frames(true);
  // Retention may have gone on since.
  follow->set_log_start(replica_.log->start().value());
  follow->set_clean_end(replica_.clean_end.value());
  DescribeTail(*replica_.log, request.last_epoch, follow);
  corrupt_end_told_ = CorruptEndOf(*replica_.log);
  follow->set_corrupt_end(corrupt_end_told_.value());
  follow->set_is_loss_in_doubt(!replica_.rules->is_sure());
  follow->set_may_lack_end(replica_.log->may_lack_end() ||
                           replica_.log->end() < replica_.rules->high_watermark_to_save());
  clean_end_told_ = replica_.clean_end;
  if (connected_) streams_->Send(*connected_, std::move(message));
  held_follow_.reset();
}

bool Following::AddFingerprints(const replica::FollowRequest& request, node::v1::Follow* follow) {
  Offset from = replica_.unconfirmed_from();
  Offset to = request.offset;
  if (from < to) follow->set_unconfirmed_from(from.value());
  if (asked_.epoch == request.leader_epoch) {
    from = std::min(from, asked_.from);
    to = std::min(to, asked_.to);
  }
  follow->set_described_from(from.value());
  const auto* fingerprints = replica_.fingerprints.Find(replica_.log.get(), from, to);
  if (fingerprints == nullptr) return false;
  for (const replica::Fingerprint& fingerprint : *fingerprints) {
    auto* added = follow->add_fingerprints();
    added->set_base(fingerprint.base.value());
    added->set_end(fingerprint.end.value());
    added->set_epoch(fingerprint.epoch.value());
    added->set_checksum(fingerprint.checksum);
  }
  return true;
}

bool Following::IsThrottled() const {
  const PartitionState& state = replica_.wanted;
  return state.throttled_as_follower && !state.assignment.isr.contains(replica_.self);
}

void Following::SendAck() {
  if (!held_ack_) return;
  const Instant now = replica_.Now();
  if (HasNoRoom()) return replica_.look_at(now + kLookAgain);
  const ByteRate& rate = streams_->throttle();
  if (IsThrottled() && !rate.IsReady(now)) {
    return replica_.look_at(std::min(rate.ReadyAt(), now + kLookAgain));
  }
  corrupt_end_told_ = CorruptEndOf(*replica_.log);
  clean_end_told_ = replica_.clean_end;
  const Ack ack{.partition = replica_.id,
                .epoch = held_ack_->leader_epoch,
                .appended = held_ack_->appended,
                .flushed = held_ack_->flushed,
                .log_start = replica_.log->start(),
                .clean_end = clean_end_told_,
                .corrupt_end = corrupt_end_told_};
  if (connected_) streams_->Acknowledge(*connected_, ack);
  held_ack_.reset();
}

void Following::AckAnew() {
  const bool follows = connected_ && replica_.stands() && replica_.rules->SharesLeadersLog();
  if (!follows || held_ack_) return;
  const replica::Assignment& now = replica_.rules->assignment();
  const log::Log& log = *replica_.log;
  held_ack_ = replica::Acknowledge{now.leader, now.leader_epoch, log.written(), log.durable()};
  SendAck();
}

void Following::ReportCorruption() {
  if (corrupt_end_told_ != CorruptEndOf(*replica_.log)) AckAnew();
}

void Following::OnStreamOpened() {
  replica_.rules->StreamOpened(replica_.Now());
  replica_.settle();
}

void Following::OnStreamEnded() {
  held_follow_.reset();
  replica_.rules->StreamEnded(replica_.Now());
  replica_.settle();
}

void Following::OnEntry(const FeedEntry& entry, Bytes records) {
  if (replica_.failure || replica_.is_busy()) return;
  if (records.empty() || Append(entry, std::move(records))) HearNews(entry.follow, entry.news);
  replica_.settle();
}

void Following::OnLeaderMessage(const node::v1::FromLeader& message) {
  using node::v1::FromLeader;
  if (replica_.failure || replica_.is_busy()) return;
  replica::Replica& rules = *replica_.rules;
  const Instant now = replica_.Now();
  switch (message.body_case()) {
    case FromLeader::kHighWatermark: {
      const auto& told = message.high_watermark();
      const FollowName follow{replica_.id, LeaderEpoch(told.leader_epoch()), told.follow_id()};
      HearNews(follow, {.high_watermark = Offset(told.high_watermark()),
                        .log_start = Offset(told.log_start()),
                        .clean_everywhere = Offset(told.clean_everywhere())});
      if (told.has_committed_end()) {
        rules.LeaderCommittedEnd(follow.epoch, follow.follow_id, Offset(told.committed_end()));
        asked_ = {};
        replica_.fingerprints.Clear();
      }
      if (told.asks_for_ack()) {
        rules.AcksWanted(now);
        AckAnew();
      }
      break;
    }
    case FromLeader::kDiverging: {
      const auto& told = message.diverging();
      const replica::Diverging where{LeaderEpoch(told.epoch()), Offset(told.end())};
      rules.LeaderDiverges(LeaderEpoch(told.leader_epoch()), told.follow_id(), where,
                           replica_.log->epochs(), now);
      break;
    }
    case FromLeader::kRefused: {
      const auto& told = message.refused();
      inherited_ = {Offset(told.log_start()), told.route_producers()};
      if (told.describe_from() < told.describe_to()) {
        asked_ = {LeaderEpoch(told.leader_epoch()), Offset(told.describe_from()),
                  Offset(told.describe_to())};
      }
      auto code = static_cast<ErrorCode>(told.error_code());
      // A restart would discard what may be the last copy, so it waits for the repair.
      if (code == ErrorCode::kOffsetMovedToTieredStorage && replica_.HoldsDamaged()) {
        code = ErrorCode::kKafkaStorageError;
      }
      // This replica may take over, and must not bring deleted records back.
      if (code == ErrorCode::kLeaderNotAvailable && !replica_.remote_log()) {
        DeleteBefore(Offset(told.log_start()));
      }
      rules.LeaderRefuses(LeaderEpoch(told.leader_epoch()), told.follow_id(), code,
                          Offset(told.log_start()), now);
      break;
    }
    default:
      break;
  }
  replica_.settle();
}

bool Following::Append(const FeedEntry& entry, Bytes records) {
  const Instant now = replica_.Now();
  const LeaderEpoch epoch = entry.follow.epoch;
  if (!replica_.rules->TakesData(epoch, entry.follow.follow_id, entry.offset, now)) return false;
  const auto size = static_cast<int64_t>(records.size());
  const uint64_t stored_size = log::StoredSizeOf(records.view());
  Answer<void> appended = replica_.log->AppendAsFollower(std::move(records), epoch);
  if (!appended) {
    LOG(WARNING) << replica_.id << " refuses what its leader sent: " << appended.error();
    replica_.rules->DataRefused(now);
    return false;
  }
  replica_.unwritten.Add({.begin = entry.offset, .end = replica_.log->end(), .charge = size});
  streams_->Hold(*connected_, size);
  DiskRoom* const room = replica_.home.room;
  if (room != nullptr) room->TakeFollowed(stored_size);
  if (IsThrottled()) streams_->throttle().Take(size, now);
  replica_.LocalMoved();
  return true;
}

void Following::HearNews(const FollowName& follow, const LeaderNews& news) {
  replica_.rules->LeaderHighWatermark(follow.epoch, follow.follow_id, news.high_watermark);
  if (replica_.shared_epoch() != follow.epoch || replica_.leading) return;
  replica_.leader_start = news.log_start;
  replica_.leader_start_epoch = follow.epoch;
  FollowStart();
  replica_.clean_everywhere = std::max(replica_.clean_everywhere, news.clean_everywhere);
}

void Following::FollowStart() {
  const std::optional<LeaderEpoch> epoch = replica_.shared_epoch();
  if (replica_.leading || epoch != replica_.leader_start_epoch) return;
  // The log start offset can rise while the leader's local start, which is later, does not.
  DeleteBefore(replica_.is_draining() ? Offset::Max() : replica_.leader_start);
}

void Following::DeleteBefore(Offset leaders) {
  log::Log& log = *replica_.log;
  const Offset start = std::min({leaders, replica_.KeptFrom(), log.written()});
  if (start <= std::max(log.start(), start_followed_)) return;
  start_followed_ = start;
  log.DeleteBefore(start, lifetime_.Bind([this](const Result<void>& deleted) {
    if (deleted) return;
    LOG(WARNING) << "deleting the front of " << replica_.id << ": " << deleted.error();
    start_followed_ = Offset(0);
  }));
}

}  // namespace weir::partition
