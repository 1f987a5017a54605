// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/gateway.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "common/base/excerpt.h"
#include "common/host/sleep.h"

namespace weir::record_service {
namespace {

using node::v1::LeaderOffsetsResponse;

constexpr Duration kQuotaDelayMax = std::chrono::seconds(5);
constexpr size_t kQuotedNameBytesMax = 255;

Refusal FailureAt(NodeId leader, const host::CallStatus& status) {
  if (leader == kNoNode) return {ErrorCode::kLeaderNotAvailable, "the partition has no leader"};
  Refusal refusal = edge::ToRefusal(status);
  if (!edge::ReasonOf(status).reason.empty()) return refusal;
  const std::string node = "the partition's leader, node " + std::to_string(leader.value());
  if (status.code == host::StatusCode::kUnimplemented) {
    return {ErrorCode::kUnsupportedVersion, node + ", runs an older version; finish the upgrade"};
  }
  return {refusal.code, node + ", did not respond"};
}

}  // namespace

Answer<Selection> Gateway::Select(const std::string& name, std::vector<int32_t> partitions) const {
  constexpr std::string_view kPrefix = "topics/";
  if (!name.starts_with(kPrefix)) {
    return Refuse(ErrorCode::kInvalidRequest, "name must look like topics/orders");
  }
  if (image().index == LogIndex(0)) {
    return Refuse(ErrorCode::kBrokerNotAvailable, "this node has no cluster metadata yet");
  }
  const std::string topic_name = name.substr(kPrefix.size());
  const metadata::Topic* topic = image().TopicNamed(topic_name);
  if (topic == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition,
                  "topic " + Excerpt(topic_name, kQuotedNameBytesMax) + " does not exist");
  }
  const int32_t count = image().PartitionCount(topic->id);
  for (const int32_t partition : partitions) {
    if (partition >= 0 && partition < count) continue;
    return Refuse(ErrorCode::kUnknownTopicOrPartition,
                  topic_name + " has no partition " + std::to_string(partition) +
                      "; its partitions are 0 to " + std::to_string(count - 1));
  }
  if (partitions.empty()) {
    partitions.resize(static_cast<size_t>(count));
    std::iota(partitions.begin(), partitions.end(), 0);
  }
  std::ranges::sort(partitions);
  partitions.erase(std::ranges::unique(partitions).begin(), partitions.end());
  return Selection{topic->id, count, std::move(partitions)};
}

NodeId Gateway::LeaderOf(const TopicId& topic, int32_t partition) const {
  return peers_->LeaderOf({topic, PartitionIndex(partition)});
}

std::map<NodeId, std::vector<int32_t>> Gateway::ByLeader(const Selection& selection) const {
  std::map<NodeId, std::vector<int32_t>> by_leader;
  for (const int32_t partition : selection.partitions) {
    by_leader[LeaderOf(selection.topic, partition)].push_back(partition);
  }
  return by_leader;
}

host::Task<Answer<Pieces>> Gateway::Call(NodeId leader, std::string method, Pieces request,
                                         Duration work_time) const {
  co_return co_await host::Await<Answer<Pieces>>([&](auto done) {
    peers_->Call(
        leader, method, std::move(request), work_time + coordinator::Peers::kPatience,
        [leader, done = std::move(done)](const host::CallStatus& status, Pieces response) mutable {
          if (status.ok()) return done(std::move(response));
          done(std::unexpected(FailureAt(leader, status)));
        });
  });
}

host::Task<Answer<std::optional<security::Quota>>> Gateway::AwaitQuota(
    security::QuotaType type, const host::Caller& caller) const {
  const std::optional<security::Quota> quota = quotas_->Find(type, caller);
  const Duration delay = quota ? quotas_->Delay(*quota) : Duration::zero();
  if (delay > kQuotaDelayMax) {
    quotas_->CountThrottled(type, {});
    const std::string key =
        type == security::QuotaType::kProduce ? "producer_byte_rate" : "consumer_byte_rate";
    co_return Refuse(ErrorCode::kThrottlingQuotaExceeded,
                     "you have exceeded your quota " + key + "; try again in a few seconds");
  }
  if (delay > Duration::zero()) {
    quotas_->CountThrottled(type, delay);
    co_await host::Sleep(host(), delay);
  }
  co_return quota;
}

void Gateway::Charge(const std::optional<security::Quota>& quota, size_t bytes) const {
  if (quota) quotas_->Record(*quota, static_cast<double>(bytes));
}

host::Task<LeaderOffsetsResponse> AskOffsets(const Gateway& gateway, const Selection& selection,
                                             std::optional<int64_t> timestamp_ms) {
  const auto by_leader = gateway.ByLeader(selection);
  std::vector<host::Task<Answer<LeaderOffsetsResponse>>> calls;
  for (const auto& [leader, partitions] : by_leader) {
    node::v1::LeaderOffsetsRequest request;
    request.set_topic_id(selection.topic.ToBytes());
    request.mutable_partitions()->Add(partitions.begin(), partitions.end());
    if (timestamp_ms) request.set_timestamp_ms(*timestamp_ms);
    calls.push_back(gateway.Ask<LeaderOffsetsResponse>(leader, node::v1::LeaderRecords::kOffsets,
                                                       std::move(request),
                                                       timestamp_ms ? kLeaderTimeout : Duration()));
  }
  const auto responses = co_await host::All(std::move(calls));
  LeaderOffsetsResponse all;
  auto next = responses.begin();
  for (const auto& [leader, partitions] : by_leader) {
    const Answer<LeaderOffsetsResponse>& response = *next++;
    if (response) {
      all.MergeFrom(*response);
      continue;
    }
    for (const int32_t each : partitions) *all.add_unavailable() = ErrorOf(each, response.error());
  }
  std::ranges::sort(*all.mutable_partitions(), {},
                    [](const auto& each) { return each.offsets().partition(); });
  std::ranges::sort(*all.mutable_unavailable(), {}, &admin::v1::PartitionError::partition);
  co_return all;
}

}  // namespace weir::record_service
