// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_fetch.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"

namespace weir::kafka {
namespace {

struct GroupOffsets {
  group::FetchOffsets::Outcome offsets;
  // Empty where all offsets were asked for.
  AuthorizedTopics topics;
};
using Fetched = Answer<GroupOffsets>;

constexpr int kNamesSeveral = 8;

void HideDeniedTopics(const RequestAccess& access, group::FetchOffsets::Outcome& offsets) {
  auto filter = access.FilterOf(security::ResourceType::kTopic);
  std::erase_if(offsets, [&](const auto& each) { return !filter.Shows(each.partition.topic); });
}

// `asked` is the request, or one of its groups. `done` keeps the request alive.
template <class Asked>
void Fetch(Broker& broker, const RequestAccess& access, const Asked& asked,
           group::FetchOffsets fetch, Callback<void(Fetched)> done) {
  const auto allowed = access.Group(AclOperation::kDescribe, asked.group_id);
  if (!allowed) return done(std::unexpected(allowed.error()));
  AuthorizedTopics topics;
  if (asked.topics) {
    topics =
        AuthorizeTopics(access, AclOperation::kDescribe, broker.catalog->image(), *asked.topics);
    auto& partitions = fetch.partitions.emplace();
    auto authorized = topics.begin();
    for (const auto& topic : *asked.topics) {
      const std::string& name = (authorized++)->name;
      for (int32_t index : topic.partition_indexes) partitions.push_back({name, index});
    }
  }
  auto read = [access, is_listing = !asked.topics, topics = std::move(topics),
               done = std::move(done)](Answer<group::FetchOffsets::Outcome> offsets) mutable {
    if (!offsets) return done(std::unexpected(offsets.error()));
    if (is_listing) HideDeniedTopics(access, *offsets);
    done(GroupOffsets{std::move(*offsets), std::move(topics)});
  };
  broker.coordinators->Ask(asked.group_id, std::move(fetch), std::move(read));
}

template <class Topic>
void Add(const group::FetchedOffset& fetched, ErrorCode code, Topic& out) {
  const group::Committed& its = fetched.committed;
  if (fetched.is_unstable) code = ErrorCode::kUnstableOffsetCommit;
  out.partitions.push_back({fetched.partition.index, its.offset.value(), its.leader_epoch.value(),
                            its.metadata, static_cast<int16_t>(code)});
}

template <class Topic>
void AddAll(const std::vector<group::FetchedOffset>& all, std::vector<Topic>& topics) {
  for (const group::FetchedOffset& each : all) {
    const std::string& name = each.partition.topic;
    if (topics.empty() || topics.back().name != name) {
      AddTopic(OffsetFetchRequest::Topic{name, each.committed.topic}, topics);
    }
    Add(each, ErrorCode::kNone, topics.back());
  }
}

template <class Asked, class Out>
void Put(const Asked& asked, const Fetched& fetched, Out& out) {
  out.error_code = CodeOf(fetched);
  if (!fetched) return;
  if (!asked.topics) return AddAll(fetched->offsets, out.topics);
  auto next = fetched->offsets.begin();
  for (const auto& topic : *asked.topics) {
    const ErrorCode denial = fetched->topics[out.topics.size()].denial;
    auto& added = AddTopic(topic, out.topics);
    for (size_t left = topic.partition_indexes.size(); left > 0; --left, ++next) {
      const bool is_unknown =
          denial == ErrorCode::kNone && next->partition.topic.empty() && !IdOf(topic).is_nil();
      Add(*next, is_unknown ? ErrorCode::kUnknownTopicId : denial, added);
    }
  }
}

void AnswerOne(Call<OffsetFetchApi>& call, const Fetched& fetched) {
  OffsetFetchResponse response;
  Put(call.request(), fetched, response);
  // The first version can say it of each partition alone.
  if (!fetched && call.version() == 1) {
    for (const auto& topic : call.request().topics.value()) {
      auto& added = AddTopic(topic, response.topics);
      for (int32_t index : topic.partition_indexes) {
        added.partitions.push_back(
            {.partition_index = index, .committed_offset = -1, .error_code = CodeOf(fetched)});
      }
    }
  }
  call.Answer(response);
}

void AnswerSeveral(Call<OffsetFetchApi>& call, const std::vector<Fetched>& all) {
  OffsetFetchResponse response;
  auto fetched = all.begin();
  for (const auto& asked : call.request().groups) {
    response.groups.push_back({.group_id = asked.group_id});
    Put(asked, *fetched++, response.groups.back());
  }
  call.Answer(response);
}

}  // namespace

void OffsetFetchApi::Serve(Broker& broker, std::shared_ptr<Call<OffsetFetchApi>> call) {
  const OffsetFetchRequest& request = call->request();
  const RequestAccess access(broker, *call);
  if (call->version() < kNamesSeveral) {
    return Fetch(broker, access, request, {.wants_stable = request.require_stable},
                 [call](const Fetched& fetched) { AnswerOne(*call, fetched); });
  }
  auto ask = [&broker, access, &request, repeats = RepeatLimit<std::string_view>()](
                 size_t place, Callback<void(Fetched)> done) mutable {
    const Request::Group& asked = request.groups[place];
    if (auto may = repeats.Count(asked.group_id); !may) return done(std::unexpected(may.error()));
    const group::Claim claim{.member = std::string(asked.member_id.value_or("")),
                             .epoch = asked.member_epoch};
    Fetch(broker, access, asked, {.claim = claim, .wants_stable = request.require_stable},
          std::move(done));
  };
  constexpr size_t kAtOnce = 100;
  Gather<Fetched>(
      request.groups.size(), std::move(ask), [call](const auto& all) { AnswerSeveral(*call, all); },
      kAtOnce);
}

}  // namespace weir::kafka
