// SPDX-License-Identifier: Apache-2.0
// An idle stream to one other node, which breaks when that node's process ends. It is a hint for
// faster failover, and no safety property depends on it.
//
// One strand. Events never come within a call, and must not destroy the watch.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"

namespace weir::failover {

class PeerWatch {
 public:
  // How long a peer is suspected after its stream broke. It covers a controller election.
  static constexpr Duration kSuspicionMax = std::chrono::milliseconds(750);
  // How long it is suspected while a ping has no response.
  static constexpr Duration kPingTimeout = std::chrono::milliseconds(20);
  static constexpr Duration kPingIntervalMin = std::chrono::milliseconds(50);
  // How long after the break a refused connection counts as a crash. A peer that refuses for longer
  // and is still not fenced is alive behind a firewall.
  static constexpr Duration kCrashReportMax = std::chrono::seconds(3);

  // A network that drops packets breaks no stream, so an idle one is pinged too.
  static constexpr Duration kProbeInterval = std::chrono::milliseconds(500);
  static constexpr Duration kUnreachableAfter = std::chrono::seconds(1);

  struct Events {
    // is_suspected() has become false.
    std::function<void()> cleared;
    // has_crashed() or is_disconnected() has become true.
    std::function<void()> crashed;
  };

  PeerWatch(host::Host host, NodeId peer, host::Endpoint endpoint, Events events);

  // Suspects the peer until it responds. A killed process closes its sockets one by one, so a
  // client can notice the crash before this stream breaks. Does nothing if the stream is down, or
  // if the previous ping is recent or still has no response.
  void Ping();

  bool is_connected() const { return is_connected_; }
  bool is_suspected() const { return is_suspected_; }
  // Its stream broke recently, and the latest attempt to reconnect was refused.
  bool has_crashed() const;
  bool is_unreachable() const;
  // Its stream broke, and an attempt to reconnect has failed too.
  bool is_disconnected() const { return is_disconnected_; }

 private:
  class StreamListener;

  void Connect();
  void SendPing();
  void Probe();
  void OnResponse(const Bytes& message);
  void OnEnd(const host::CallStatus& status);
  void SuspectFor(Duration duration);
  void ClearSuspicion();

  const host::Host host_;
  const NodeId peer_;
  const host::Endpoint endpoint_;
  const Events events_;
  std::shared_ptr<host::Stream> stream_;
  // The peer has responded on the current stream.
  bool is_connected_ = false;
  bool is_ping_in_flight_ = false;
  bool is_suspected_ = false;
  bool is_refused_ = false;
  bool is_disconnected_ = false;
  // Since when a ping or a connection has been waiting for a response.
  Instant unanswered_since_ = Instant::Never();
  Instant next_ping_;
  Instant crash_report_expiry_;
  Duration backoff_;
  host::DeadlineTimer suspicion_timer_;
  host::DeadlineTimer connect_timer_;
  host::DeadlineTimer probe_timer_;
  Lifetime lifetime_;
};

}  // namespace weir::failover
