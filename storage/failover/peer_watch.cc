// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/peer_watch.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/connection_refused.h"
#include "proto/node/replication.pb.h"
#include "storage/failover/watch_service.h"

namespace weir::failover {
namespace {

// Not zero, because a killed process may close its listener after its connections.
constexpr Duration kReconnectBackoffMin = std::chrono::milliseconds(10);
// A peer that is back counts as unreachable until the next attempt.
constexpr Duration kReconnectBackoffMax = std::chrono::milliseconds(250);

}  // namespace

class PeerWatch::StreamListener final : public host::StreamEvents {
 public:
  explicit StreamListener(PeerWatch& watch)
      : on_message_(watch.lifetime_.Bind(std::bind_front(&PeerWatch::OnResponse, &watch))),
        on_end_(watch.lifetime_.Bind(std::bind_front(&PeerWatch::OnEnd, &watch))) {}

  void OnMessage(Bytes message) override { on_message_(message); }
  void OnEnd(host::CallStatus status) override { on_end_(status); }

 private:
  Callback<void(const Bytes&)> on_message_;
  Callback<void(const host::CallStatus&)> on_end_;
};

PeerWatch::PeerWatch(host::Host host, NodeId peer, host::Endpoint endpoint, Events events)
    : host_(host),
      peer_(peer),
      endpoint_(std::move(endpoint)),
      events_(std::move(events)),
      next_ping_(host.clock.Now()),
      crash_report_expiry_(host.clock.Now()),
      backoff_(kReconnectBackoffMin),
      suspicion_timer_(host.strand, [this] { ClearSuspicion(); }),
      connect_timer_(host.strand, [this] { Connect(); }),
      probe_timer_(host.strand, [this] { Probe(); }) {
  Connect();
}

void PeerWatch::Ping() {
  const Instant now = host_.clock.Now();
  if (!is_connected_ || is_ping_in_flight_ || now < next_ping_) return;
  next_ping_ = now + kPingIntervalMin;
  SendPing();
  SuspectFor(kPingTimeout);
}

bool PeerWatch::has_crashed() const {
  return is_refused_ && host_.clock.Now() < crash_report_expiry_;
}

bool PeerWatch::is_unreachable() const {
  return unanswered_since_ != Instant::Never() &&
         host_.clock.Now() - unanswered_since_ >= kUnreachableAfter;
}

void PeerWatch::Probe() {
  if (is_connected_ && !is_ping_in_flight_) SendPing();
}

void PeerWatch::Connect() {
  stream_ = host_.network.OpenDirect(endpoint_, node::v1::Replication::kWatch,
                                     std::make_shared<StreamListener>(*this));
  SendPing();
}

void PeerWatch::SendPing() {
  is_ping_in_flight_ = true;
  unanswered_since_ = std::min(unanswered_since_, host_.clock.Now());
  stream_->Send(edge::Encode(node::v1::WatchRequest()));
}

void PeerWatch::OnResponse(const Bytes& message) {
  node::v1::WatchResponse response;
  if (!edge::Decode(message, &response) || NodeId(response.node_id()) != peer_) {
    stream_->Finish({host::StatusCode::kCancelled, "another node has taken this address", ""});
    return;
  }
  is_connected_ = true;
  is_ping_in_flight_ = false;
  is_refused_ = false;
  is_disconnected_ = false;
  unanswered_since_ = Instant::Never();
  probe_timer_.Set(host_.clock.Now() + kProbeInterval);
  backoff_ = kReconnectBackoffMin;
  ClearSuspicion();
}

void PeerWatch::OnEnd(const host::CallStatus& status) {
  stream_.reset();
  const Instant now = host_.clock.Now();
  const bool is_news = !is_connected_ && now < crash_report_expiry_ && !is_disconnected_;
  is_disconnected_ = is_disconnected_ || is_news;
  // Failures to connect are no news, so a peer that stays unreachable is suspected only once.
  if (std::exchange(is_connected_, false)) {
    VLOG(1) << "the connection to node " << peer_ << " broke: " << status;
    crash_report_expiry_ = now + kCrashReportMax;
    SuspectFor(kSuspicionMax);
  }
  connect_timer_.Set(now + backoff_);
  backoff_ = std::min(2 * backoff_, kReconnectBackoffMax);
  const bool was_refused = std::exchange(is_refused_, host::IsConnectionRefused(status));
  const bool is_crash = !was_refused && has_crashed();
  LOG_IF(INFO, is_crash) << "node " << peer_ << " refuses connections at " << endpoint_;
  if (is_crash || is_news) events_.crashed();
}

void PeerWatch::SuspectFor(Duration duration) {
  is_suspected_ = true;
  suspicion_timer_.Set(host_.clock.Now() + duration);
}

void PeerWatch::ClearSuspicion() {
  suspicion_timer_.Set(Instant::Never());
  if (std::exchange(is_suspected_, false)) events_.cleared();
}

}  // namespace weir::failover
