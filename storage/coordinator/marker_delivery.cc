// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/marker_delivery.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"

namespace weir::coordinator {
namespace {

constexpr Duration kPauseLeast = std::chrono::milliseconds(10);
constexpr Duration kPauseMost = std::chrono::milliseconds(200);
constexpr Duration kDrainPatience = std::chrono::seconds(1);

bool IsRestorable(const metadata::Image& image, const TopicPartition& partition) {
  const auto id = partition.IdIn(image);
  return id && (partition.topic == metadata::kOffsetsTopic || metadata::IsTiered(image, id->topic));
}

}  // namespace

MarkerDelivery::MarkerDelivery(Peers& peers, PartitionId home,
                               Coordinator<txn::Transactions>& coordinator)
    : peers_(peers), home_(home), coordinator_(coordinator) {
  coordinator.Watch([this](const txn::State& before, const txn::State& after) {
    txn::State::Diff(before, after,
                     [this](const std::string& id, const txn::Transaction*,
                            const txn::Transaction*) { Begin(id); });
  });
}

// By the same image that names the leader epochs of its markers: no leader that was elected after
// the next coordinator takes one.
bool MarkerDelivery::Leads() const {
  const metadata::Partition* home = peers_.image().partitions.Find(home_);
  return coordinator_.is_active() && home &&
         home->leader_epoch.value() == coordinator_.position().epoch;
}

void MarkerDelivery::Pause(PauseRequest request, PauseCallback done) {
  if (!Leads()) return done(Refuse(ErrorCode::kNotCoordinator, "its coordinator is changing"));
  if (pause_) return done(Refuse(ErrorCode::kConcurrentTransactions, "another backup is running"));
  const bool withholds = request.lease > Duration();
  pause_.emplace(request.id, coordinator_.position().epoch, withholds, request.is_partial,
                 std::move(done));
  for (const auto& [each, delivery] : deliveries_) {
    if (delivery.request.commits()) pause_->awaited.insert(each);
  }
  Later(withholds ? request.lease : kDrainPatience, [this, id = request.id, withholds] {
    if (pause_ && pause_->withholds == withholds) Resume(id);
  });
  CheckDrained();
}

bool MarkerDelivery::Resume(uint64_t id) {
  if (!pause_ || pause_->id != id) return false;
  const bool has_lasted = IsPaused() && Leads() && !pause_->drained;
  CommitPause ended = *std::exchange(pause_, std::nullopt);
  for (const std::string& each : ended.withheld) Begin(each);
  for (Task0& respond : ended.responses) respond();
  if (ended.drained) {
    ended.drained(Refuse(ErrorCode::kRequestTimedOut,
                         "a partition does not take the marker of a committed transaction"));
  }
  return has_lasted;
}

void MarkerDelivery::AfterPause(const std::string& id, Task0 respond) {
  const txn::Transaction* its = IsPaused() ? coordinator_.committed().Find(id) : nullptr;
  if (its == nullptr || !its->is_ending() || !its->commits()) return respond();
  pause_->responses.push_back(std::move(respond));
}

void MarkerDelivery::Stop() {
  if (pause_) Resume(pause_->id);
}

// A pause of an earlier epoch must not withhold the markers that a predecessor had begun to send.
bool MarkerDelivery::IsPaused() const {
  return pause_ && pause_->withholds && pause_->epoch == coordinator_.position().epoch;
}

void MarkerDelivery::CheckDrained() {
  if (!pause_ || !pause_->drained) return;
  std::erase_if(pause_->awaited, [&](const std::string& id) {
    const auto delivery = deliveries_.find(id);
    if (delivery == deliveries_.end()) return false;
    const bool is_stuck = pause_->is_partial && delivery->second.pause > Duration();
    for (const TopicPartition& each : delivery->second.left) {
      if (!IsRestorable(peers_.image(), each)) continue;
      if (!is_stuck) return false;
      pause_->unmarked.insert(each.IdIn(peers_.image()).value_or(PartitionId()));
    }
    return true;
  });
  if (!pause_->awaited.empty()) return;
  auto drained = std::exchange(pause_->drained, nullptr);
  std::set<PartitionId> unmarked = std::move(pause_->unmarked);
  if (!pause_->withholds) pause_.reset();
  drained(std::move(unmarked));
}

void MarkerDelivery::Begin(const std::string& id) {
  const txn::Transaction* its = coordinator_.committed().Find(id);
  if (!its || !its->is_ending() || deliveries_.contains(id) || !Leads()) return;
  if (its->commits() && IsPaused() &&
      !PLANTED_BUG("restore: commits go on during a restore point")) {
    pause_->withheld.insert(id);
    return;
  }
  Delivery& delivery = deliveries_[id];
  delivery.request.set_producer_id(its->producer.id.value());
  delivery.request.set_producer_epoch(its->producer.epoch.value());
  delivery.request.set_commits(its->commits());
  PutSight({home_, coordinator_.position()}, delivery.request.mutable_sight());
  delivery.left = its->partitions;
  peers_.host().strand.Post(lifetime_.Bind([this, id] { Send(id); }));
}

void MarkerDelivery::Send(const std::string& id) {
  Delivery& delivery = deliveries_.at(id);
  const int64_t epoch = delivery.request.sight().home().leader_epoch();
  if (!Leads() || epoch != coordinator_.position().epoch) {
    deliveries_.erase(id);
    return Begin(id);
  }
  std::map<NodeId, std::vector<TopicPartition>> by_leader;
  for (const TopicPartition& each : delivery.left) {
    // A topic that is gone needs none.
    if (auto known = each.IdIn(peers_.image())) by_leader[peers_.LeaderOf(*known)].push_back(each);
  }
  CheckDrained();
  if (by_leader.empty()) return Complete(id);
  delivery.unanswered = by_leader.size();
  for (auto& [leader, partitions] : by_leader) SendTo(leader, id, std::move(partitions));
}

void MarkerDelivery::SendTo(NodeId leader, const std::string& id,
                            std::vector<TopicPartition> partitions) {
  using Response = node::v1::WriteMarkersResponse;
  node::v1::WriteMarkersRequest request = deliveries_.at(id).request;
  for (const TopicPartition& each : partitions) {
    const PartitionId known = each.IdIn(peers_.image()).value();
    node::v1::LedPartition* led = request.add_partitions();
    partition::PutId(known, led);
    led->set_leader_epoch(peers_.image().partitions.Find(known)->leader_epoch.value());
  }
  auto heard = [this, id, partitions = std::move(partitions)](const Answer<Response>& answer) {
    Delivery& delivery = deliveries_.at(id);
    const bool is_whole = answer && answer->error_codes_size() == std::ssize(partitions);
    for (size_t i = 0; is_whole && i < partitions.size(); ++i) {
      if (answer->error_codes(static_cast<int>(i)) == 0) delivery.left.erase(partitions[i]);
    }
    CheckDrained();
    if (--delivery.unanswered > 0) return;
    if (PLANTED_BUG("transaction: complete before all markers")) delivery.left.clear();
    if (delivery.left.empty()) return Send(id);
    delivery.pause = std::clamp(2 * delivery.pause, kPauseLeast, kPauseMost);
    Later(delivery.pause, [this, id] { Send(id); });
  };
  peers_.Ask(leader, node::v1::Coordination::kWriteMarkers, request,
             lifetime_.Bind(std::move(heard)));
}

void MarkerDelivery::Complete(const std::string& id) {
  auto told = [this, id](const Answer<txn::Outcome>& answer, machine::Position) {
    // Its next transaction may be decided by then.
    Task0 end = [this, id] {
      deliveries_.erase(id);
      Begin(id);
    };
    if (answer) return end();
    Later(kPauseMost, std::move(end));
  };
  coordinator_.Submit(id, txn::Complete{}, lifetime_.Bind(std::move(told)));
}

void MarkerDelivery::Later(Duration pause, Task0 task) {
  const host::Host& host = peers_.host();
  host.strand.RunAt(host.clock.Now() + pause, lifetime_.Bind(std::move(task)));
}

}  // namespace weir::coordinator
