// SPDX-License-Identifier: Apache-2.0
#include "controller/service/operations/proposal.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/config_definition.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/operations/ledger.h"
#include "controller/service/operations/words.h"

namespace weir::service {
namespace {

using admin::v1::RebalancePlan;
using balance::Layout;
using balance::Plan;
using balance::Seat;

constexpr int kMovesToldMax = 10'000;

metadata::Move MoveOf(const Layout& layout, const balance::Change& change) {
  const balance::Partition& partition = layout.partitions[change.partition];
  metadata::Move move{.bytes = partition.copy_bytes() * std::ssize(change.joining)};
  for (Seat seat : partition.seats) move.origin.push_back(layout.nodes[seat].id);
  for (Seat seat : change.seats) move.target.push_back(layout.nodes[seat].id);
  return move;
}

RebalancePlan::Load Describe(const balance::Load& load) {
  RebalancePlan::Load out;
  out.set_replica_count(load.replicas);
  out.set_leader_count(load.leaders);
  out.set_size_bytes(load.size_bytes);
  out.set_in_bytes_per_second(load.received);
  out.set_out_bytes_per_second(load.sent);
  return out;
}

int64_t MillisecondsFor(const Layout& layout, const Plan& plan, const metadata::Pace& pace) {
  std::vector<int64_t> sent(layout.nodes.size());
  std::vector<int64_t> received(layout.nodes.size());
  int64_t most = 0;
  for (const balance::Change& change : plan.changes) {
    const balance::Partition& partition = layout.partitions[change.partition];
    for (Seat seat : change.joining) {
      sent[partition.seats.front()] += partition.copy_bytes();
      received[seat] += partition.copy_bytes();
      most = std::max({most, sent[partition.seats.front()], received[seat]});
    }
  }
  return most / (pace.bytes_per_second / 1000);
}

RebalancePlan Summary(const metadata::Image& image, const Layout& layout, const Plan& plan) {
  RebalancePlan out;
  for (Seat seat = 0; seat < layout.nodes.size(); ++seat) {
    RebalancePlan::Node& node = *out.add_nodes();
    node.set_node_id(layout.nodes[seat].id.value());
    node.set_rack(image.nodes.Find(layout.nodes[seat].id)->rack);
    *node.mutable_before() = Describe(plan.before[seat]);
    *node.mutable_after() = Describe(plan.after[seat]);
  }
  auto count = [&](auto holds) {
    return static_cast<int32_t>(std::ranges::count_if(plan.changes, holds));
  };
  out.set_move_count(static_cast<int32_t>(plan.changes.size()));
  out.set_copy_count(count([](const balance::Change& change) { return !change.joining.empty(); }));
  out.set_rack_repair_count(count(&balance::Change::repairs_racks));
  out.set_copy_bytes(plan.copy_bytes);
  return out;
}

void WarnOfNodes(const Survey& survey, RebalancePlan& out) {
  const bool has_racks =
      std::ranges::any_of(out.nodes(), [](const auto& node) { return !node.rack().empty(); });
  for (const auto& [id, node] : survey.image.nodes) {
    const std::string name = "node " + std::to_string(id.value());
    auto surveyed = survey.nodes.find(id);
    if (surveyed == survey.nodes.end()) {
      out.add_warnings(name + " is given nothing: it is away, drained, or has no disk that works");
    } else if (surveyed->second.room_bytes == 0) {
      out.add_warnings(name + " is given nothing: one of its disks is low on room");
    } else if (has_racks && node.rack.empty()) {
      out.add_warnings(name + " has no rack while others have: all without one count as one rack");
    }
  }
}

void WarnOfPartitions(const Layout& layout, const Plan& plan, RebalancePlan& out) {
  if (plan.is_cut_short)
    out.add_warnings("the search has reached its bound: a rebalance after this one may find more");
  if (auto pinned = std::ranges::count_if(layout.partitions, &balance::Partition::is_pinned)) {
    out.add_warnings(
        "partitions that are moving, or have a replica out of sync, stay as they are: " +
        std::to_string(pinned));
  }
  int64_t busiest = 0;
  for (const balance::Change& change : plan.changes) {
    if (!change.joining.empty())
      busiest = std::max(busiest, layout.partitions[change.partition].produced);
  }
  if (busiest * out.pace().moves_per_node() < out.pace().bytes_per_second()) return;
  out.add_warnings("a partition that is to move grows by " + std::to_string(busiest) +
                   " bytes a second, and its copy may never catch up: raise the throttle, or move "
                   "fewer at a time");
}

// A change of the replication factor covers all partitions of its topics, or none.
Answer<void> CheckFactors(const metadata::Image& image, const Layout& layout, const Plan& plan,
                          const balance::Goal& goal) {
  std::map<size_t, size_t> planned;
  for (const balance::Change& change : plan.changes)
    planned[change.partition] = change.seats.size();
  for (size_t i = 0; i < layout.partitions.size(); ++i) {
    const balance::Partition& partition = layout.partitions[i];
    const auto factor = goal.replication_factors.find(partition.id.topic);
    if (factor == goal.replication_factors.end() || partition.seats.size() == factor->second)
      continue;
    const std::string name = decide::NameIn(image, partition.id);
    if (partition.is_pinned) {
      return Refuse(
          ErrorCode::kOperationNotAttempted,
          name +
              " is being reassigned, or has a replica out of sync; try again when that has passed");
    }
    if (planned[i] == factor->second) continue;
    return Refuse(ErrorCode::kInvalidReplicationFactor,
                  "fewer than " + std::to_string(factor->second) +
                      " nodes are in service and have the space for " + name +
                      "; add nodes or disks");
  }
  return {};
}

void WarnOfMinimums(const metadata::Image& image, const balance::Goal& goal, RebalancePlan& out) {
  for (const auto& [topic, factor] : goal.replication_factors) {
    const std::string minimum =
        metadata::EffectiveTopicConfig(image, topic, "min.insync.replicas").value;
    if (std::cmp_greater(factor, metadata::ParseNumber(minimum).value_or(1))) continue;
    out.add_warnings(image.topics.Find(topic)->name + " has min.insync.replicas=" + minimum +
                     ", so its writes will stop whenever one replica is offline");
  }
}

}  // namespace

Answer<Proposal> Propose(const Survey& survey, const balance::Goal& goal,
                         const metadata::Pace& pace) {
  const auto layout = LayoutOf(survey);
  if (!layout) return std::unexpected(layout.error());
  const Plan plan = balance::PlanFor(*layout, goal);
  if (auto whole = CheckFactors(survey.image, *layout, plan, goal); !whole)
    return std::unexpected(whole.error());
  Proposal proposal{.plan = Summary(survey.image, *layout, plan)};
  *proposal.plan.mutable_pace() = DescribePace(pace);
  proposal.plan.set_duration_ms(MillisecondsFor(*layout, plan, pace));
  WarnOfNodes(survey, proposal.plan);
  WarnOfMinimums(survey.image, goal, proposal.plan);
  WarnOfPartitions(*layout, plan, proposal.plan);
  for (const balance::Change& change : plan.changes) {
    const auto& [id, move] = proposal.moves.emplace_back(layout->partitions[change.partition].id,
                                                         MoveOf(*layout, change));
    if (proposal.plan.moves_size() < kMovesToldMax)
      *proposal.plan.add_moves() = DescribeMove(survey.image, id, move);
  }
  return proposal;
}

}  // namespace weir::service
