// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/internal_client.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "common/base/excerpt.h"
#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "common/security/identity.h"
#include "storage/partition/proto_ids.h"

namespace weir::storage {
namespace {

using node::v1::LeaderOffsetsResponse;

constexpr Duration kQuotaDelayMin = std::chrono::milliseconds(1);
constexpr Duration kQuotaDelayMax = std::chrono::seconds(5);
constexpr Duration kRetryPause = std::chrono::milliseconds(100);
constexpr size_t kQuotedNameBytesMax = 255;

Refusal FailureAt(NodeId leader, const host::CallStatus& status) {
  if (leader == kNoNode) return {ErrorCode::kLeaderNotAvailable, "the partition has no leader"};
  Refusal refusal = edge::ToRefusal(status);
  if (!edge::ReasonOf(status).reason.empty()) return refusal;
  const std::string node = "the partition's leader, node " + std::to_string(leader.value());
  return {refusal.code, node + ", did not respond"};
}

host::Task<Answer<Pieces>> CallLeader(coordinator::Peers* peers, NodeId leader, std::string method,
                                      Pieces request, Duration work_time) {
  co_return co_await host::Await<Answer<Pieces>>([&](auto done) {
    peers->Call(
        leader, method, std::move(request), work_time + coordinator::Peers::kPatience,
        [leader, done = std::move(done)](const host::CallStatus& status, Pieces response) mutable {
          if (status.ok()) return done(std::move(response));
          done(std::unexpected(FailureAt(leader, status)));
        });
  });
}

host::Task<LeaderOffsetsResponse> CollectOffsets(InternalClient client, Selection selection,
                                                 node::v1::LeaderOffsetsRequest question) {
  const auto by_leader = client.ByLeader(selection);
  std::vector<host::Task<Answer<LeaderOffsetsResponse>>> calls;
  for (const auto& [leader, partitions] : by_leader) {
    node::v1::LeaderOffsetsRequest request = question;
    request.set_topic_id(selection.topic.ToBytes());
    request.mutable_partitions()->Add(partitions.begin(), partitions.end());
    calls.push_back(client.Ask(leader, node::v1::LeaderRecords::kOffsets, request,
                               question.has_timestamp_ms() ? kLeaderTimeout : Duration()));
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
    for (const int32_t each : partitions)
      *all.add_unavailable() = PartitionErrorOf(each, response.error());
  }
  std::ranges::sort(*all.mutable_partitions(), {},
                    [](const auto& each) { return each.offsets().partition(); });
  std::ranges::sort(*all.mutable_unavailable(), {}, &admin::v1::PartitionError::partition);
  co_return all;
}

host::Task<Answer<ProducerId>> AwaitProducerId(InternalClient::Parts parts) {
  co_return co_await host::Await<Answer<ProducerId>>(
      [&](auto done) { parts.next_producer_id(std::move(done)); });
}

host::Task<Answer<void>> AskGate(broker::KeptRecords* records, PartitionId partition, Bytes batch) {
  const auto verdict = co_await host::Await<broker::AppendGate::Verdict>(
      [&](auto done) { records->AskGate(partition, std::move(batch), std::move(done)); });
  if (verdict) co_return Answer<void>();
  co_return Refuse(verdict.error().code, verdict.error().message);
}

}  // namespace

InternalClient InternalClient::As(Principal principal) const {
  InternalClient client = *this;
  client.principal_ = std::make_shared<const Principal>(std::move(principal));
  return client;
}

InternalClient InternalClient::With(ConcurrencyLimit reads) const {
  InternalClient client = *this;
  client.reads_ = std::move(reads);
  return client;
}

Answer<Selection> InternalClient::Select(const std::string& name,
                                         std::vector<int32_t> partitions) const {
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
  std::ranges::sort(partitions);
  partitions.erase(std::ranges::unique(partitions).begin(), partitions.end());
  if (partitions.empty()) {
    partitions.resize(static_cast<size_t>(count));
    std::iota(partitions.begin(), partitions.end(), 0);
  }
  return Selection{topic->id, count, std::move(partitions)};
}

NodeId InternalClient::LeaderOf(const TopicId& topic, int32_t partition) const {
  return LeaderOf({topic, PartitionIndex(partition)});
}

std::map<NodeId, std::vector<int32_t>> InternalClient::ByLeader(const Selection& selection) const {
  std::map<NodeId, std::vector<int32_t>> by_leader;
  for (const int32_t partition : selection.partitions) {
    by_leader[LeaderOf(selection.topic, partition)].push_back(partition);
  }
  return by_leader;
}

bool InternalClient::May(security::Operation operation, std::string_view topic) const {
  return !principal_ ||
         parts_.access->Allows(principal_->caller, operation, security::Resource::Topic(topic));
}

bool InternalClient::MayAudited(std::string_view action, security::Operation operation,
                                std::string_view topic) const {
  return !principal_ || parts_.access->Authorize(principal_->caller, action, operation,
                                                 security::Resource::Topic(topic));
}

size_t InternalClient::BytesPerSecond() const {
  size_t bytes = std::numeric_limits<size_t>::max();
  if (!principal_) return bytes;
  for (const auto type : {security::QuotaType::kProduce, security::QuotaType::kFetch}) {
    const Quota quota = parts_.quotas->Find(type, principal_->caller);
    if (quota && quota->rate < static_cast<double>(bytes))
      bytes = static_cast<size_t>(std::max(quota->rate, 1.0));
  }
  return bytes;
}

Answer<void> InternalClient::Authorize(security::Operation operation, const TopicId& topic) const {
  if (!principal_ || !parts_.access->is_enforcing()) return {};
  const metadata::Topic* known = image().topics.Find(topic);
  if (known == nullptr) return Refuse(ErrorCode::kUnknownTopicId, "the topic does not exist");
  if (May(operation, known->name)) return {};
  const char* right = operation == security::Operation::kWrite ? "WRITE" : "READ";
  return Refuse(ErrorCode::kTopicAuthorizationFailed,
                access::IdentityOf(principal_->caller).principal + " needs " + right +
                    " on topic " + known->name);
}

host::Task<Answer<InternalClient::Quota>> InternalClient::AwaitQuota(
    security::QuotaType type) const {
  return WaitWithin(*this, type);
}

host::Task<Answer<InternalClient::Quota>> InternalClient::WaitWithin(InternalClient client,
                                                                     security::QuotaType type) {
  if (!client.principal_) co_return Quota();
  access::ClientQuotas& quotas = *client.parts_.quotas;
  const Quota quota = quotas.Find(type, client.principal_->caller);
  const Instant deadline = client.host().clock.Now() + kQuotaDelayMax;
  // Others who waited for the same budget may have used it up again.
  while (quota && quotas.Delay(*quota) > Duration::zero()) {
    const Duration delay = quotas.Delay(*quota);
    if (client.host().clock.Now() + delay > deadline) {
      quotas.CountThrottled(type, {});
      const char* key =
          type == security::QuotaType::kProduce ? "producer_byte_rate" : "consumer_byte_rate";
      co_return Refuse(ErrorCode::kThrottlingQuotaExceeded,
                       access::IdentityOf(client.principal_->caller).principal +
                           " has exceeded its quota " + key + "; try again in a few seconds");
    }
    quotas.CountThrottled(type, delay);
    co_await host::Sleep(client.host(), std::max(delay, kQuotaDelayMin));
  }
  co_return quota;
}

void InternalClient::Charge(const Quota& quota, size_t bytes) const {
  if (quota) parts_.quotas->Record(*quota, static_cast<double>(bytes));
}

host::Task<Answer<void>> InternalClient::AdmitAppend(InternalClient client,
                                                     std::vector<PartitionId> partitions,
                                                     size_t bytes) {
  Answer<void> admitted;
  for (const PartitionId& id : partitions) {
    if (admitted) admitted = client.Authorize(security::Operation::kWrite, id.topic);
  }
  if (admitted) {
    const Answer<Quota> quota = co_await client.AwaitQuota(security::QuotaType::kProduce);
    if (quota) client.Charge(*quota, bytes);
    if (!quota) admitted = std::unexpected(quota.error());
  }
  // Like a leader's response, a refusal never comes within the call.
  if (!admitted) co_await host::Yield(client.host().strand);
  co_return admitted;
}

host::Task<Answer<Offset>> InternalClient::Produce(
    PartitionId partition, Bytes batch, Duration work_time,
    std::optional<ProducerEpoch> first_position) const {
  return AdmitAndAppend(*this, partition, std::move(batch), work_time, first_position);
}

host::Task<Answer<Offset>> InternalClient::AdmitAndAppend(
    InternalClient client, PartitionId partition, Bytes batch, Duration work_time,
    std::optional<ProducerEpoch> first_position) {
  const auto admitted = co_await AdmitAppend(client, std::vector(1, partition), batch.size());
  if (!admitted) co_return std::unexpected(admitted.error());
  node::v1::LeaderAppendRequest request;
  partition::PutId(partition, &request);
  request.set_batch(std::exchange(batch, {}).ToString());
  if (first_position) request.set_first_position(first_position->value());
  // Only the encoded copy waits for the response.
  auto call = client.Ask(client.LeaderOf(partition), node::v1::LeaderRecords::kAppend,
                         std::exchange(request, {}), work_time);
  const auto appended = co_await call;
  if (!appended) co_return std::unexpected(appended.error());
  co_return Offset(appended->offset());
}

host::Task<Answer<Pieces>> InternalClient::AdmitAndCall(InternalClient client,
                                                        std::vector<PartitionId> partitions,
                                                        size_t bytes, NodeId leader,
                                                        std::string method, Pieces request) {
  const auto admitted = co_await AdmitAppend(client, std::move(partitions), bytes);
  if (!admitted) co_return std::unexpected(admitted.error());
  co_return co_await client.Call(leader, std::move(method), std::move(request), {});
}

host::Task<Answer<ProducerId>> InternalClient::NextProducerId() const {
  return AwaitProducerId(parts_);
}

host::Task<Answer<void>> InternalClient::CheckRecords(PartitionId partition, Bytes batch) const {
  return AskGate(parts_.kept_records, partition, std::move(batch));
}

void InternalClient::Fetch(const broker::FetchCommand& command, broker::KeptRecords::FetchDone done,
                           Callback<void()> let_go) const {
  if (auto allowed = Authorize(security::Operation::kRead, command.partition.topic); !allowed) {
    return host::Homebound(host().strand, std::move(done))(std::unexpected(allowed.error()));
  }
  if (!principal_ || parts_.quotas->empty()) {
    parts_.kept_records->Fetch(command, std::move(done), std::move(let_go));
    return;
  }
  auto fetch = [client = *this, command, done = std::move(done),
                let_go = std::move(let_go)](const Answer<Quota>& quota) mutable {
    if (!quota)
      return host::Homebound(client.host().strand, std::move(done))(std::unexpected(quota.error()));
    auto charge = [client, quota = *quota,
                   done = std::move(done)](Answer<partition::FetchOutcome> fetched) mutable {
      if (fetched) client.Charge(quota, SizeOf(fetched->records));
      done(std::move(fetched));
    };
    client.parts_.kept_records->Fetch(command, std::move(charge), std::move(let_go));
  };
  host::Spawn<Answer<Quota>>(AwaitQuota(security::QuotaType::kFetch), std::move(fetch));
}

host::Task<LeaderOffsetsResponse> InternalClient::AskOffsets(
    Selection selection, std::optional<int64_t> timestamp_ms) const {
  node::v1::LeaderOffsetsRequest question;
  if (timestamp_ms) question.set_timestamp_ms(*timestamp_ms);
  return AskOffsets(std::move(selection), std::move(question));
}

host::Task<LeaderOffsetsResponse> InternalClient::AskOffsets(
    Selection selection, node::v1::LeaderOffsetsRequest question) const {
  return CollectOffsets(*this, std::move(selection), std::move(question));
}

host::Task<Answer<Pieces>> InternalClient::Call(NodeId leader, std::string method, Pieces request,
                                                Duration work_time) const {
  return CallLeader(parts_.peers, leader, std::move(method), std::move(request), work_time);
}

host::Task<Answer<Pieces>> InternalClient::Retry(InternalClient client, PartitionId partition,
                                                 std::string method, Pieces request,
                                                 Duration patience) {
  const host::Clock& clock = client.host().clock;
  const Instant deadline = clock.Now() + patience;
  while (true) {
    auto response = co_await client.Call(client.LeaderOf(partition), method, request, {});
    if (response || clock.Now() >= deadline) co_return response;
    co_await host::Sleep(client.host(), kRetryPause);
  }
}

}  // namespace weir::storage
