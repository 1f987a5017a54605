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

using Fetched = Answer<group::FetchOffsets::Outcome>;

constexpr int kNamesSeveral = 8;

// `asked` is the request, or one of its groups.
template <class Asked>
void Fetch(Broker& broker, const Asked& asked, group::FetchOffsets fetch,
           Callback<void(Fetched)> done) {
  if (asked.topics) {
    auto& partitions = fetch.partitions.emplace();
    for (const auto& topic : *asked.topics) {
      const std::string name = NameIn(broker.catalog->image(), topic);
      for (int32_t index : topic.partition_indexes) partitions.push_back({name, index});
    }
  }
  broker.coordinators->Ask(asked.group_id, std::move(fetch), std::move(done));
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
  if (!asked.topics) return AddAll(*fetched, out.topics);
  auto next = fetched->begin();
  for (const auto& topic : *asked.topics) {
    auto& added = AddTopic(topic, out.topics);
    for (size_t left = topic.partition_indexes.size(); left > 0; --left, ++next) {
      const bool is_unknown = next->partition.topic.empty() && !IdOf(topic).is_nil();
      Add(*next, is_unknown ? ErrorCode::kUnknownTopicId : ErrorCode::kNone, added);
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
  if (call->version() < kNamesSeveral) {
    return Fetch(broker, request, {.wants_stable = request.require_stable},
                 [call](const Fetched& fetched) { AnswerOne(*call, fetched); });
  }
  auto ask = [&broker, &request, repeats = RepeatLimit<std::string_view>()](
                 size_t place, Callback<void(Fetched)> done) mutable {
    const Request::Group& asked = request.groups[place];
    if (auto may = repeats.Count(asked.group_id); !may) return done(std::unexpected(may.error()));
    const group::Claim claim{.member = std::string(asked.member_id.value_or("")),
                             .epoch = asked.member_epoch};
    Fetch(broker, asked, {.claim = claim, .wants_stable = request.require_stable}, std::move(done));
  };
  constexpr size_t kAtOnce = 100;
  Gather<Fetched>(
      request.groups.size(), std::move(ask), [call](const auto& all) { AnswerSeveral(*call, all); },
      kAtOnce);
}

}  // namespace weir::kafka
