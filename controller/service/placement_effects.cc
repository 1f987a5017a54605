// SPDX-License-Identifier: Apache-2.0
#include "controller/service/placement_effects.h"

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "common/access/security_services.h"
#include "common/base/concat.h"
#include "common/consent/replica_loss.h"
#include "controller/decide/decisions.h"

namespace weir::service {
namespace {

constexpr int64_t kNamedPartitionsMax = 20;

}  // namespace

void PlanElectLeaders(const AdminCalls& calls, const host::Caller& /*caller*/,
                      const decide::Command& command, consent::Plan& plan) {
  constexpr std::string_view kLabel = "UNCLEAN: ";
  const auto& elect = std::get<decide::ElectLeaders>(command);
  if (!elect.unclean) return;
  const decide::Decision decision = decide::Decide(calls.tip(), elect, {});
  if (!decision.answer) return;
  for (const auto& each : std::get<decide::LeadersElected>(*decision.answer).elections) {
    if (!each.message.starts_with(kLabel)) continue;
    const auto& [topic, index] = each.partition;
    const std::string resource = Concat("topics/", topic, "/partitions/", index);
    plan.Bind("topics/" + topic, calls.tip().TopicNamed(topic)->id.ToBytes());
    plan.Bind(resource, each.message);
    plan.Add(
        consent::Loss{.kind = consent::kRecords,
                      .resource = resource,
                      .description = Concat("elects a leader of ", topic, '/', index,
                                            " uncleanly: ", each.message.substr(kLabel.size()))});
  }
}

void PlanReassign(const AdminCalls& calls, const host::Caller& /*caller*/,
                  const decide::Command& command, consent::Plan& plan) {
  std::map<std::string, consent::ReplicaLoss> by_topic;
  const std::set<PartitionId> corrupt = calls.corrupt_partitions();
  for (const auto& [name, replicas] : std::get<decide::Reassign>(command).moves) {
    const metadata::Topic* topic = calls.tip().TopicNamed(name.topic);
    if (topic == nullptr) continue;
    if (const auto* partition = calls.tip().partitions.Find({topic->id, name.index})) {
      by_topic[name.topic].Count(*partition, replicas.size(),
                                 corrupt.contains({topic->id, name.index}));
    }
  }
  for (const auto& [name, loss] : by_topic) loss.AddTo(plan, *calls.tip().TopicNamed(name));
}

// A replica is copied from its leader, so a partition without one stays on the node.
void PlanDrainNode(const AdminCalls& calls, const host::Caller& caller,
                   const decide::Command& command, consent::Plan& plan) {
  const NodeId node = std::get<decide::DrainNode>(command).node;
  int64_t named = 0;
  int64_t others = 0;
  for (const auto& [id, partition] : calls.tip().partitions) {
    if (partition.leader != kNoNode || partition.ReplicaOn(node) == nullptr) continue;
    const std::string& topic = calls.tip().topics.Find(id.topic)->name;
    if (named == kNamedPartitionsMax ||
        !calls.security().access.Allows(caller, security::Operation::kDescribe,
                                        security::Resource::Topic(topic))) {
      ++others;
      continue;
    }
    ++named;
    plan.Add(consent::Dependent{
        Concat("topics/", topic, "/partitions/", id.index),
        Concat("partition ", topic, '/', id.index,
               " has no complete copy online, and stays on node ", node,
               " until one returns, or an unclean election gives up its records")});
  }
  if (others == 0) return;
  plan.Add(consent::Dependent{
      "topics/-", Concat("the node also keeps ", consent::Counted(others, "other partition"),
                         " without a complete copy online")});
}

}  // namespace weir::service
