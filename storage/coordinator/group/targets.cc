// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/targets.h"

#include "common/codec/crc32c.h"
#include "common/metadata/group_config.h"
#include "common/security/authorizer.h"
#include "storage/coordinator/core/pattern.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/group/records.h"

namespace weir::coordinator::group {
namespace {

constexpr size_t kLargeGroup = 100;
constexpr size_t kMatchesKeptMax = 100;

Layout LayoutOf(const metadata::Image& image, const std::vector<Subscriber>& subscribers) {
  Layout layout;
  bool has_racks = false;
  for (const Subscriber& each : subscribers) {
    for (const TopicId& topic : each.topics) layout.try_emplace(topic);
    has_racks |= !each.rack.empty();
  }
  for (auto& [topic, racks] : layout) {
    racks.resize(static_cast<size_t>(image.PartitionCount(topic)));
    if (!has_racks) continue;
    image.ForEachPartition(topic, [&](const PartitionId& id, const metadata::Partition& partition) {
      for (const metadata::Replica& replica : partition.replicas) {
        const std::string& rack = At(image.nodes, replica.node).rack;
        if (!rack.empty()) racks[static_cast<size_t>(id.index.value())].insert(rack);
      }
    });
  }
  return layout;
}

// `hidden` says which topics ACLs keep from which member, and is empty without any.
int64_t HashOf(const Layout& layout, std::string hidden) {
  std::string all = std::move(hidden);
  for (const auto& [topic, partitions] : layout) {
    all += topic.ToBytes();
    for (const auto& racks : partitions) {
      for (const std::string& rack : racks) all += rack + ',';
      all += ';';
    }
  }
  return static_cast<int64_t>(all.size() << 32 | codec::Crc32c(all));
}

std::set<TopicId> TargetedTopics(const Consumers& group) {
  std::set<TopicId> topics;
  for (const auto& [member, target] : group.targets) {
    for (const PartitionId& partition : target) topics.insert(partition.topic);
  }
  return topics;
}

const security::Identity& IdentityOf(const Requester& requester) {
  static const security::Identity kAnonymous;
  return requester.identity ? *requester.identity : kAnonymous;
}

bool MayDescribe(const security::Authorizer& authorizer, const Requester& requester,
                 std::string_view topic) {
  const security::AccessRequest request{IdentityOf(requester), requester.host,
                                        security::Operation::kDescribe,
                                        security::Resource::Topic(topic)};
  return authorizer.Decide(request).is_allowed();
}

}  // namespace

void Targets::Identify(const MemberId& member, const Requester& requester) {
  const auto [known, is_new] = requesters_.try_emplace(member, requester);
  const bool is_same =
      known->second.host == requester.host && IdentityOf(known->second) == IdentityOf(requester);
  if (is_same && !is_new) return;
  known->second = requester;
  seen_ = LogIndex(-1);
}

// A new coordinator does not know who a member is until its next heartbeat. Meanwhile the group
// keeps the topics that it has, so that a failover causes no rebalance.
std::set<TopicId> Targets::HiddenFrom(Turn& turn, const MemberId& member,
                                      const Subscription& subscription,
                                      const std::set<TopicId>& targeted) {
  if (!turn.authorizer || subscription.regex.empty()) return {};
  const auto known = requesters_.find(member);
  std::set<TopicId> hidden;
  for (const TopicId& id : Matching(turn.image, subscription.regex)) {
    const std::string& name = At(turn.image.topics, id).name;
    const bool is_visible = known == requesters_.end()
                                ? targeted.contains(id)
                                : MayDescribe(*turn.authorizer, known->second, name);
    if (!is_visible && !subscription.topics.contains(name)) hidden.insert(id);
  }
  return hidden;
}

void Targets::Refresh(Turn& turn) {
  const Consumers& group = At(turn.state().consumers, group_);
  const bool rests = turn.now < rests_until_ && group.members.size() > kLargeGroup;
  const bool is_behind = group.target_epoch != group.epoch;
  if (is_behind ? rests : !is_outdated_ && seen_ == turn.image.index) return;
  seen_ = turn.image.index;
  std::vector<Subscriber> subscribers;
  const std::set<TopicId> targeted = turn.authorizer ? TargetedTopics(group) : std::set<TopicId>();
  std::string hidden;
  for (const auto& [id, member] : group.members) {
    subscribers.push_back({TopicsOf(turn.image, member), member.rack, At(group.targets, id)});
    std::string ids;
    for (const TopicId& topic : HiddenFrom(turn, id, member, targeted)) {
      subscribers.back().topics.erase(topic);
      ids += topic.ToBytes();
    }
    if (!ids.empty()) hidden += id + std::to_string(codec::Crc32c(ids));
  }
  const Layout layout = LayoutOf(turn.image, subscribers);
  const int64_t hash = HashOf(layout, std::move(hidden));
  const bool has_changed = std::exchange(is_outdated_, false) || hash != group.topics_hash;
  if (has_changed) turn.Write(EpochRecord(group_, EpochAfter(group.epoch), hash));
  if ((has_changed || is_behind) && !rests) Assign(turn, layout, std::move(subscribers));
}

void Targets::Assign(Turn& turn, const Layout& layout, std::vector<Subscriber> subscribers) {
  const Consumers& group = At(turn.state().consumers, group_);
  (AssignorOf(group) == kRange ? AssignRanges : AssignUniformly)(layout, subscribers);
  auto next = subscribers.begin();
  for (const auto& [id, member] : group.members) {
    const Partitions& target = (next++)->target;
    if (target != At(group.targets, id)) turn.Write(TargetRecord(group_, id, &target));
  }
  turn.Write(TargetEpochRecord(group_, group.epoch, turn.wall));
  turn.Remark("epoch " + std::to_string(group.epoch) +
              " is assigned; members: " + std::to_string(group.members.size()));
  rests_until_ =
      turn.now + metadata::GroupConfigOf(turn.image, turn.config, group_).assignment_interval;
}

std::string Targets::AssignorOf(const Consumers& consumers) {
  int lead_of_range = 0;
  for (const auto& [id, member] : consumers.members) {
    if (!member.assignor.empty()) lead_of_range += member.assignor == kRange ? 1 : -1;
  }
  return lead_of_range > 0 ? kRange : kUniform;
}

std::set<TopicId> Targets::TopicsOf(const metadata::Image& image,
                                    const Subscription& subscription) {
  std::set<TopicId> topics;
  if (!subscription.regex.empty()) topics = Matching(image, subscription.regex);
  for (const std::string& name : subscription.topics) {
    if (const TopicId* id = image.topic_ids.Find(name)) topics.insert(*id);
  }
  return topics;
}

const std::set<TopicId>& Targets::Matching(const metadata::Image& image, const std::string& regex) {
  if (matched_in_ != image.topic_ids || matches_.size() > kMatchesKeptMax) matches_.clear();
  matched_in_ = image.topic_ids;
  const auto [found, is_new] = matches_.try_emplace(regex);
  if (!is_new) return found->second;
  if (const auto pattern = PatternOf(regex)) {
    for (const auto& [name, id] : image.topic_ids) {
      if ((*pattern)(name)) found->second.insert(id);
    }
  }
  return found->second;
}

}  // namespace weir::coordinator::group
