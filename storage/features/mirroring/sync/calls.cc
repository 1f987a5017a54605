// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/calls.h"

#include <utility>

#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {

host::Task<Answer<Omissions>> SubmitChange(const Scope* scope,
                                           node::v1::ChangeMirrorRequest request) {
  constexpr int kEntriesMax = 1000;
  request.set_name(scope->link().name);
  request.set_created_in(scope->link().created_in.value());
  for (int entries = 0; entries < kEntriesMax; ++entries) {
    const auto response = co_await scope->Wait(ChangeMirror(scope->core(), request));
    if (!response) co_return std::unexpected(response.error());
    if (!response->is_partial()) {
      co_return Omissions(response->omissions().begin(), response->omissions().end());
    }
  }
  co_return Refuse(ErrorCode::kRequestTimedOut, "it has stored only a part so far");
}

Problem ControllerProblem(const Refusal& refusal) {
  return {Causes::CAUSE_LOCAL, "the controller does not store a change: " + refusal.message};
}

host::Task<Copies> ReadTopicCopies(const Scope* scope, LocalTopics topics) {
  co_return co_await scope->Wait(ReadCopies(scope->core(), scope->link().name, TopicIdsOf(topics)));
}

host::Task<std::map<TopicId, Answer<SourceEnds>>> ReadSourceEnds(const Scope* scope,
                                                                 kafka::client::MetadataPtr source,
                                                                 LocalTopics topics,
                                                                 kafka::client::Boundary boundary) {
  std::map<TopicId, Answer<SourceEnds>> ends;
  std::map<std::string, TopicId> ids;
  std::vector<kafka::client::TopicPartition> partitions;
  for (const LocalTopic& topic : topics) {
    const auto found = FindSourceTopic(*source, topic.name, topic.state.source_id);
    if (!found) {
      ends.emplace(topic.id, std::unexpected(found.error()));
      continue;
    }
    ends.emplace(topic.id, SourceEnds());
    ids.emplace(topic.name, topic.id);
    for (int32_t i = 0; i < std::ssize((*found)->partitions); ++i) {
      partitions.push_back({topic.name, i});
    }
  }
  auto offsets =
      co_await scope->Wait(scope->client().ListOffsets(source, std::move(partitions), boundary));
  for (auto& [partition, offset] : offsets) {
    ends.at(ids.at(partition.topic))->push_back(std::move(offset));
  }
  co_return ends;
}

std::vector<LeaderEpoch> LeaderEpochsOf(const kafka::client::TopicMetadata& topic) {
  std::vector<LeaderEpoch> epochs;
  for (const auto& partition : topic.partitions) epochs.push_back(partition.leader_epoch);
  return epochs;
}

}  // namespace weir::mirror
