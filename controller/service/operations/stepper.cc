// SPDX-License-Identifier: Apache-2.0
#include "controller/service/operations/stepper.h"

#include <glog/logging.h>

#include <algorithm>

#include "controller/decide/operations/decisions.h"

namespace weir::service {
namespace {

using metadata::Image;
using metadata::Operation;

// Longer than a restart takes.
constexpr Duration kAwayMax = std::chrono::minutes(5);
// The pause grows with what a step goes through, so that steps take a small part of the strand.
constexpr Duration kPause = std::chrono::milliseconds(100);
constexpr Duration kPausePerItem = std::chrono::microseconds(10);

void Tell(metadata::OperationId id, const Operation* before, const Operation* after) {
  if (!after || (before && before->state == after->state)) return;
  LOG(INFO) << "operation " << id << " (" << after->description << "): " << NameOf(after->state)
            << (after->note.empty() ? "" : "; ") << after->note;
}

}  // namespace

void Stepper::OnActive(int64_t) {
  WatchNodes({}, machine_->committed());
  StepSoon();
}

void Stepper::OnInactive() {
  awaited_.clear();
  is_step_due_ = false;
  timer_.Set(Instant::Never());
}

void Stepper::OnPublished(const Image& before, const Image& after, machine::Position,
                          const Bytes&) {
  if (!machine_->is_active()) return;
  decltype(Image::operations)::Diff(before.operations, after.operations, Tell);
  WatchNodes(before, after);
  StepSoon();
}

void Stepper::WatchNodes(const Image& before, const Image& after) {
  auto changed = [this](NodeId id, const metadata::Node*, const metadata::Node* node) {
    if (node && !node->is_active()) {
      awaited_.try_emplace(id, host_.clock.Now() + kAwayMax);
    } else {
      awaited_.erase(id);
    }
  };
  decltype(Image::nodes)::Diff(before.nodes, after.nodes, changed);
}

void Stepper::StepSoon() {
  if (is_step_due_ || !machine_->is_active()) return;
  const std::optional<size_t> cost = decide::CostOfStep(machine_->committed());
  if (!cost) return;
  is_step_due_ = true;
  timer_.Set(host_.clock.Now() + kPause + kPausePerItem * static_cast<int64_t>(*cost));
}

void Stepper::Step() {
  is_step_due_ = false;
  decide::OperationStep step;
  Instant next = Instant::Never();
  for (const auto& [node, until] : awaited_) {
    if (until <= host_.clock.Now()) {
      step.given_up.insert(node);
    } else {
      next = std::min(next, until);
    }
  }
  timer_.Set(next);
  // A step that writes something is followed by another, as every entry is.
  SubmitWhole(machine_, host_, step, lifetime_.Bind([this](const MetadataDriver::Told& told) {
    if (!told.answer) StepSoon();
  }));
}

}  // namespace weir::service
