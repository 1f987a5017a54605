// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/migration.h"

#include <algorithm>
#include <utility>

#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/group/reconciliation.h"
#include "storage/coordinator/group/records.h"
#include "storage/coordinator/streams/records.h"

namespace weir::coordinator::group {

std::optional<HostedMember> AsConsumer(const metadata::Image& image, std::string_view protocol_type,
                                       const ClassicMember& member) {
  if (protocol_type != kConsumerType) return std::nullopt;
  const auto said = ReadSubscription(member.protocols.front().metadata);
  if (!said) return std::nullopt;
  return HostedMember{{.instance = member.instance,
                       .rack = said->rack,
                       .client = member.client,
                       .topics = said->topics,
                       .rebalance_timeout = member.rebalance_timeout,
                       .classic_session = member.session_timeout,
                       .classic_protocols = member.protocols},
                      IdsOf(image, said->owned)};
}

std::optional<std::string> SharedProtocol(const Consumers& group,
                                          const std::vector<Protocol>* newcomer) {
  std::vector<const std::vector<Protocol>*> all;
  if (newcomer) all.push_back(newcomer);
  for (const auto& [id, member] : group.members) {
    if (member.is_classic()) all.push_back(&member.classic_protocols);
  }
  return ElectProtocol(all);
}

Answer<void> Upgrade(Turn& turn, const std::string& id, const Generation& generation) {
  // As in Kafka, a new group begins at 1, and its first member gets 2.
  const int32_t epoch = std::max(generation.number, generation.members.empty() ? 1 : 0);
  std::vector<Record> records = {EpochRecord(id, epoch, 0),
                                 TargetEpochRecord(id, epoch, turn.wall)};
  for (const auto& [member, classic] : generation.members) {
    const auto hosted = AsConsumer(turn.image, generation.protocol_type, classic);
    const auto given = ReadAssignment(classic.assignment);
    if (!hosted || !given || given->has_more) {
      return Refuse(ErrorCode::kGroupIdNotFound,
                    "the group has members that are no plain consumers, or have an assignor of "
                    "their own: join it with group.protocol=classic, or stop them first");
    }
    const Partitions target = IdsOf(turn.image, given->partitions);
    Assignment assignment{.epoch = epoch, .previous_epoch = epoch};
    for (const PartitionId& partition : target) assignment.assigned.emplace(partition, epoch);
    records.push_back(SubscriptionRecord(id, member, &hosted->subscription));
    records.push_back(TargetRecord(id, member, &target));
    records.push_back(AssignmentRecord(id, member, &assignment));
  }
  EraseGroup(turn, id);
  for (Record& record : records) turn.Write(std::move(record));
  return {};
}

bool TryDowngrade(Turn& turn, const std::string& id) {
  const Consumers* group = turn.state().consumers.Find(id);
  auto is_classic = [](const auto& member) { return member.second.is_classic(); };
  if (!group || !std::ranges::all_of(group->members, is_classic) || !IsReconciled(*group)) {
    return false;
  }
  Generation generation{.number = group->epoch,
                        .protocol_type = kConsumerType,
                        .protocol = SharedProtocol(*group).value_or(""),
                        .since = turn.wall};
  for (const auto& [member, its] : group->members) {
    generation.leader = member;
    generation.members[member] = {
        .instance = its.instance,
        .client = its.client,
        .rebalance_timeout = its.rebalance_timeout,
        .session_timeout = its.classic_session,
        .protocols = its.classic_protocols,
        .assignment = WriteAssignment(NamesOf(turn.image, At(group->targets, member)))};
  }
  EraseGroup(turn, id);
  turn.Write(GenerationRecord(id, &generation));
  return true;
}

void EraseMember(Turn& turn, const std::string& id, const MemberId& member) {
  turn.Write(AssignmentRecord(id, member, nullptr));
  turn.Write(TargetRecord(id, member, nullptr));
  turn.Write(SubscriptionRecord(id, member, nullptr));
}

void EraseGroup(Turn& turn, const std::string& id) {
  if (turn.state().classic.Contains(id)) turn.Write(GenerationRecord(id, nullptr));
  if (const auto* stored = turn.state().streams.Find(id)) {
    for (Record& record : streams::GroupTombstones(id, *stored)) turn.Write(std::move(record));
  }
  const Consumers* group = turn.state().consumers.Find(id);
  if (group == nullptr) return;
  for (const auto& [member, its] : group->members) EraseMember(turn, id, member);
  turn.Write(Tombstone(kTargetEpochRecord, id));
  turn.Write(Tombstone(kEpochRecord, id));
}

}  // namespace weir::coordinator::group
