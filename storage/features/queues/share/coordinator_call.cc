// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/coordinator_call.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>

#include "common/edge/refusal_status.h"
#include "common/metadata/internal_topics.h"

namespace weir::share {
namespace {

// A new coordinator often learns of its role a moment after this node does.
constexpr Duration kCallPauseMin = std::chrono::milliseconds(1);
constexpr Duration kCallPauseMax = std::chrono::milliseconds(250);

bool IsFinal(ErrorCode code) {
  switch (code) {
    case ErrorCode::kFencedStateEpoch:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kGroupIdNotFound:
    case ErrorCode::kInvalidGroupId:
    case ErrorCode::kInvalidRequest:
    case ErrorCode::kMessageTooLarge:
      return true;
    default:
      return false;
  }
}

}  // namespace

CoordinatorCall::CoordinatorCall(const Tenure& tenure)
    : tenure_(tenure), retry_(tenure.environment.host.strand, [this] { Attempt(); }) {}

void CoordinatorCall::Start(std::string method, std::function<Pieces()> encode,
                            Callback<void(Answer<Bytes>)> done) {
  CHECK(!is_busy());
  method_ = std::move(method);
  encode_ = std::move(encode);
  done_ = std::move(done);
  pause_ = kCallPauseMin;
  Attempt();
}

void CoordinatorCall::ImageChanged() {
  if (!is_busy() || FindTarget() == target_) return;
  pause_ = kCallPauseMin;
  Attempt();
}

CoordinatorCall::Target CoordinatorCall::FindTarget() const {
  const metadata::Image& image = tenure_.environment.image();
  const auto home = metadata::HomeOf(image, metadata::kOffsetsTopic, tenure_.key.group);
  const metadata::Partition* partition = home ? image.partitions.Find(*home) : nullptr;
  if (partition == nullptr) return {kNoNode, kNoLeaderEpoch};
  return {partition->leader, partition->leader_epoch};
}

void CoordinatorCall::Attempt() {
  Environment& environment = tenure_.environment;
  retry_.Set(Instant::Never());
  target_ = FindTarget();
  if (!environment.image().topic_ids.Contains(metadata::kOffsetsTopic)) {
    // The image that has the topic starts the next attempt.
    auto created = [this, attempt = ++attempt_](const Answer<void>& answer) {
      if (!answer) Receive(attempt, std::unexpected(answer.error()));
    };
    return environment.internal_topics.Ensure(metadata::kOffsetsTopic, lifetime_.Bind(created));
  }
  auto reply = [this, attempt = ++attempt_](const host::CallStatus& status, const Pieces& bytes) {
    if (!status.ok()) return Receive(attempt, std::unexpected(edge::ToRefusal(status)));
    Receive(attempt, Join(bytes));
  };
  environment.peers.Call(target_.first, method_, encode_(), coordinator::Peers::kPatience,
                         lifetime_.Bind(reply));
}

void CoordinatorCall::Receive(uint64_t attempt, Answer<Bytes> response) {
  if (attempt != attempt_) return;
  if (response || IsFinal(response.error().code)) {
    encode_ = nullptr;
    return std::exchange(done_, nullptr)(std::move(response));
  }
  if (pause_ == kCallPauseMax) {
    LOG_EVERY_T(WARNING, 10) << tenure_.Name()
                             << " cannot reach its coordinator: " << response.error();
  }
  retry_.Set(tenure_.environment.host.clock.Now() + pause_);
  pause_ = std::min(pause_ * 2, kCallPauseMax);
}

}  // namespace weir::share
