// SPDX-License-Identifier: Apache-2.0
#include "controller/service/fencing.h"

#include <glog/logging.h>

#include <utility>

namespace weir::service {
namespace {

// The log took nothing: a node that is to be fenced is not forgotten.
constexpr Duration kAgain = std::chrono::milliseconds(100);

}  // namespace

void Fencing::Disconnected(NodeId node) {
  const metadata::Node* known = machine_->committed().nodes.Find(node);
  if (known == nullptr || known->state == metadata::NodeState::kFenced) return;
  disconnected_.try_emplace(node, machine_->committed().partitions);
}

void Fencing::Gone(NodeId node, LogIndex mark) {
  const metadata::Node* known = machine_->committed().nodes.Find(node);
  if (!known) return;
  LOG(WARNING) << "node " << node << " is gone: fencing it";
  const auto seen = disconnected_.extract(node);
  gone_[node] = {known->epoch, mark, seen ? seen.mapped() : machine_->committed().partitions};
  FenceNext();
}

void Fencing::CameBack(NodeId node) {
  gone_.erase(node);
  disconnected_.erase(node);
}

void Fencing::Stop() {
  gone_.clear();
  disconnected_.clear();
  begun_.reset();
  asked_ = false;
  again_.Set(Instant::Never());
}

void Fencing::FenceNext() {
  if (asked_ || (!begun_ && gone_.empty())) return;
  const Departure next = begun_ ? *begun_ : *gone_.begin();
  asked_ = true;
  machine_->Submit(
      decide::FenceNode{next.first, next.second.epoch, next.second.mark,
                        next.second.partitions_seen},
      {host_.clock.Now(), host_.clock.WallNow()},
      lifetime_.Bind([this, next, term = machine_->epoch()](const MetadataDriver::Told& told) {
        // What was asked in an earlier term was forgotten with it.
        if (machine_->is_active() && machine_->epoch() == term) Answered(next, told);
      }));
}

void Fencing::Answered(const Departure& departure, const MetadataDriver::Told& told) {
  const auto& [node, life] = departure;
  asked_ = false;
  if (!told.answer && told.answer.error().code == ErrorCode::kThrottlingQuotaExceeded) {
    again_.Set(host_.clock.Now() + kAgain);
    return;
  }
  begun_.reset();
  if (!told.answer) {
    LOG(WARNING) << "node " << node << " is not fenced: " << told.answer.error();
  } else if (std::holds_alternative<decide::DecidedInPart>(*told.answer)) {
    begun_.emplace(departure);
  }
  auto held = gone_.find(node);
  if (!begun_ && held != gone_.end() && held->second.epoch == life.epoch) gone_.erase(held);
  FenceNext();
}

}  // namespace weir::service
