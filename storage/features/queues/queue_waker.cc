// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_waker.h"

#include <memory>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "proto/node/node_queues.pb.h"
#include "storage/features/queues/calls.h"
#include "storage/internal_client/lookups.h"

namespace weir::queues {

void QueueWaker::Run() {
  if (is_planning_ || PLANTED_BUG("queues: only a fetch loads a partition")) return;
  // A copy of a state shares its contents.
  std::vector<coordinator::share::State> states;
  for (const auto& [id, leader] : storage::CoordinatorsIn(peers_->image())) {
    const auto* groups = coordinators_->FindGroups(id);
    if (groups == nullptr || !groups->is_active() || groups->committed().shares.empty()) continue;
    states.push_back(groups->committed().shares);
  }
  if (states.empty()) return;
  is_planning_ = true;
  auto plan = std::make_shared<WakePlan>();
  auto job = [plan, states = std::move(states), image = peers_->image()] {
    for (const coordinator::share::State& state : states) PlanWakes(image, state, *plan);
  };
  peers_->host().work.Run(std::move(job), lifetime_.Bind([this, plan] {
    is_planning_ = false;
    Send(*plan);
  }));
}

void QueueWaker::Send(const WakePlan& plan) {
  for (const auto& [leader, request] : plan) {
    peers_->Call(leader, node::v1::NodeQueues::kWakeSharePartitions, edge::Encode(request),
                 coordinator::Peers::kPatience, [](const host::CallStatus&, const Pieces&) {});
  }
}

}  // namespace weir::queues
