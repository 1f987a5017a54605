// SPDX-License-Identifier: Apache-2.0
// A replica has moved to another data directory of its node. The copy has everything that the
// replica had, so it keeps its place in the ISR.
#include <string>
#include <utility>

#include "common/metadata/tiering.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"

namespace weir::decide {
namespace {

Answer<void> CheckSwitch(const metadata::Image& tip, const SwitchDirectory& command) {
  const metadata::Node* node = tip.nodes.Find(command.node);
  if (node == nullptr || node->epoch != command.node_epoch) {
    return Refuse(ErrorCode::kStaleBrokerEpoch, "the node has registered again");
  }
  if (!node->Offers(command.directory)) {
    return Refuse(ErrorCode::kLogDirNotFound,
                  "the node has no working directory " + command.directory.ToString());
  }
  const metadata::Partition* known = tip.partitions.Find(command.partition);
  if (known == nullptr || known->ReplicaOn(command.node) == nullptr) {
    return Refuse(ErrorCode::kReplicaNotAvailable, "the node has no replica of the partition");
  }
  if (known->partition_epoch != command.partition_epoch) {
    return Refuse(ErrorCode::kInvalidUpdateVersion,
                  "the partition epoch is " + std::to_string(known->partition_epoch.value()) +
                      ", not " + std::to_string(command.partition_epoch.value()));
  }
  return {};
}

}  // namespace

Decision Decide(const metadata::Image& tip, const SwitchDirectory& command, Now /*now*/) {
  if (auto checked = CheckSwitch(tip, command); !checked) {
    return {std::nullopt, std::unexpected(checked.error())};
  }
  metadata::Partition switched = *tip.partitions.Find(command.partition);
  for (metadata::Replica& replica : switched.replicas) {
    if (replica.node != command.node) continue;
    if (replica.directory == command.directory) return {std::nullopt, Decided{}};
    replica.directory = command.directory;
  }
  // A leader epoch belongs to one open log.
  if (switched.leader == command.node) ++switched.leader_epoch;
  Draft draft(tip);
  // The old directory may have failed meanwhile, and left the partition without a leader.
  if (switched.leader == kNoNode) {
    const ElectionRules rules = draft.RulesFor(command.partition, switched);
    switched = Elect(std::move(switched), rules);
  }
  draft.Change(command.partition, std::move(switched));
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
