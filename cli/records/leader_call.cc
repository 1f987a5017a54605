// SPDX-License-Identifier: Apache-2.0
#include "cli/records/leader_call.h"

#include <algorithm>

#include "common/host/sleep.h"

namespace weir::cli {
namespace {

using weir::log::v1::LocateResponse;

constexpr Duration kLookAgain = std::chrono::milliseconds(100);

// Another may answer, or the same one a little later.
bool IsWorthAnother(const client::Failure& failure) {
  static constexpr std::string_view kPassing[] = {"NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE",
                                                  "OFFSET_NOT_AVAILABLE",   "UNKNOWN_LEADER_EPOCH",
                                                  "FENCED_LEADER_EPOCH",    "UNKNOWN_TOPIC_ID"};
  return failure.is_transient() || std::ranges::count(kPassing, failure.reason) > 0;
}

// A node knows the topic by its id alone.
client::Failure Named(client::Failure failure, const std::string& topic_id,
                      const std::string& topic) {
  const std::string id = IdText(topic_id);
  const size_t at = id.empty() ? std::string::npos : failure.message.find(id);
  if (at != std::string::npos) failure.message.replace(at, id.size(), topic);
  return failure;
}

client::Failure NoLeader(const std::string& topic, int32_t partition) {
  return {.code = host::StatusCode::kUnavailable,
          .reason = "LEADER_NOT_AVAILABLE",
          .message = "there is no leader for " + topic + "/" + std::to_string(partition) + " now"};
}

// A topic's partitions are listed in the order of their indexes.
bool HasPartition(const LocateResponse::Topic& topic, int32_t partition) {
  return partition >= 0 && partition < topic.partitions_size();
}

struct Leadership {
  std::string topic_id;
  NodeId leader;
};

Leadership LeadershipIn(const LocateResponse::Topic& topic, int32_t partition) {
  return {topic.topic_id(), NodeId(topic.partitions(partition).leader())};
}

// Locating costs as much as the topic has partitions, so only a retry does it again.
host::Task<client::Outcome<Leadership>> FindLeader(Cluster& cluster, std::string topic,
                                                   int32_t partition, bool is_retry) {
  const auto& known = cluster.located;
  if (!is_retry && known && known->name() == topic && HasPartition(*known, partition)) {
    co_return LeadershipIn(*known, partition);
  }
  const auto located = co_await LocateTopic(cluster, topic);
  if (!located) co_return std::unexpected(located.error());
  if (HasPartition(*located, partition)) co_return LeadershipIn(*located, partition);
  co_return std::unexpected(client::Failure{
      .code = host::StatusCode::kNotFound,
      .reason = "UNKNOWN_TOPIC_OR_PARTITION",
      .message =
          client::NoPartition(client::RouteOf(*located), PartitionIndex(partition)).message});
}

}  // namespace

host::Task<client::Outcome<LocateResponse::Topic>> LocateTopic(Cluster& cluster,
                                                               std::string topic) {
  auto located = co_await host::Await<client::Outcome<LocateResponse>>(
      [&](auto done) { cluster.routing.Locate({topic}, 0, cluster.patience, std::move(done)); });
  if (!located) co_return std::unexpected(located.error());
  constexpr auto kDenied = static_cast<int32_t>(ErrorCode::kTopicAuthorizationFailed);
  if (located->topics_size() == 1 && located->topics(0).error_code() == kDenied) {
    co_return std::unexpected(client::FailureOf(client::TopicDenied(topic)));
  }
  if (located->topics_size() != 1 || located->topics(0).error_code() != 0) {
    co_return std::unexpected(client::Failure{.code = host::StatusCode::kNotFound,
                                              .reason = "UNKNOWN_TOPIC_OR_PARTITION",
                                              .message = "there is no topic '" + topic + "'"});
  }
  cluster.located = located->topics(0);
  co_return located->topics(0);
}

host::Task<client::Outcome<Bytes>> CallLeader(Cluster& cluster, std::string topic,
                                              int32_t partition, std::string method,
                                              Bytes request) {
  const Instant deadline = cluster.host.clock.Now() + cluster.patience.overall;
  // The last that a leader said: more than that a wait has ended.
  std::optional<client::Failure> heard;
  for (bool is_retry = false;; is_retry = true) {
    const auto located = co_await FindLeader(cluster, topic, partition, is_retry);
    if (!located) {
      const bool says_less = heard && located.error().is_transient();
      co_return std::unexpected(says_less ? *heard : located.error());
    }
    client::Failure failure = NoLeader(topic, partition);
    if (auto endpoint = cluster.routing.EndpointOf(located->leader)) {
      weir::log::v1::OffsetsRequest whose;
      whose.set_topic_id(located->topic_id);
      whose.set_partition(partition);
      Pieces pieces = {Bytes::FromString(whose.SerializeAsString()), request};
      std::optional<client::Failure> failed;
      Bytes answer = co_await host::Await<Bytes>([&](auto done) {
        cluster.host.network.Call(
            *endpoint, "/weir.log.v1.Log/" + method, std::move(pieces), cluster.patience.overall,
            [&failed, done = std::move(done)](const host::CallStatus& status, Bytes bytes) mutable {
              if (!status.ok()) failed = client::Decode(status);
              done(std::move(bytes));
            });
      });
      if (!failed) co_return std::move(answer);
      failure = Named(std::move(*failed), located->topic_id, topic);
      failure.message = "node " + std::to_string(located->leader.value()) + ": " + failure.message;
    }
    if (!failure.is_silence() || !heard) heard = failure;
    const Instant next = cluster.host.clock.Now() + kLookAgain;
    if (!IsWorthAnother(failure)) co_return std::unexpected(failure);
    if (next >= deadline) co_return std::unexpected(*heard);
    co_await host::SleepUntil(cluster.host.strand, next);
  }
}

}  // namespace weir::cli
