// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/liveness.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>

namespace weir::decide {

Liveness::Liveness(Config config) : config_(config) { CHECK_GT(config_.pulse.count(), 0); }

void Liveness::Activate(const metadata::Image& image, Instant now) {
  nodes_.clear();
  deadlines_.clear();
  called_ = now;
  earliest_ = now;
  suspects_self_until_ = now;
  for (const auto& [id, node] : image.nodes) {
    if (node.state != metadata::NodeState::kFenced) Put(id, Hold::kAwaited, 0, now);
  }
  // Until a node has come, it may be this controller that cannot be reached.
  if (!IsMost(std::ssize(nodes_))) return;
  for (const auto& each : nodes_) Put(each.first, Hold::kCutOff, 0, now);
}

void Liveness::Opened(NodeId node, uint64_t session, Instant now) {
  Wake(now);
  auto known = nodes_.find(node);
  if (known != nodes_.end() && session <= known->second.session) return;
  Put(node, Hold::kOpen, session, now);
  // This controller can be reached again, so the others are judged as after an election.
  for (auto& [id, other] : nodes_) {
    if (other.hold != Hold::kCutOff) continue;
    other.hold = Hold::kAwaited;
    SetDeadline(id, std::min(other.deadline, now + config_.reconnect_window));
  }
}

void Liveness::Heard(NodeId node, uint64_t session, Instant now) {
  Wake(now);
  auto known = nodes_.find(node);
  if (known == nodes_.end()) return;
  if (known->second.hold == Hold::kOpen && known->second.session == session) {
    Put(node, Hold::kOpen, session, now);
  }
}

void Liveness::Broken(NodeId node, uint64_t session, Instant now) {
  Wake(now);
  auto known = nodes_.find(node);
  if (known == nodes_.end() || session < known->second.session) return;
  // Where nothing is open there is nothing to lose: what is granted to come back goes on.
  if (known->second.hold != Hold::kOpen) return;
  const bool has_crashed = now < known->second.report_expiry;
  const Instant lease_end = known->second.deadline;
  Put(node, Hold::kBroken, session, now);
  if (has_crashed) return SetDeadline(node, now);
  const bool is_reached = HasWitness() && now >= known->second.lost_until;
  if (is_reached && now >= earliest_) SetDeadline(node, lease_end);
  SuspectSelfIfMostBroke(now);
}

void Liveness::SuspectSelfIfMostBroke(Instant now) {
  // One whose crash was reported is due already, and after a sleep the nodes have a window.
  const auto has_broken = [this, now](const auto& each) {
    const Known& known = each.second;
    return known.hold == Hold::kCutOff ||
           (known.hold == Hold::kBroken && now < known.deadline && now >= earliest_);
  };
  if (!IsMost(std::ranges::count_if(nodes_, has_broken))) return;
  for (const auto& each : nodes_) {
    if (each.second.hold != Hold::kBroken || !has_broken(each)) continue;
    Put(each.first, Hold::kCutOff, each.second.session, now);
  }
}

bool Liveness::AreMostMissing(Instant now) const {
  return IsMost(std::ranges::count_if(nodes_, [this, now](const auto& each) {
    return each.second.hold != Hold::kOpen || now - each.second.since > config_.lease / 2;
  }));
}

bool Liveness::HasWitness() const {
  return std::ranges::any_of(nodes_,
                             [](const auto& each) { return each.second.hold == Hold::kOpen; });
}

Instant Liveness::ExcusedUntil(const Known& known) const {
  const bool is_watched = known.hold == Hold::kAwaited && HasWitness();
  if (known.hold != Hold::kOpen && !is_watched) return known.since;
  return std::max(known.since + config_.lease,
                  std::min(suspects_self_until_, known.since + config_.isolation_grace));
}

void Liveness::ReportedLost(NodeId node, Instant now) {
  Wake(now);
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return;
  Known& known = found->second;
  known.lost_until = std::max(known.lost_until, now + config_.reconnect_window);
  if (known.hold != Hold::kBroken) return;
  SetDeadline(node, std::min(known.deadline, std::max(now, known.since + config_.grace)));
}

void Liveness::ReportedCrashed(NodeId node, Instant now) {
  Wake(now);
  auto known = nodes_.find(node);
  if (known == nodes_.end()) return;
  if (known->second.hold == Hold::kOpen) {
    known->second.report_expiry = now + config_.grace;
  } else {
    known->second.lost_until = Instant::Never();
    SetDeadline(node, std::min(now, known->second.deadline));
  }
}

bool Liveness::IsAlive(NodeId node, Instant now) const {
  auto known = nodes_.find(node);
  if (known == nodes_.end() || known->second.hold != Hold::kOpen) return false;
  return now < known->second.since + config_.lease || Slept(now);
}

std::vector<NodeId> Liveness::Expire(Instant now) {
  Wake(now);
  std::vector<NodeId> over;
  std::optional<Instant> outage_began;
  if (AreMostMissing(now)) suspects_self_until_ = now + config_.reconnect_window;
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const NodeId node = deadlines_.begin()->second;
    const Known& known = nodes_.at(node);
    if (const Instant excused_until = ExcusedUntil(known);
        now >= known.lost_until && now < excused_until) {
      // A peer may yet report the node as lost.
      SetDeadline(node, std::min(excused_until, now + config_.grace));
      continue;
    }
    if (now - known.since >= config_.isolation_grace) outage_began = known.since;
    over.push_back(node);
    nodes_.erase(node);
    deadlines_.erase(deadlines_.begin());
  }
  // Nodes that went missing together expire together, so none is taken for the others' survivor.
  std::erase_if(nodes_, [&](const auto& each) {
    if (!outage_began || each.second.since > *outage_began + config_.lease / 2) return false;
    over.push_back(each.first);
    deadlines_.erase({each.second.deadline, each.first});
    return true;
  });
  CHECK_EQ(nodes_.size(), deadlines_.size());
  std::ranges::sort(over);
  return over;
}

Instant Liveness::NextDeadline() const {
  if (deadlines_.empty()) return Instant::Never();
  return std::min(deadlines_.begin()->first, called_ + config_.pulse);
}

bool Liveness::Slept(Instant now) const {
  // Where no node is known nobody was to call.
  return !deadlines_.empty() && now > NextDeadline() + config_.slack;
}

void Liveness::Wake(Instant now) {
  bool slept = Slept(now);
  // A call may carry a moment read a little before that of the last one.
  called_ = std::max(called_, now);
  if (!slept) return;
  // What the nodes said meanwhile may still wait to be read, and those that gave this process up
  // have to find it again: none is judged by what it did while nobody listened.
  earliest_ = now + config_.reconnect_window;
  deadlines_.clear();
  for (auto& [id, known] : nodes_) {
    known.since = now;
    known.deadline = std::max(now + TimeOf(known.hold), earliest_);
    deadlines_.insert({known.deadline, id});
  }
}

Duration Liveness::TimeOf(Hold hold) const {
  if (hold == Hold::kOpen) return config_.lease;
  if (hold == Hold::kCutOff) return config_.isolation_grace;
  return hold == Hold::kBroken ? config_.grace : config_.reconnect_window;
}

void Liveness::Put(NodeId node, Hold hold, uint64_t session, Instant now) {
  Known& known = nodes_[node];
  if (known.session != session) known.report_expiry = known.lost_until = now;
  known.since = now;
  known.hold = hold;
  known.session = session;
  SetDeadline(node, now + TimeOf(hold));
}

void Liveness::SetDeadline(NodeId node, Instant deadline) {
  Known& known = nodes_.at(node);
  deadlines_.erase({known.deadline, node});
  known.deadline = std::max(deadline, earliest_);
  deadlines_.insert({known.deadline, node});
}

}  // namespace weir::decide
