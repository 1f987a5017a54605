// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/coordinated/member.h"

#include <glog/logging.h>

#include "common/codec/big_endian.h"
#include "storage/kafka/schema/consumer_group_heartbeat.h"
#include "storage/kafka/schema/consumer_protocol.h"
#include "storage/kafka/schema/heartbeat.h"
#include "storage/kafka/schema/join_group.h"
#include "storage/kafka/schema/leave_group.h"
#include "storage/kafka/schema/offset_commit.h"
#include "storage/kafka/schema/offset_fetch.h"
#include "storage/kafka/schema/sync_group.h"

namespace weir::kafka::coordinated {
namespace {

// The first versions that can say so.
constexpr int kJoinHasInstance = 5;
constexpr int kSyncHasInstance = 3;
constexpr int kHeartbeatHasInstance = 3;
constexpr int kLeaveHasManyMembers = 3;
constexpr int kCommitHasInstance = 7;
constexpr int kCommitHasMemberEpoch = 9;
constexpr int kFetchHasStable = 7;
constexpr int kFetchHasManyGroups = 8;

constexpr char kProtocolType[] = "consumer";
constexpr char kAssignor[] = "roundrobin";

// What classic members tell each other has its version in front.
template <class Embedded>
std::string Embed(const Embedded& embedded, int version) {
  std::string front(sizeof(int16_t), '\0');
  codec::StoreBigEndian(static_cast<int16_t>(version), front.data());
  return front + Join(Encode(embedded, version).value()).ToString();
}

template <class Embedded>
Embedded Extract(std::string_view bytes) {
  CHECK_GE(bytes.size(), sizeof(int16_t));
  const Bytes rest(nullptr, bytes.substr(sizeof(int16_t)));
  auto embedded = Decode<Embedded>(rest, codec::LoadBigEndian<int16_t>(bytes.data()));
  CHECK(embedded) << embedded.error();
  return *embedded;
}

class ClassicMember final : public Member {
 public:
  ClassicMember(Agent& agent, MemberConfig config) : Member(agent, std::move(config)) {}

  Task<bool> Beat() override {
    const ErrorCode code = co_await (standing_.generation == 0 ? JoinGroup() : Heartbeat());
    if (code == ErrorCode::kNone) {
      next_beat_ = agent_.now() + config_.heartbeat_interval;
      co_return true;
    }
    if (!IsPassing(code)) LoseAll();
    if (code == ErrorCode::kUnknownMemberId || code == ErrorCode::kFencedInstanceId) standing_ = {};
    co_return false;
  }

  Task<void> Leave() override {
    if (config_.instance || standing_.member.empty()) co_return;
    const int version = agent_.DrawVersion<LeaveGroupApi>();
    LeaveGroupRequest request{.group_id = config_.group};
    if (version >= kLeaveHasManyMembers) {
      request.members = {{.member_id = standing_.member}};
    } else {
      request.member_id = standing_.member;
    }
    co_await agent_.Ask<LeaveGroupApi>(coordinator(), request, version);
  }

 private:
  // By member.
  using Shares = std::map<std::string_view, std::string>;

  template <class Api>
  Task<Reply<Api>> Ask(const typename Api::Request& request, int has_instance) {
    const int version = agent_.DrawVersion<Api>(config_.instance ? has_instance : 0);
    return agent_.Ask<Api>(coordinator(), request, version);
  }

  Task<ErrorCode> JoinGroup() {
    const std::string subscription =
        Embed(ConsumerProtocolSubscription{.topics = {config_.topic.name}}, embedded_version_);
    const JoinGroupRequest request{
        .group_id = config_.group,
        .session_timeout_ms = MillisecondsOf(config_.session_timeout),
        .rebalance_timeout_ms = MillisecondsOf(config_.rebalance_timeout),
        .member_id = standing_.member,
        .group_instance_id = config_.instance,
        .protocol_type = kProtocolType,
        .protocols = {{.name = kAssignor, .metadata = subscription}}};
    const auto reply = co_await Ask<JoinGroupApi>(request, kJoinHasInstance);
    const JoinGroupResponse& joined = reply.response;
    if (reply.ok() || reply.code == ErrorCode::kMemberIdRequired)
      standing_.member = joined.member_id;
    if (!reply.ok()) co_return reply.code;
    const bool assigns = joined.leader == joined.member_id && !joined.skip_assignment;
    co_return co_await SyncGroup(joined.generation_id, assigns ? Assign(joined) : Shares());
  }

  // It begins with any member, so that two assignments of one generation would differ.
  Shares Assign(const JoinGroupResponse& joined) {
    const auto count = static_cast<int32_t>(joined.members.size());
    int32_t turn = agent_.Draw(1, count);
    Shares shares;
    for (const auto& member : joined.members) {
      ConsumerProtocolAssignment::Topic share{
          .topic = Extract<ConsumerProtocolSubscription>(member.metadata).topics.at(0)};
      for (int32_t index = turn++ % count; index < config_.topic.partitions; index += count) {
        share.partitions.push_back(index);
      }
      shares[member.member_id] = Embed(ConsumerProtocolAssignment{{share}}, embedded_version_);
    }
    return shares;
  }

  Task<ErrorCode> SyncGroup(int32_t generation, Shares shares) {
    SyncGroupRequest request{.group_id = config_.group,
                             .generation_id = generation,
                             .member_id = standing_.member,
                             .group_instance_id = config_.instance,
                             .protocol_type = kProtocolType,
                             .protocol_name = kAssignor};
    for (const auto& [member, share] : shares) request.assignments.push_back({member, share});
    const auto reply = co_await Ask<SyncGroupApi>(request, kSyncHasInstance);
    if (!reply.ok()) co_return reply.code;
    standing_.generation = generation;
    const auto share = Extract<ConsumerProtocolAssignment>(reply.response.assignment);
    for (const auto& topic : share.assigned_partitions) Own(topic.partitions);
    co_return ErrorCode::kNone;
  }

  Task<ErrorCode> Heartbeat() {
    const HeartbeatRequest request{.group_id = config_.group,
                                   .generation_id = standing_.generation,
                                   .member_id = standing_.member,
                                   .group_instance_id = config_.instance};
    co_return (co_await Ask<HeartbeatApi>(request, kHeartbeatHasInstance)).code;
  }

  const int embedded_version_ = agent_.Draw(0, 3);
};

class ConsumerMember final : public Member {
 public:
  ConsumerMember(Agent& agent, MemberConfig config) : Member(agent, std::move(config)) {
    if (version_ >= kNamesItself) standing_.member = agent.host().random.NextUuid().ToString();
  }

  Task<bool> Beat() override {
    Request request = RequestIn(standing_.generation);
    if (untold_ == Untold::kAll) TellSubscription(request);
    if (untold_ != Untold::kNothing) TellOwned(request);
    const auto reply = co_await agent_.Ask<Api>(coordinator(), request, version_);
    untold_ = reply.ok() ? Untold::kNothing : Untold::kAll;
    if (reply.ok()) {
      Adopt(reply.response);
    } else if (!IsPassing(reply.code)) {
      LoseAll();
    }
    co_return reply.ok();
  }

  Task<void> Leave() override {
    if (standing_.generation == 0) co_return;
    const Request request = RequestIn(config_.instance ? kLeavesForAWhile : kLeaves);
    co_await agent_.Ask<Api>(coordinator(), request, version_);
  }

 private:
  using Api = ConsumerGroupHeartbeatApi;
  using Request = Api::Request;
  // A heartbeat leaves out what the coordinator is known to have heard.
  enum class Untold { kNothing, kOwned, kAll };

  static constexpr int kNamesItself = 1;
  static constexpr int32_t kLeaves = -1;
  static constexpr int32_t kLeavesForAWhile = -2;

  Request RequestIn(int32_t epoch) const {
    return {.group_id = config_.group,
            .member_id = standing_.member,
            .member_epoch = epoch,
            .instance_id = config_.instance};
  }

  void TellSubscription(Request& request) const {
    request.rebalance_timeout_ms = MillisecondsOf(config_.rebalance_timeout);
    request.subscribed_topic_names.emplace().push_back(config_.topic.name);
    request.server_assignor = assignor_;
  }

  void TellOwned(Request& request) const {
    auto& topics = request.topic_partitions.emplace();
    if (!owned_.empty()) topics.push_back({.topic_id = config_.topic.id});
    for (PartitionIndex partition : owned_) topics[0].partitions.push_back(partition.value());
  }

  void Adopt(const Api::Response& response) {
    if (response.member_id) standing_.member = *response.member_id;
    standing_.generation = response.member_epoch;
    next_beat_ = agent_.now() + std::chrono::milliseconds(response.heartbeat_interval_ms);
    if (!response.assignment) return;
    const auto before = std::exchange(owned_, {});
    for (const auto& topic : response.assignment->topic_partitions) Own(topic.partitions);
    if (owned_ == before) return;
    untold_ = Untold::kOwned;
    next_beat_ = agent_.now();
  }

  const int version_ = agent_.DrawVersion<Api>();
  const std::string_view assignor_ = agent_.OneIn(2) ? "uniform" : "range";
  Untold untold_ = Untold::kAll;
};

// `look` sees the one group of an answer, wherever its version has it.
auto WithGroup(const OffsetFetchResponse& response, auto look) {
  return response.groups.empty() ? look(response) : look(response.groups[0]);
}

int16_t CodeOfFetch(const OffsetFetchResponse& response) {
  return WithGroup(response, [](const auto& group) {
    return group.error_code != 0 ? group.error_code
                                 : group.topics.at(0).partitions.at(0).error_code;
  });
}

int16_t CodeOfCommit(const OffsetCommitResponse& response) {
  return response.topics.at(0).partitions.at(0).error_code;
}

}  // namespace

Task<std::optional<Bookmark>> FetchBookmark(Agent& agent, std::string group, Topic topic,
                                            PartitionIndex partition) {
  const int version = agent.DrawVersion<OffsetFetchApi>(kFetchHasStable);
  OffsetFetchRequest request{.require_stable = true};
  if (version >= kFetchHasManyGroups) {
    request.groups = {{.group_id = group}};
    request.groups[0].topics->push_back({topic.name, topic.id, {partition.value()}});
  } else {
    request.group_id = group;
    request.topics->push_back({topic.name, {partition.value()}});
  }
  const auto reply =
      co_await agent.Ask<OffsetFetchApi>({Addressee::kGroup, group}, request, version, CodeOfFetch);
  if (!reply.ok()) co_return std::nullopt;
  co_return WithGroup(reply.response, [&](const auto& answer) {
    const auto& told = answer.topics.at(0).partitions.at(0);
    return Bookmark{partition, Offset(told.committed_offset),
                    std::string(told.metadata.value_or(""))};
  });
}

std::unique_ptr<Member> Member::Make(Agent& agent, MemberConfig config) {
  if (config.protocol == GroupProtocol::kClassic) {
    return std::make_unique<ClassicMember>(agent, std::move(config));
  }
  return std::make_unique<ConsumerMember>(agent, std::move(config));
}

Task<void> Member::Poll() {
  if (agent_.now() >= next_beat_) co_await Beat();
}

Task<ErrorCode> Member::Commit(Standing as, Bookmark bookmark) {
  int least = config_.instance ? kCommitHasInstance : 0;
  if (config_.protocol == GroupProtocol::kConsumer) least = kCommitHasMemberEpoch;
  const OffsetCommitRequest request{
      .group_id = config_.group,
      .generation_id_or_member_epoch = as.generation,
      .member_id = as.member,
      .group_instance_id = config_.instance,
      .topics = TopicsOf<OffsetCommitRequest>(config_.topic, bookmark)};
  const int version = agent_.DrawVersion<OffsetCommitApi>(least);
  const auto reply =
      co_await agent_.Ask<OffsetCommitApi>(coordinator(), request, version, CodeOfCommit);
  co_return reply.code;
}

void Member::Own(const std::vector<int32_t>& partitions) {
  for (int32_t partition : partitions) owned_.emplace(partition);
}

void Member::LoseAll() {
  owned_.clear();
  standing_.generation = 0;
  next_beat_ = agent_.now();
}

}  // namespace weir::kafka::coordinated
