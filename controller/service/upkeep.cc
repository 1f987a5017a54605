// SPDX-License-Identifier: Apache-2.0
#include "controller/service/upkeep.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/metadata/cluster_config.h"
#include "controller/decide/leaderless.h"

namespace weir::service {
namespace {

// Partitions that leave draining nodes at the same time, and how soon others take the place of
// those that have arrived.
constexpr int32_t kMovingMost = 64;
constexpr Duration kDrainPause = std::chrono::seconds(1);
// An expired token is refused at once. Until the next sweep its owner is told that it has expired.
constexpr Duration kTokenSweepPeriod = std::chrono::minutes(10);
// From the last start or stop of a node, so that it does not pass while the whole cluster is down.
constexpr Duration kLastLeaderGrace = std::chrono::minutes(2);

bool AnyDrains(const metadata::Image& image) {
  return std::ranges::any_of(image.nodes,
                             [](const auto& each) { return each.second.is_draining(); });
}

// Nobody asked for it perhaps, and somebody must know.
void TellUnclean(const metadata::Image& image, const PartitionId& id,
                 const metadata::Partition* before, const metadata::Partition* after) {
  if (!after || !after->recovering || after->leader == kNoNode) return;
  // The mark outlasts later elections until the ISR changes, which for one replica is never.
  if (before && (before->IsInSync(after->leader) || before->IsEligible(after->leader))) return;
  if (before && before->leader_epoch == after->leader_epoch) return;
  const metadata::Topic* topic = image.topics.Find(id.topic);
  if (before && before->last_known_leader == after->leader) {
    LOG(WARNING) << "node " << after->leader << " leads "
                 << (topic ? topic->name : id.topic.ToString()) << '/' << id.index
                 << " again after an unclean shutdown; if its machine lost power, records that "
                    "were only in the page cache are lost";
    return;
  }
  LOG(ERROR) << "UNCLEAN LEADER: node " << after->leader << " leads "
             << (topic ? topic->name : id.topic.ToString()) << '/' << id.index
             << " and was not in sync; what it lacks of what was acknowledged is lost";
}

void TellGivenUp(const metadata::Image& image, const PartitionId& id,
                 const metadata::Partition* before, const metadata::Partition* after) {
  if (!before || !after || !before->awaits_last_leader || before->leader != kNoNode) return;
  if (after->leader == kNoNode || after->leader == before->last_known_leader) return;
  const metadata::Topic* topic = image.topics.Find(id.topic);
  LOG(WARNING) << "node " << after->leader << " leads "
               << (topic ? topic->name : id.topic.ToString()) << '/' << id.index
               << " in place of node " << before->last_known_leader
               << "; records that were acknowledged with acks=1 since it fell behind are lost";
}

void TellLeaderless(const metadata::Image& image, const PartitionId& id,
                    const metadata::Partition* before, const metadata::Partition* after) {
  if (!after || !decide::WaitsForConsent(*after)) return;
  if (before && decide::WaitsForConsent(*before)) return;
  const metadata::Topic* topic = image.topics.Find(id.topic);
  LOG(ERROR) << "NO LEADER for " << (topic ? topic->name : id.topic.ToString()) << '/' << id.index
             << ": " << decide::WhyLeaderless(image, id, *after);
}

}  // namespace

void Upkeep::OnActive(int64_t) {
  active_ = true;
  const metadata::Image& image = machine_->committed();
  imbalance_.Activate(image, host_.clock.Now());
  failed_directories_.Activate(image, host_.clock.Now());
  drain_at_ = AnyDrains(image) ? host_.clock.Now() : Instant::Never();
  last_step_ = {};
  AwaitLastLeaders(image);
  ScheduleTokenSweep(image);
  SetTimer();
}

void Upkeep::OnInactive() {
  active_ = false;
  SetTimer();
}

void Upkeep::OnPublished(const metadata::Image& before, const metadata::Image& after,
                         machine::Position, const Bytes&) {
  if (!active_) return;
  Instant now = host_.clock.Now();
  auto partition_changed = [&](const PartitionId& id, const metadata::Partition* was,
                               const metadata::Partition* is) {
    imbalance_.Changed(after, id, is, now);
    TellUnclean(after, id, was, is);
    TellGivenUp(after, id, was, is);
    // A leader can lose its disk without a change of its node's state.
    if (was && is && is->awaits_last_leader &&
        (!was->awaits_last_leader || was->leader != is->leader)) {
      last_leaders_awaited_until_ = now + kLastLeaderGrace;
    }
    TellLeaderless(after, id, was, is);
  };
  decltype(after.partitions)::Diff(before.partitions, after.partitions, partition_changed);
  auto node_changed = [&](NodeId id, const metadata::Node* was, const metadata::Node* is) {
    if (was && is && was->state != is->state) AwaitLastLeaders(after);
    failed_directories_.Changed(id, is, now);
    if (is && is->is_draining()) DrainMore();
  };
  decltype(after.nodes)::Diff(before.nodes, after.nodes, node_changed);
  imbalance_.FollowRacks(before, after, now);
  ScheduleTokenSweep(after);
  SetTimer();
}

void Upkeep::SetTimer() {
  timer_.Set(active_ ? std::min({imbalance_.NextDeadline(), GraceEnds(), drain_at_, token_sweep_at_,
                                 last_leaders_awaited_until_})
                     : Instant::Never());
}

void Upkeep::TimeReached() {
  if (!active_) return;
  Balance();
  GiveUp();
  if (host_.clock.Now() >= last_leaders_awaited_until_) GiveUpLastLeaders();
  if (host_.clock.Now() >= drain_at_) Drain();
  if (host_.clock.Now() >= token_sweep_at_) SweepTokens();
  SetTimer();
}

void Upkeep::Balance() {
  std::vector<PartitionId> due = imbalance_.Due(host_.clock.Now());
  if (!metadata::ReturnsToPreferredLeaders(machine_->committed())) return;
  const Replicas corrupt = due.empty() ? Replicas() : corrupt_replicas_();
  const size_t deferred = std::erase_if(due, [&](const PartitionId& id) {
    const metadata::Image& image = machine_->committed();
    const metadata::Partition* partition = image.partitions.Find(id);
    if (partition == nullptr) return false;
    const NodeId preferred =
        metadata::LeaderRacks(image, id.topic).PreferredLeaderOf(image, *partition);
    // It would hand over again within seconds.
    if (corrupt.contains({id, preferred})) return true;
    // A handover stops writes until the partition's replicas have learned of it.
    return sessions_->WantsToStop(preferred) ||
           std::ranges::any_of(partition->isr,
                               [this](NodeId node) { return sessions_->Lags(node); });
  });
  LOG_IF(INFO, deferred > 0)
      << "leadership of " << deferred
      << " partitions stays for now: a replica is corrupt, is stopping or lags in the metadata";
  if (due.empty()) return;
  LOG(INFO) << "leadership of " << due.size() << " partitions goes back to preferred replicas";
  SubmitWhole(machine_, host_, decide::BalanceLeaders{std::move(due)},
              [](MetadataDriver::Told told) {
                if (!told.answer)
                  LOG(WARNING) << "leaders are not balanced: " << told.answer.error();
              });
}

void Upkeep::AwaitLastLeaders(const metadata::Image& image) {
  const bool waits = std::ranges::any_of(
      image.partitions, [](const auto& each) { return each.second.awaits_last_leader; });
  last_leaders_awaited_until_ = waits ? host_.clock.Now() + kLastLeaderGrace : Instant::Never();
}

void Upkeep::GiveUpLastLeaders() {
  AwaitLastLeaders(machine_->committed());
  SubmitWhole(machine_, host_, decide::GiveUpLastLeaders{}, [](const MetadataDriver::Told& told) {
    if (!told.answer) LOG(WARNING) << "partitions go on waiting: " << told.answer.error();
  });
}

Instant Upkeep::GraceEnds() const {
  if (failed_directories_.empty()) return Instant::Never();
  auto grace = metadata::FailedDirectoryGraceOf(machine_->committed());
  return grace ? failed_directories_.NextDeadline(*grace) : Instant::Never();
}

void Upkeep::GiveUp() {
  if (host_.clock.Now() < GraceEnds()) return;
  const Duration grace = *metadata::FailedDirectoryGraceOf(machine_->committed());
  for (const DirectoryId& directory : failed_directories_.GiveUp(host_.clock.Now(), grace)) {
    LOG(WARNING) << "directory " << directory << " failed "
                 << std::chrono::duration_cast<std::chrono::seconds>(grace).count()
                 << " s ago, and has not come back: its replicas are made anew elsewhere";
    DrainMore();
  }
}

void Upkeep::DrainMore() {
  drain_again_ = true;
  drain_at_ = std::min(drain_at_, host_.clock.Now());
}

void Upkeep::Drain() {
  drain_at_ = Instant::Never();
  drain_again_ = false;
  decide::DrainStep step{.moving_max = kMovingMost, .given_up = failed_directories_.given_up()};
  SubmitWhole(machine_, host_, step, lifetime_.Bind([this](MetadataDriver::Told told) {
    if (!active_) return;
    if (told.answer) {
      Drained(std::get<decide::DrainStepped>(*told.answer));
    } else {
      LOG(WARNING) << "no step of draining: " << told.answer.error();
      drain_at_ = host_.clock.Now() + kDrainPause;
    }
    SetTimer();
  }));
}

void Upkeep::Drained(const decide::DrainStepped& step) {
  if (step.replicas_left > 0) {
    drain_at_ = std::min(drain_at_, host_.clock.Now() + kDrainPause);
  } else if (drain_again_) {
    drain_at_ = host_.clock.Now();
  }
  // What was said last is not said again.
  if (step.stuck > 0 && step.why_stuck != last_step_.why_stuck) {
    LOG(WARNING) << step.stuck
                 << " partitions cannot leave a node that drains, or a disk that failed; "
                 << step.why_stuck;
  }
  last_step_ = step;
}

void Upkeep::ScheduleTokenSweep(const metadata::Image& image) {
  if (image.security.tokens.empty()) return;
  token_sweep_at_ = std::min(token_sweep_at_, host_.clock.Now() + kTokenSweepPeriod);
}

void Upkeep::SweepTokens() {
  token_sweep_at_ = Instant::Never();
  ScheduleTokenSweep(machine_->committed());
  SubmitWhole(machine_, host_, decide::ChangeSecurity{decide::RemoveExpiredTokens{}},
              [](const MetadataDriver::Told& told) {
                if (told.answer) return;
                LOG(WARNING) << "expired delegation tokens were not removed: "
                             << told.answer.error();
              });
}

}  // namespace weir::service
