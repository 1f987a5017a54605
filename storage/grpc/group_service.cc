// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Groups, for the groups that this node coordinates.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/edge/serve.h"
#include "common/metadata/share_config.h"
#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/lag_survey.h"
#include "storage/coordinator/log_ranges.h"
#include "storage/grpc/coordinated.h"
#include "storage/grpc/group_effects.h"
#include "storage/metrics/lag.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = admin::v1;
namespace group = coordinator::group;
using coordinator::TopicPartition;
using OffsetsOf = std::map<TopicPartition, int64_t>;
using Ranges = std::map<TopicPartition, metrics::LogRange>;

constexpr int64_t kUnknown = -1;
constexpr int64_t kEnd = -1;

std::string PlaceOf(const TopicPartition& partition) {
  return Concat(partition.topic, '/', partition.index);
}

// For those partitions among `wanted` whose leader tells. In place of the high watermark stands the
// offset of `timestamp_ms`.
host::Task<Ranges> FindRanges(Coordination with, OffsetsOf wanted, int64_t timestamp_ms) {
  std::map<PartitionId, TopicPartition> names;
  std::set<PartitionId> ids;
  for (const auto& [name, offset] : wanted) {
    const auto id = name.IdIn(with.desk->image());
    if (id && ids.insert(*id).second) names.emplace(*id, name);
  }
  const auto found = co_await coordinator::FindLogRanges(with.peers, std::move(ids), timestamp_ms);
  Ranges ranges;
  for (const auto& [id, range] : found) ranges.emplace(names.at(id), range);
  co_return ranges;
}

// Where a group stands in each partition.
struct GroupPositions {
  bool is_share_group = false;
  // For a share group, the first unfinished offset.
  OffsetsOf committed;
  std::map<TopicPartition, coordinator::share::Progress> progress;
  // The topics that it has subscribed to without committing.
  std::set<std::string> subscribed = {};
  metrics::Isolation isolation = metrics::Isolation::kUnknown;

  metrics::Reader ReaderOf(const metadata::Image& image, const TopicPartition& partition) const {
    const auto shared = progress.find(partition);
    const auto offset = committed.find(partition);
    Offset next(offset == committed.end() ? kUnknown : offset->second);
    if (shared != progress.end()) next = shared->second.frontier;
    return {partition.IdIn(image).value_or(PartitionId()), next, isolation};
  }

  template <class Partitions>
  std::set<metrics::Reader> ReadersOf(const metadata::Image& image, const Partitions& all) const {
    std::set<metrics::Reader> readers;
    for (const auto& each : all) readers.insert(ReaderOf(image, each.first));
    return readers;
  }

  metrics::Lag LagIn(const metadata::Image& image, const TopicPartition& partition,
                     const metrics::LagSurvey& survey) const {
    const metrics::Reader reader = ReaderOf(image, partition);
    if (const auto shared = progress.find(partition); shared != progress.end()) {
      return survey.DepthOf(reader, shared->second.start_offset, shared->second.unfinished_count);
    }
    const metrics::Lag lag = survey.LagOf(reader);
    const bool is_open = is_share_group && lag.records > 0;
    return is_open ? metrics::Lag::Unknown(metrics::Lag::Doubt::kNotBegun) : lag;
  }

  // Nothing: the group has not begun to read there. A group has begun all
  // partitions of a topic in which it has an offset.
  std::optional<coordinator::share::Progress> ProgressIn(const TopicPartition& partition) const {
    if (const auto shared = progress.find(partition); shared != progress.end())
      return shared->second;
    const auto first = committed.lower_bound({partition.topic, 0});
    if (first == committed.end() || first->first.topic != partition.topic) {
      return std::nullopt;
    }
    const Offset offset(committed.contains(partition) ? committed.at(partition) : 0);
    return coordinator::share::Progress{.start_offset = offset, .frontier = offset};
  }
};

host::Task<Answer<GroupPositions>> FetchPositions(Coordination with, std::string id,
                                                  group::GroupType type) {
  GroupPositions positions{.is_share_group = type == group::GroupType::kShare};
  if (!positions.is_share_group) {
    group::FetchOffsets fetch;
    fetch.wants_subscriptions = true;
    const auto fetched = co_await Ask(with, id, std::move(fetch));
    if (!fetched) co_return std::unexpected(fetched.error());
    for (const auto& each : *fetched) {
      if (each.partition.index == group::kSubscriptionIndex) {
        positions.subscribed.insert(each.partition.topic);
      } else {
        positions.committed[each.partition] = each.committed.offset.value();
      }
    }
    co_return positions;
  }
  positions.isolation = metadata::ShareGroupConfigOf(with.desk->image(), id).reads_committed
                            ? metrics::Isolation::kCommitted
                            : metrics::Isolation::kUncommitted;
  const auto described = co_await Ask(with, id, coordinator::share::DescribeOffsets{});
  if (!described) co_return std::unexpected(described.error());
  for (const auto& [partition, progress, leader_epoch] : *described) {
    const metadata::Topic* topic = with.desk->image().topics.Find(partition.topic);
    if (topic == nullptr || !progress) continue;
    const TopicPartition name{topic->name, partition.index.value()};
    positions.committed[name] = progress->start_offset.value();
    positions.progress[name] = *progress;
  }
  co_return positions;
}

v1::Group GroupOf(const group::Summary& summary, NodeId coordinator) {
  v1::Group out;
  out.set_name(std::string(kGroups.prefix) + AsText(summary.id));
  out.set_protocol(group::TypeName(summary.type));
  out.set_state(summary.state);
  out.set_coordinator(coordinator.value());
  out.set_member_count(static_cast<int32_t>(summary.member_count));
  return out;
}

void Put(const group::Description::Member& member, v1::Group::Member* out) {
  out->set_id(AsText(member.id));
  out->set_instance_id(AsText(member.subscription.instance.value_or("")));
  out->set_client_id(AsText(member.subscription.client.id));
  out->set_host(AsText(member.subscription.client.host));
  out->set_partition_count(static_cast<int32_t>(member.assigned.size()));
}

host::Task<Answer<v1::ListGroupsResponse>> List(Coordination with, v1::ListGroupsRequest request) {
  const PartitionId home = kGroups.PartitionIn(with.desk->image(), request.partition());
  const auto all = co_await AskAt(with, home, "", group::List{kGroups.RangeOf(request)});
  if (!all) co_return std::unexpected(all.error());
  v1::ListGroupsResponse response;
  for (const auto& each : *all) *response.add_groups() = GroupOf(each, with.peers->self());
  CutToPage(request, response.mutable_groups());
  co_return response;
}

// Otherwise the lag would fall when a consumer stops.
void AddOtherPartitions(const metadata::Image& image, OffsetsOf& committed) {
  std::set<std::string> topics;
  for (const auto& [partition, offset] : committed) topics.insert(partition.topic);
  for (const std::string& topic : topics) {
    for (TopicPartition each{topic, 0}; each.IdIn(image); ++each.index)
      committed.try_emplace(each, kUnknown);
  }
}

host::Task<Answer<v1::Group>> Get(Coordination with, v1::GetGroupRequest request) {
  const std::string id = kGroups.IdIn(request.name());
  const auto described = co_await Ask(with, id, group::Describe{});
  if (!described) co_return std::unexpected(described.error());
  auto positions = co_await FetchPositions(with, id, described->type);
  if (!positions) co_return std::unexpected(positions.error());
  v1::Group out = GroupOf(*described, with.peers->self());
  out.set_epoch(described->epoch);
  out.set_assignor(AsText(described->protocol));
  OffsetsOf& committed = positions->committed;
  std::map<TopicPartition, std::string> readers;
  for (const auto& member : described->members) {
    Put(member, out.add_members());
    for (const TopicPartition& each : group::NamesOf(with.desk->image(), member.assigned)) {
      committed.try_emplace(each, kUnknown);
      readers[each] = AsText(member.id);
    }
  }
  const metadata::Image image = with.desk->image();
  for (const std::string& topic : positions->subscribed)
    committed.try_emplace({topic, 0}, kUnknown);
  if (!positions->is_share_group) AddOtherPartitions(image, committed);
  const metrics::LagSurvey survey =
      co_await coordinator::SurveyLag(with.peers, positions->ReadersOf(image, committed));
  for (const auto& [partition, offset] : committed) {
    const auto range = survey.ranges.find(partition.IdIn(image).value_or(PartitionId()));
    const bool is_known = range != survey.ranges.end();
    v1::Group::Position* position = out.add_positions();
    position->set_topic(partition.topic);
    position->set_partition(partition.index);
    position->set_committed(offset);
    position->set_log_start(is_known ? range->second.log_start.value() : kUnknown);
    position->set_high_watermark(is_known ? range->second.high_watermark.value() : kUnknown);
    const metrics::Lag lag = positions->LagIn(image, partition, survey);
    position->set_lag(lag.records);
    metrics::AddCaveatOf(lag, "lag", *position);
    position->set_member_id(readers[partition]);
  }
  co_return out;
}

// Where the group stands in the partitions `only`, or in all of the topic's if that is empty.
Answer<OffsetsOf> ChosenInTopic(const metadata::Image& image, const std::string& topic,
                                const std::set<int32_t>& only, const OffsetsOf& committed) {
  const TopicId* id = image.topic_ids.Find(topic);
  if (id == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no topic '" + topic + "'");
  }
  const int32_t count = image.PartitionCount(*id);
  if (!only.empty() && (*only.begin() < 0 || *only.rbegin() >= count)) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition,
                  "topic '" + topic + "' has the partitions 0 to " + std::to_string(count - 1));
  }
  OffsetsOf chosen;
  for (int32_t index = 0; index < count; ++index) {
    if (!only.empty() && !only.contains(index)) continue;
    const auto known = committed.find({topic, index});
    chosen[{topic, index}] = known == committed.end() ? kUnknown : known->second;
  }
  return chosen;
}

// The partitions that are to be moved, and where the group stands there.
Answer<OffsetsOf> Chosen(const metadata::Image& image, const v1::SeekGroupRequest& request,
                         const GroupPositions& positions) {
  const OffsetsOf& committed = positions.committed;
  std::set<std::string> topics(request.topics().begin(), request.topics().end());
  if (topics.empty()) topics = positions.subscribed;
  for (const auto& [partition, offset] : committed) {
    if (request.topics().empty()) topics.insert(partition.topic);
  }
  if (topics.empty())
    return Refuse(ErrorCode::kInvalidRequest, "the group has no committed offsets: name a topic");
  const std::set<int32_t> only(request.partitions().begin(), request.partitions().end());
  OffsetsOf chosen;
  for (const std::string& topic : topics) {
    auto in_topic = ChosenInTopic(image, topic, only, committed);
    if (!in_topic) return in_topic;
    chosen.merge(*in_topic);
  }
  return chosen;
}

// Each range ends where the group is to stand.
host::Task<Answer<Ranges>> Destinations(Coordination with, v1::SeekGroupRequest request,
                                        OffsetsOf chosen) {
  const Ranges starts = co_await FindRanges(with, chosen, log::kEarliest.ms);
  Ranges found =
      co_await FindRanges(with, chosen, request.has_offset() ? kEnd : request.timestamp_ms());
  for (const auto& [partition, committed] : chosen) {
    const std::string name = PlaceOf(partition);
    const bool is_by_time = request.has_timestamp_ms() && request.timestamp_ms() >= 0;
    if (is_by_time && starts.contains(partition) && !found.contains(partition)) {
      co_return Refuse(ErrorCode::kLeaderNotAvailable,
                       "the leader of " + name + " has not found that time yet; try again");
    }
    if (!starts.contains(partition) || !found.contains(partition)) {
      co_return Refuse(ErrorCode::kLeaderNotAvailable, "the leader of " + name + " is unavailable");
    }
    metrics::LogRange& range = found.at(partition);
    range.log_start = starts.at(partition).high_watermark;
    const Offset offset(request.offset());
    if (!request.has_offset() || offset == range.high_watermark) continue;
    if (offset < range.log_start || offset > range.high_watermark) {
      co_return Refuse(ErrorCode::kOffsetOutOfRange,
                       Concat("the offset for ", name, " must be in the range ",
                              range.log_start.value(), " to ", range.high_watermark.value()));
    }
    range.high_watermark = offset;
  }
  co_return found;
}

void BindTopic(const metadata::Image& image, const std::string& topic, consent::Plan& plan) {
  const TopicId* id = image.topic_ids.Find(topic);
  plan.Bind("topic " + topic, id == nullptr ? "" : id->ToBytes());
}

// The group goes where the preview said, and not to the end of what was written since. If retention
// has passed that offset, the log start keeps it from being out of range.
void PinDestinations(const metadata::Image& image, Ranges& destinations, consent::Plan& plan) {
  for (auto& [partition, range] : destinations) {
    BindTopic(image, partition.topic, plan);
    const std::string name = PlaceOf(partition);
    const Offset shown(plan.Pin("offset " + name, range.high_watermark.value()));
    range.high_watermark = std::min(range.high_watermark, std::max(shown, range.log_start));
  }
}

host::Task<std::map<std::string, SeekCost>> CostsByTopic(Coordination with,
                                                         GroupPositions positions,
                                                         Ranges destinations) {
  const metadata::Image image = with.desk->image();
  metrics::LogRanges ranges;
  for (const auto& [partition, range] : destinations) {
    ranges[partition.IdIn(image).value_or(PartitionId())] = range;
  }
  const metrics::LagSurvey passed = co_await coordinator::CountRecords(
      with.peers, std::move(ranges), positions.ReadersOf(image, destinations));
  std::map<std::string, SeekCost> costs;
  for (const auto& [partition, range] : destinations) {
    SeekCost& sum = costs[partition.topic];
    const auto progress = positions.ProgressIn(partition);
    const int64_t unread = passed.LagOf(positions.ReaderOf(image, partition)).records;
    const SeekCost cost = progress ? CostOfSeek(*progress, range, unread) : SeekCost();
    sum.skipped += cost.skipped;
    sum.repeated += cost.repeated;
  }
  co_return costs;
}

host::Task<Answer<group::Verdicts>> StorePositions(Coordination with, std::string id,
                                                   bool is_share_group, Ranges destinations,
                                                   bool validate_only) {
  if (is_share_group) {
    coordinator::share::AlterOffsets alter;
    alter.validate_only = validate_only;
    for (const auto& [partition, range] : destinations) {
      alter.offsets.emplace_back(partition, range.high_watermark);
    }
    co_return co_await Ask(with, id, std::move(alter));
  }
  group::Commit commit;
  commit.validate_only = validate_only;
  for (const auto& [partition, range] : destinations) {
    commit.offsets.push_back({partition, {range.high_watermark}});
  }
  co_return co_await Ask(with, id, std::move(commit));
}

Answer<void> CheckExisting(const v1::SeekGroupRequest& request, group::GroupType type) {
  const bool is_queue = type == group::GroupType::kShare;
  if (request.is_share_group() && !is_queue) {
    return Refuse(
        request.create_only() ? ErrorCode::kDuplicateResource : ErrorCode::kInvalidRequest,
        "a consumer group has this id; choose another one for the queue");
  }
  if (!request.create_only()) return {};
  return Refuse(ErrorCode::kDuplicateResource,
                Concat(is_queue ? "a queue" : "a consumer group",
                       " with this id exists already; choose another id, or reset its offsets"));
}

// The node that forwards a request without topics may name them, so they are bound one by one.
Answer<consent::Plan> PlanForSeek(v1::SeekGroupRequest request) {
  request.clear_topics();
  return consent::Plan::For(request, consent::Destroys::kByName);
}

host::Task<Answer<v1::SeekGroupResponse>> Seek(Coordination with, v1::SeekGroupRequest request) {
  if (request.to_case() == v1::SeekGroupRequest::TO_NOT_SET ||
      request.timestamp_ms() < log::kEarliest.ms) {
    co_return Refuse(ErrorCode::kInvalidRequest, "give an offset, or a timestamp_ms of -2 or more");
  }
  const std::string id = kGroups.IdIn(request.name());
  // Kafka's OffsetCommit accepts an empty id, but no consumer could join that group.
  if (id.empty()) co_return Refuse(ErrorCode::kInvalidGroupId, "a group.id has 1 to 32767 bytes");
  const auto described = co_await Ask(with, id, group::Describe{});
  if (!described && described.error().code != ErrorCode::kGroupIdNotFound) {
    co_return std::unexpected(described.error());
  }
  if (described) CO_RETURN_IF_ERROR(CheckExisting(request, described->type));
  auto plan = PlanForSeek(request);
  if (!plan) co_return std::unexpected(plan.error());
  // This also refuses a new group while the cluster is being restored.
  const auto positions =
      co_await FetchPositions(with, id, described ? described->type : group::GroupType::kClassic);
  if (!positions) co_return std::unexpected(positions.error());
  const auto before = Chosen(with.desk->image(), request, *positions);
  if (!before) co_return std::unexpected(before.error());
  auto after = co_await Destinations(with, request, *before);
  if (!after) co_return std::unexpected(after.error());
  PinDestinations(with.desk->image(), *after, *plan);
  const auto costs = co_await CostsByTopic(with, *positions, *after);
  AddSeek({AsText(id), positions->is_share_group}, costs, *plan);
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  v1::SeekGroupResponse response;
  *response.mutable_effect() = *effect;
  for (const auto& [partition, range] : *after) {
    v1::SeekGroupResponse::Move* move = response.add_moves();
    move->set_topic(partition.topic);
    move->set_partition(partition.index);
    move->set_before(before->at(partition));
    move->set_after(range.high_watermark.value());
    move->set_log_start(range.log_start.value());
  }
  if (!described && request.is_share_group() && request.validate_only()) co_return response;
  const auto moved =
      co_await StorePositions(with, id, positions->is_share_group || request.is_share_group(),
                              *after, request.validate_only());
  if (moved) co_return response;
  if (moved.error().code != ErrorCode::kUnknownMemberId) co_return std::unexpected(moved.error());
  co_return Refuse(ErrorCode::kNonEmptyGroup, "the group has members: stop them first");
}

// Nothing if a leader does not tell.
host::Task<std::optional<int64_t>> DepthOfQueue(Coordination with, GroupPositions positions) {
  const metadata::Image image = with.desk->image();
  const metrics::LagSurvey survey =
      co_await coordinator::SurveyLag(with.peers, positions.ReadersOf(image, positions.committed));
  int64_t depth = 0;
  for (const auto& [partition, offset] : positions.committed) {
    const metrics::Lag lag = positions.LagIn(image, partition, survey);
    if (!lag.is_known()) co_return std::nullopt;
    depth += lag.records;
  }
  co_return depth;
}

host::Task<Answer<v1::DeleteGroupResponse>> Delete(Coordination with,
                                                   v1::DeleteGroupRequest request) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  const std::string id = kGroups.IdIn(request.name());
  const auto described = co_await Ask(with, id, group::Describe{});
  if (!described) co_return std::unexpected(described.error());
  if (!described->members.empty()) {
    co_return Refuse(ErrorCode::kNonEmptyGroup, "the group has members: stop them first");
  }
  const auto positions = co_await FetchPositions(with, id, described->type);
  if (!positions) co_return std::unexpected(positions.error());
  std::optional<int64_t> depth;
  if (positions->is_share_group) depth = co_await DepthOfQueue(with, *positions);
  for (const auto& [partition, offset] : positions->committed) {
    BindTopic(with.desk->image(), partition.topic, *plan);
  }
  if (depth) plan->BindAtMostDouble("depth", *depth);
  plan->BindAtMost("partitions", std::ssize(positions->committed));
  AddGroupDeletion({AsText(id), positions->is_share_group}, std::ssize(positions->committed), depth,
                   *plan);
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  v1::DeleteGroupResponse response;
  *response.mutable_effect() = *effect;
  if (request.validate_only()) co_return response;
  const auto deleted = co_await Ask(with, id, group::Delete{});
  if (!deleted) co_return std::unexpected(deleted.error());
  co_return response;
}

Answer<void> CheckOffsetsDeleted(const std::string& topic, const group::Verdicts& verdicts) {
  for (const ErrorCode verdict : verdicts) {
    if (verdict == ErrorCode::kGroupSubscribedToTopic) {
      return Refuse(verdict, "members of the group subscribe to topic '" + topic +
                                 "': stop them, or remove the topic from their subscriptions");
    }
    if (verdict != ErrorCode::kNone) {
      return Refuse(verdict, "the offsets in topic '" + topic + "' cannot be deleted");
    }
  }
  return {};
}

host::Task<Answer<v1::DeleteGroupOffsetsResponse>> DeleteGroupOffsets(
    Coordination with, v1::DeleteGroupOffsetsRequest request) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  const std::string id = kGroups.IdIn(request.name());
  const auto described = co_await Ask(with, id, group::Describe{});
  if (!described) co_return std::unexpected(described.error());
  if (described->type == group::GroupType::kShare) {
    co_return Refuse(ErrorCode::kInvalidRequest,
                     "a share group has no committed offsets: to delete its progress in a topic, "
                     "use kafka-share-groups.sh --delete-offsets");
  }
  const auto positions = co_await FetchPositions(with, id, described->type);
  if (!positions) co_return std::unexpected(positions.error());
  const std::set<int32_t> only(request.partitions().begin(), request.partitions().end());
  const auto chosen =
      ChosenInTopic(with.desk->image(), request.topic(), only, positions->committed);
  if (!chosen) co_return std::unexpected(chosen.error());
  group::DeleteOffsets erase;
  erase.validate_only = request.validate_only();
  v1::DeleteGroupOffsetsResponse response;
  for (const auto& [partition, offset] : *chosen) {
    // One without a committed offset may have a pending one in an open transaction.
    erase.partitions.push_back(partition);
    if (offset < 0) continue;
    v1::DeleteGroupOffsetsResponse::Partition* deleted = response.add_partitions();
    deleted->set_partition(partition.index);
    deleted->set_committed(offset);
    plan->Bind(PlaceOf(partition), 0);
  }
  const metadata::Image& image = with.desk->image();
  response.set_ends_subscription(positions->subscribed.contains(request.topic()) &&
                                 std::ssize(*chosen) ==
                                     image.PartitionCount(*image.topic_ids.Find(request.topic())));
  BindTopic(image, request.topic(), *plan);
  AddOffsetDeletion({AsText(id)}, request.topic(), response.partitions_size(), *plan);
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  *response.mutable_effect() = *effect;
  const auto verdicts = co_await Ask(with, id, std::move(erase));
  if (!verdicts) co_return std::unexpected(verdicts.error());
  const auto checked = CheckOffsetsDeleted(request.topic(), *verdicts);
  if (!checked) co_return std::unexpected(checked.error());
  co_return response;
}

}  // namespace

host::Methods GroupMethods(Coordination with) {
  return {edge::Serve(admin::v1::Groups::kListGroups, with, List),
          edge::Serve(admin::v1::Groups::kGetGroup, with, Get),
          edge::Serve(admin::v1::Groups::kSeekGroup, with, Seek),
          edge::Serve(admin::v1::Groups::kDeleteGroup, with, Delete),
          edge::Serve(admin::v1::Groups::kDeleteGroupOffsets, with, DeleteGroupOffsets)};
}

}  // namespace weir::grpc_edge
