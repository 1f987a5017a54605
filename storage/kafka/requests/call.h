// SPDX-License-Identifier: Apache-2.0
// One request of a client, from its frame to its answer. On the strand of its connection.
#pragma once

#include <glog/logging.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/callback.h"
#include "common/base/time.h"
#include "common/host/network.h"
#include "storage/kafka/frame.h"
#include "storage/kafka/requests/quotas/request_throttle.h"
#include "storage/kafka/requests/request_memory.h"

namespace weir::kafka {

// What becomes of a request.
struct Outcome {
  // The frame that answers it; empty where its client wants no answer.
  Pieces answer;
  // The connection ends after it, for this reason.
  std::optional<Refusal> hang_up;
  // Hears when the answer has gone to the network.
  Callback<void(Instant)> sent = {};
};

// The client library, as ApiVersions has named it (KIP-511).
struct ClientSoftware {
  std::string name = "unknown";
  std::string version = "unknown";
};

// Who has sent a request, and is at the other end of its connection.
class Peer {
 public:
  virtual ~Peer() = default;
  virtual const host::Caller& caller() const = 0;
  virtual ClientSoftware& software() = 0;
  // While somebody holds what this returns, the connection's next request waits.
  virtual std::shared_ptr<const void> HoldNext() = 0;
  // `gone` is called if the connection ends while somebody holds what this returns.
  virtual std::shared_ptr<const void> WhenGone(Callback<void()> gone) = 0;
  // Ends the connection at once, and drops what its client has not taken.
  virtual void Drop(const Refusal& why) = 0;
};

// A request as it came. `done` is called once, now or later.
struct Incoming {
  RequestFrame frame;
  std::shared_ptr<Peer> peer;
  Callback<void(Outcome)> done;
  // What it has of its shard's memory for requests.
  std::shared_ptr<RequestMemory> room = {};
  // When it was there, or would have been had it not waited for that memory.
  Instant arrived = {};
  // Null if no quota applies to it.
  std::shared_ptr<RequestThrottle> throttle = {};
};

// Shared by all who work on the answer. One that nobody answers ends its connection.
template <class Api>
class Call {
 public:
  using Request = typename Api::Request;
  using Response = typename Api::Response;

  explicit Call(Incoming incoming) : incoming_(std::move(incoming)) {}
  ~Call() {
    if (incoming_.done) HangUp({ErrorCode::kUnknownServerError, "nobody has answered it"});
  }
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  // False: it has hung up.
  bool Read() {
    auto read = DecodeInto(Request::kMessage, version(), incoming_.frame.body, &request_);
    if (!read) HangUp(read.error());
    return read.has_value();
  }

  // What it says points into its frame, which lives as long as this.
  const Request& request() const { return request_; }
  int version() const { return incoming_.frame.version; }
  const host::Caller& caller() const { return incoming_.peer->caller(); }
  const std::shared_ptr<Peer>& peer() const { return incoming_.peer; }
  Instant arrived() const { return incoming_.arrived; }
  const std::shared_ptr<RequestThrottle>& throttle() const { return incoming_.throttle; }
  void WhenSent(Callback<void(Instant)> sent) { sent_ = std::move(sent); }
  void WhenAnswered(Callback<void(const Part&)> answered) { answered_ = std::move(answered); }

  // For one that waits for other clients, whose requests need the room.
  void ForgetRequest() {
    request_ = {};
    incoming_.frame.body = {};
    incoming_.room = nullptr;
  }
  // The same for one that keeps `bytes` of its own while it waits. False: the budget for waiting
  // requests is used up.
  [[nodiscard]] bool ParkWithoutRequest(size_t bytes) {
    auto room = std::move(incoming_.room);
    ForgetRequest();
    incoming_.room = std::move(room);
    return !incoming_.room || incoming_.room->Park(bytes);
  }
  // Unless it is answered or has forgotten its request, it reserves only what that takes from here
  // on, and as much again for the response that is being gathered.
  void Park() {
    if (!incoming_.room || incoming_.frame.body.empty()) return;
    const size_t decoded = sizeof(*this) + HeapBytesOf(*Request::kMessage.layout, &request_);
    incoming_.room->Park(2 * (incoming_.frame.body.size() + decoded));
  }

  // Written at once: what it points to need not live longer.
  void Answer(const Response& response) {
    [[maybe_unused]] const int32_t throttle_time_ms = throttle() ? throttle()->Finish() : 0;
    if constexpr (requires { response.throttle_time_ms; }) {
      if (throttle_time_ms > 0) {
        Response throttled = response;
        throttled.throttle_time_ms = throttle_time_ms;
        return Write(throttled);
      }
    }
    Write(response);
  }
  // Where the client waits for none.
  void AnswerNothing() {
    if (throttle()) throttle()->Finish();
    End({});
  }
  void HangUp(Refusal why) { End({{}, std::move(why)}); }

 private:
  void Write(const Response& response) {
    if (answered_) answered_(PartOf(response, version()));
    if (throttle()) throttle()->StartTiming();
    auto frame = EncodeResponse(incoming_.frame.correlation_id, PartOf(response, version()));
    if (throttle()) throttle()->StopTiming();
    if (frame) return End({std::move(*frame), std::nullopt});
    LOG(ERROR) << "an answer cannot be written: " << frame.error();
    HangUp(frame.error());
  }
  void End(Outcome outcome) {
    CHECK(incoming_.done) << "answered twice";
    outcome.sent = std::move(sent_);
    std::exchange(incoming_.done, nullptr)(std::move(outcome));
    incoming_.room = nullptr;
  }

  Incoming incoming_;
  Request request_;
  Callback<void(Instant)> sent_;
  Callback<void(const Part&)> answered_;
};

}  // namespace weir::kafka
