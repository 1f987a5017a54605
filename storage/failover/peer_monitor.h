// SPDX-License-Identifier: Apache-2.0
// Watches every other unfenced node. It reports crashes to the controller, and holds responses that
// would send a client to a crashed leader (docs/design/failover.md).
//
// One per node, on the node's strand.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/metadata/image.h"
#include "proto/node/session.pb.h"
#include "storage/failover/peer_watch.h"

namespace weir::failover {

class PeerMonitor {
 public:
  // How long a node counts as recently crashed after it was fenced.
  static constexpr Duration kRecentCrashWindow = std::chrono::seconds(3);

  // Receives the recently crashed nodes.
  using Released = Callback<void(std::set<NodeId>)>;

  // `send_heartbeat` is called when AddTo has a new crash to report.
  PeerMonitor(host::Host host, NodeId self, std::function<void()> send_heartbeat);

  // Call it after the shards were sent `after`: the responses that it releases need that image.
  void Publish(const metadata::Image& before, const metadata::Image& after);
  void AddTo(node::v1::Heartbeat& heartbeat) const;

  // Calls `released`, possibly within this call, when each of `leaders` has responded, was fenced,
  // or is no longer suspected. That takes at most PeerWatch's kPingTimeout plus kSuspicionMax.
  void AwaitLeaders(const std::set<NodeId>& leaders, Released released);

 private:
  struct Peer {
    NodeEpoch epoch;
    std::unique_ptr<PeerWatch> watch;
  };
  struct Waiter {
    std::set<NodeId> suspects;
    Released released;
  };

  void OnNodeChanged(NodeId id, const metadata::Node* before, const metadata::Node* after);
  void Watch(const metadata::Node& node);
  void Release(NodeId suspect);
  std::set<NodeId> RecentlyCrashed() const;

  const host::Host host_;
  const NodeId self_;
  const std::function<void()> send_heartbeat_;
  std::map<NodeId, Peer> peers_;
  std::map<NodeId, Instant> recent_crash_expiry_;
  std::list<Waiter> waiters_;
};

}  // namespace weir::failover
