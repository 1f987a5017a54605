// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/hanging_transaction_service.h"

#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/edge/serve.h"
#include "common/host/homebound.h"
#include "storage/grpc/coordinated.h"

namespace weir::grpc_edge {
namespace {

using Request = admin::v1::AbortHangingTransactionsRequest;
using Response = admin::v1::AbortHangingTransactionsResponse;
using AbortCommand = coordinator::StableOffsetMonitor::AbortCommand;
using Aborted = Answer<std::vector<coordinator::HangingTransaction>>;

constexpr std::string_view kTopics = "topics/";
constexpr std::string_view kPartitions = "/partitions/";

struct Node {
  Coordination with;
  std::vector<ShardMonitor> shards;
};

std::optional<coordinator::TopicPartition> ParsePartition(std::string_view name) {
  if (!name.starts_with(kTopics)) return std::nullopt;
  name.remove_prefix(kTopics.size());
  const size_t middle = name.find(kPartitions);
  if (middle == std::string_view::npos) return std::nullopt;
  coordinator::TopicPartition partition{std::string(name.substr(0, middle))};
  name.remove_prefix(middle + kPartitions.size());
  const auto [end, error] = std::from_chars(name.begin(), name.end(), partition.index);
  if (error != std::errc() || end != name.end()) return std::nullopt;
  return partition;
}

Answer<AbortCommand> CommandOf(const Request& request, const metadata::Image& image) {
  if (image.index == LogIndex(0)) {
    return Refuse(ErrorCode::kCoordinatorNotAvailable,
                  "this node has not heard of its cluster yet");
  }
  AbortCommand command{.validate_only = request.validate_only()};
  for (const int64_t id : request.producer_ids()) command.producers.emplace(id);
  if (request.partition().empty() && !command.producers.empty()) return command;
  const auto name = ParsePartition(request.partition());
  if (!name) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "name a partition as topics/{topic}/partitions/{n}, or give only producer_ids");
  }
  command.partition = name->IdIn(image);
  if (command.partition && image.IsMirrored(command.partition->topic)) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "topic " + name->topic +
                      " is a mirror's read-only copy: abort the transaction at the source, or run "
                      "weir mirror failover, which aborts all that are open");
  }
  if (command.partition) return command;
  return Refuse(ErrorCode::kUnknownTopicOrPartition,
                "there is no partition " + Excerpt(name->topic, metadata::kTopicNameMax) + "/" +
                    std::to_string(name->index));
}

void Put(const coordinator::HangingTransaction& hanging, const metadata::Image& image,
         Response& response) {
  const auto& [topic_id, index] = hanging.open.partition;
  const metadata::Topic* topic = image.topics.Find(topic_id);
  if (topic == nullptr) return;
  admin::v1::HangingTransaction* out = response.add_hanging();
  out->set_partition(std::string(kTopics) + topic->name + std::string(kPartitions) +
                     std::to_string(index.value()));
  out->set_producer_id(hanging.open.producer.id.value());
  out->set_first_offset(hanging.open.first.value());
  out->set_transactional_id(AsText(hanging.transactional_id));
}

host::Task<Aborted> AbortOnShard(host::Strand* here, ShardMonitor shard, AbortCommand command) {
  co_return co_await host::Await<Aborted>([&](auto done) {
    shard.strand->Post(
        [monitor = shard.monitor, command,
         done = host::Homebound(*here, Callback<void(Aborted)>(std::move(done)))]() mutable {
          host::Spawn(monitor->AbortHanging(std::move(command)), std::move(done));
        });
  });
}

host::Task<Answer<Response>> AbortOnNode(Node node, Request request) {
  const coordinator::Peers& peers = *node.with.peers;
  const auto command = CommandOf(request, peers.image());
  if (!command) co_return std::unexpected(command.error());
  if (command->partition) {
    // Without this, a node that does not lead would answer that nothing hangs.
    const auto led = co_await host::Await<Answer<partition::OffsetsOutcome>>([&](auto done) {
      node.with.records->Offsets(
          {}, *command->partition,
          host::Homebound(peers.host().strand,
                          Callback<void(Answer<partition::OffsetsOutcome>)>(std::move(done))));
    });
    if (!led) co_return std::unexpected(led.error());
  }
  std::vector<host::Task<Aborted>> calls;
  for (const ShardMonitor& shard : node.shards) {
    calls.push_back(AbortOnShard(&peers.host().strand, shard, *command));
  }
  const auto results = co_await host::All(std::move(calls));
  Response response;
  for (const Aborted& aborted : results) {
    if (!aborted) co_return std::unexpected(aborted.error());
    for (const auto& each : *aborted) Put(each, peers.image(), response);
  }
  co_return response;
}

std::vector<NodeId> NodesFor(const AbortCommand& command, const coordinator::Peers& peers) {
  if (command.partition) return {peers.LeaderOf(*command.partition)};
  std::vector<NodeId> nodes;
  for (const auto& [id, node] : peers.image().nodes) {
    if (node.is_active()) nodes.push_back(id);
  }
  return nodes;
}

}  // namespace

host::Task<Answer<Response>> RouteAbortHanging(coordinator::Peers* peers, Request request) {
  const auto command = CommandOf(request, peers->image());
  if (!command) co_return std::unexpected(command.error());
  std::vector<host::Task<Answer<Response>>> calls;
  for (const NodeId node : NodesFor(*command, *peers)) {
    calls.push_back(peers->Ask(node, admin::v1::Transactions::kAbortHangingTransactions, request));
  }
  const auto responses = co_await host::All(std::move(calls));
  Response all;
  for (const Answer<Response>& response : responses) {
    if (!response) co_return response;
    all.MergeFrom(*response);
  }
  co_return all;
}

host::Task<Answer<Response>> PlanAbortHanging(coordinator::Peers* peers, Request request,
                                              consent::Plan* plan) {
  request.set_validate_only(true);
  const auto found = co_await RouteAbortHanging(peers, request);
  if (!found || found->hanging().empty()) co_return found;
  for (const admin::v1::HangingTransaction& each : found->hanging()) {
    plan->Bind(Concat("hanging ", each.partition(), ' ', each.producer_id()), each.first_offset());
  }
  const int count = found->hanging_size();
  plan->Add(consent::Loss{
      .kind = consent::kTransactions,
      .resource = request.partition(),
      .count = count,
      .description = Concat("aborts ", consent::Counted(count, "hanging transaction"),
                            ", and discards ", count == 1 ? "its" : "their", " records"),
  });
  co_return found;
}

host::Task<Answer<Response>> AbortHangingWithConsent(coordinator::Peers* peers, Request request) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  auto response = co_await PlanAbortHanging(peers, request, &*plan);
  if (!response) co_return response;
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  if (!request.validate_only() && !response->hanging().empty()) {
    request.clear_producer_ids();
    for (const auto& each : response->hanging()) request.add_producer_ids(each.producer_id());
    response = co_await RouteAbortHanging(peers, request);
  }
  if (response) *response->mutable_effect() = *effect;
  co_return response;
}

host::Methods HangingTransactionMethods(Coordination with, std::vector<ShardMonitor> shards) {
  return {edge::Serve(admin::v1::Transactions::kAbortHangingTransactions,
                      Node{with, std::move(shards)}, AbortOnNode)};
}

}  // namespace weir::grpc_edge
