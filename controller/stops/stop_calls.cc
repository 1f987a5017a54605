// SPDX-License-Identifier: Apache-2.0
#include "controller/stops/stop_calls.h"

#include <glog/logging.h>

#include <utility>

#include "common/edge/methods.h"
#include "proto/raft/stops.pb.h"

namespace weir::stops {
namespace {

using raft::v1::AskToStopRequest;
using raft::v1::AskToStopResponse;

constexpr Duration kPause = std::chrono::milliseconds(250);
constexpr Duration kCallPatience = std::chrono::seconds(1);
// Time for several elections.
constexpr Duration kLeaderPatience = std::chrono::seconds(4);

}  // namespace

void StopCalls::Serve(const quorum::Quorum* quorum, DirectoryId self) {
  quorum_ = quorum;
  self_ = self;
}

void StopCalls::SetActive(bool is_active) {
  stops_.reset();
  if (is_active) stops_.emplace(host_.clock.Now());
}

host::Methods StopCalls::Methods() {
  auto answer = [this](const AskToStopRequest& request) -> Answer<AskToStopResponse> {
    auto asker = DirectoryId::FromBytes(request.directory_id());
    if (!asker) return Refuse(ErrorCode::kInvalidRequest, "directory_id must be 16 bytes");
    if (!stops_ || !quorum_->is_leader())
      return Refuse(ErrorCode::kNotController, "ask the active controller");
    AskToStopResponse response;
    response.set_why_not(stops_->Ask(quorum_->Describe(), *asker, host_.clock.Now()).value_or(""));
    return response;
  };
  host::Methods methods;
  methods[raft::v1::Stops::kAskToStop] = edge::Unary<AskToStopRequest, AskToStopResponse>(
      [answer](const host::Caller&, const AskToStopRequest& request, auto respond) {
        edge::RespondWith(respond, answer(request));
      });
  return methods;
}

void StopCalls::AwaitLeave(Duration wait, Callback<void()> go) {
  go_ = std::move(go);
  answered_at_ = host_.clock.Now();
  deadline_ = answered_at_ + wait;
  timer_.Set(answered_at_);
}

void StopCalls::Ask() {
  const Instant now = host_.clock.Now();
  if (now >= deadline_ || now >= answered_at_ + kLeaderPatience) {
    LOG(WARNING) << (now >= deadline_ ? "--stop_wait_s is over" : "no controller is active")
                 << ": this one stops all the same";
    return std::exchange(go_, {})();
  }
  if (stops_ && quorum_->is_leader())
    return Answered(stops_->Ask(quorum_->Describe(), self_, now).value_or(""));
  const auto leader = quorum_->leader();
  if (!leader) return AskLater();
  AskToStopRequest request;
  request.set_directory_id(self_.ToBytes());
  auto heard = [this](const host::CallStatus& status, const Bytes& bytes) {
    AskToStopResponse response;
    if (!status.ok() || !edge::Decode(bytes, &response)) return AskLater();
    Answered(response.why_not());
  };
  host_.network.Call(leader->endpoint, raft::v1::Stops::kAskToStop, edge::Encode(request),
                     kCallPatience, lifetime_.Bind(heard));
}

void StopCalls::Answered(const std::string& why_not) {
  if (why_not.empty()) return std::exchange(go_, {})();
  answered_at_ = host_.clock.Now();
  if (std::exchange(told_, why_not) != why_not)
    LOG(WARNING) << "this controller waits to stop: " << why_not;
  AskLater();
}

void StopCalls::AskLater() { timer_.Set(host_.clock.Now() + kPause); }

}  // namespace weir::stops
