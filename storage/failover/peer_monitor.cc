// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/peer_monitor.h"

#include <string>
#include <utility>

namespace weir::failover {

PeerMonitor::PeerMonitor(host::Host host, NodeId self, std::function<void()> send_heartbeat)
    : host_(host), self_(self), send_heartbeat_(std::move(send_heartbeat)) {}

void PeerMonitor::Publish(const metadata::Image& before, const metadata::Image& after) {
  decltype(after.nodes)::Diff(before.nodes, after.nodes,
                              std::bind_front(&PeerMonitor::OnNodeChanged, this));
}

void PeerMonitor::OnNodeChanged(NodeId id, const metadata::Node* before,
                                const metadata::Node* after) {
  const bool is_unfenced = after != nullptr && after->state != metadata::NodeState::kFenced;
  if (const auto peer = peers_.find(id); peer != peers_.end()) {
    if (is_unfenced && after->epoch == peer->second.epoch) return;
    // A stopping node has handed its partitions over, and a silent one has not closed its sockets.
    if (before->is_active() && !peer->second.watch->is_connected()) {
      recent_crash_expiry_[id] = host_.clock.Now() + kRecentCrashWindow;
    }
    peers_.erase(peer);
    Release(id);
  }
  if (is_unfenced && id != self_) Watch(*after);
}

void PeerMonitor::Watch(const metadata::Node& node) {
  const metadata::Listener* listener = node.ListenerNamed("internal");
  if (listener == nullptr) return;
  const host::Endpoint endpoint = listener->host + ":" + std::to_string(listener->port);
  PeerWatch::Events events{.cleared = [this, id = node.id] { Release(id); },
                           .crashed = send_heartbeat_};
  peers_[node.id] = {node.epoch,
                     std::make_unique<PeerWatch>(host_, node.id, endpoint, std::move(events))};
}

void PeerMonitor::AddTo(node::v1::Heartbeat& heartbeat) const {
  for (const auto& [id, peer] : peers_) {
    if (peer.watch->is_unreachable()) heartbeat.add_unreachable_nodes(id.value());
    if (peer.watch->is_disconnected()) heartbeat.add_disconnected_nodes(id.value());
    if (!peer.watch->has_crashed()) continue;
    node::v1::CrashedNode* crashed = heartbeat.add_crashed_nodes();
    crashed->set_node_id(id.value());
    crashed->set_node_epoch(peer.epoch.value());
  }
}

void PeerMonitor::AwaitLeaders(const std::set<NodeId>& leaders, Released released) {
  std::set<NodeId> suspects;
  for (const NodeId leader : leaders) {
    const auto peer = peers_.find(leader);
    if (peer == peers_.end()) continue;
    peer->second.watch->Ping();
    if (peer->second.watch->is_suspected()) suspects.insert(leader);
  }
  if (suspects.empty()) {
    released(RecentlyCrashed());
  } else {
    waiters_.push_back({std::move(suspects), std::move(released)});
  }
}

void PeerMonitor::Release(NodeId suspect) {
  std::list<Waiter> ready;
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    const auto waiter = next++;
    waiter->suspects.erase(suspect);
    if (waiter->suspects.empty()) ready.splice(ready.end(), waiters_, waiter);
  }
  for (Waiter& waiter : ready) waiter.released(RecentlyCrashed());
}

std::set<NodeId> PeerMonitor::RecentlyCrashed() const {
  std::set<NodeId> crashed;
  for (const auto& [id, expiry] : recent_crash_expiry_) {
    if (host_.clock.Now() < expiry) crashed.insert(id);
  }
  return crashed;
}

}  // namespace weir::failover
