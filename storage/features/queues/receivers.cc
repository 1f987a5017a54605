// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/receivers.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/excerpt.h"
#include "common/base/planted_bug.h"
#include "common/edge/serve.h"
#include "common/host/sleep.h"
#include "common/metadata/share_config.h"
#include "proto/admin/queues.pb.h"
#include "proto/node/node_queues.pb.h"
#include "storage/broker/share/delivery.h"
#include "storage/features/queues/calls.h"
#include "storage/features/queues/core/receipt.h"

namespace weir::queues {
namespace {

using admin::v1::AcknowledgeRecordsRequest;
using admin::v1::AcknowledgeRecordsResponse;
using admin::v1::ReceiveRecordsRequest;
using admin::v1::ReceiveRecordsResponse;
using node::v1::AcquireRequest;
using node::v1::AcquireResponse;

constexpr int32_t kReceiveBytesDefault = 1 << 20;
constexpr Duration kRetryPause = std::chrono::milliseconds(100);
// How soon a waiting call tries a partition again that was unavailable.
constexpr Duration kUnavailableWait = std::chrono::seconds(1);
// A leader may have to load the group's progress, whatever the client's wait.
constexpr Duration kLoadTime = std::chrono::seconds(3);
constexpr size_t kQuotedReceiptBytesMax = 100;

// A leader that does not respond makes all of its partitions unavailable.
host::Task<AcquireResponse> AcquireAt(storage::InternalClient client, NodeId leader,
                                      AcquireRequest request) {
  const Duration work_time =
      std::max<Duration>(std::chrono::milliseconds(request.wait_ms()), kLoadTime);
  auto acquired = co_await client.Ask(leader, node::v1::NodeQueues::kAcquire, request, work_time);
  if (acquired) co_return std::move(*acquired);
  AcquireResponse failed;
  for (const int32_t index : request.partitions()) {
    *failed.add_unavailable() = PartitionErrorOf(PartitionIndex(index), acquired.error());
  }
  co_return failed;
}

// If the call is lost, the wait or the locks time out instead.
host::Task<void> Notify(storage::InternalClient client, NodeId leader, rpc::MethodName method,
                        Pieces request) {
  [[maybe_unused]] const auto ignored =
      co_await client.Call(leader, method, std::move(request), {});
}

// Waits at several leaders at once. The first response wins. The other waits are cancelled, and
// records that they have acquired meanwhile are returned.
class LeaderRace {
 public:
  LeaderRace(storage::InternalClient client, node::v1::Receiver receiver,
             Callback<void(AcquireResponse)> done)
      : client_(std::move(client)), receiver_(std::move(receiver)), done_(std::move(done)) {}

  static void Start(const std::shared_ptr<LeaderRace>& race, NodeId leader,
                    const AcquireRequest& request) {
    race->leaders_.push_back(leader);
    host::Spawn<AcquireResponse>(
        AcquireAt(race->client_, leader, request),
        [race, leader](AcquireResponse response) { race->Finish(leader, std::move(response)); });
  }

 private:
  void Finish(NodeId leader, AcquireResponse response) {
    if (!done_) return ReturnRecords(leader, std::move(response));
    node::v1::CancelAcquireRequest cancel;
    *cancel.mutable_receiver() = receiver_;
    for (const NodeId other : leaders_) {
      if (other != leader)
        host::Spawn(
            Notify(client_, other, node::v1::NodeQueues::kCancelAcquire, edge::Encode(cancel)));
    }
    std::exchange(done_, nullptr)(std::move(response));
  }

  void ReturnRecords(NodeId leader, AcquireResponse late) {
    if (late.records().empty() || PLANTED_BUG("queues: late records stay locked")) return;
    node::v1::ReturnRecordsRequest request;
    *request.mutable_receiver() = receiver_;
    request.mutable_records()->Swap(late.mutable_records());
    for (admin::v1::ReceivedRecord& record : *request.mutable_records()) {
      record.clear_key();
      record.clear_value();
      record.clear_headers();
    }
    host::Spawn(
        Notify(client_, leader, node::v1::NodeQueues::kReturnRecords, edge::Encode(request)));
  }

  const storage::InternalClient client_;
  const node::v1::Receiver receiver_;
  Callback<void(AcquireResponse)> done_;
  std::vector<NodeId> leaders_;
};

// One pass over the leaders of a topic. It is a receiver of its own, so that a late cancellation or
// return cannot affect the next pass.
class ReceivePass {
 public:
  ReceivePass(const storage::InternalClient& client, const storage::Selection& selection,
              AcquireRequest request)
      : client_(client), partition_count_(selection.partition_count) {
    request.mutable_receiver()->set_topic_id(selection.topic.ToBytes());
    request.mutable_receiver()->set_id(client.host().random.NextUuid().ToBytes());
    for (const auto& [leader, partitions] : client.ByLeader(selection)) {
      requests_.emplace_back(leader, request);
      requests_.back().second.mutable_partitions()->Add(partitions.begin(), partitions.end());
    }
    const auto first = static_cast<int>(client.host().random.Next() % requests_.size());
    std::ranges::rotate(requests_, requests_.begin() + first);
  }

  // Asks one leader after the other, without waiting. Under a backlog the first one has records,
  // and the others do no work.
  host::Task<void> Poll() {
    for (const auto& [leader, request] : requests_) {
      Add(co_await AcquireAt(client_, leader, request));
      if (has_records()) break;
    }
  }

  // After Poll, at the partitions that it found available. There must be one.
  host::Task<void> Wait(Duration wait) {
    const auto wait_ms = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
    Add(co_await host::Await<AcquireResponse>([&](auto done) {
      const auto race = std::make_shared<LeaderRace>(client_, requests_.front().second.receiver(),
                                                     std::move(done));
      for (const auto& [leader, polled] : requests_) {
        AcquireRequest request = polled;
        request.set_wait_ms(static_cast<int32_t>(wait_ms));
        request.clear_partitions();
        for (const int32_t index : polled.partitions()) {
          if (!unavailable_.contains(index)) request.add_partitions(index);
        }
        if (!request.partitions().empty()) LeaderRace::Start(race, leader, request);
      }
    }));
  }

  bool has_records() const { return !response_.records().empty(); }
  size_t unavailable_count() const { return unavailable_.size(); }
  // Set if no partition is available. An error that will last is the more useful one.
  std::optional<admin::v1::PartitionError> Failure() const {
    if (has_records() || std::ssize(unavailable_) < partition_count_) return std::nullopt;
    for (const auto& [index, error] : unavailable_) {
      if (!IsTransient(ErrorCodeNamed(error.reason()))) return error;
    }
    return unavailable_.begin()->second;
  }

  ReceiveRecordsResponse TakeResponse() {
    for (auto& [index, error] : unavailable_) *response_.add_unavailable() = std::move(error);
    return std::move(response_);
  }

 private:
  void Add(AcquireResponse acquired) {
    response_.mutable_records()->Swap(acquired.mutable_records());
    for (const auto& error : acquired.unavailable()) unavailable_[error.partition()] = error;
  }

  const storage::InternalClient& client_;
  const int32_t partition_count_;
  std::vector<std::pair<NodeId, AcquireRequest>> requests_;
  ReceiveRecordsResponse response_;
  std::map<int32_t, admin::v1::PartitionError> unavailable_;
};

Answer<storage::Selection> SelectTopic(const storage::InternalClient& client,
                                       const std::string& topic) {
  if (topic.empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "topic must name the topic that the queue reads");
  }
  return client.Select("topics/" + topic, {});
}

// Each pass looks up the leaders again, so a call waits through a failover.
host::Task<Answer<ReceiveRecordsResponse>> ReceiveUntil(const storage::InternalClient& client,
                                                        std::string topic, AcquireRequest request,
                                                        Instant deadline) {
  auto time_left = [&] { return deadline - client.host().clock.Now(); };
  while (true) {
    const auto selection = SelectTopic(client, topic);
    if (!selection) co_return std::unexpected(selection.error());
    ReceivePass pass(client, *selection, request);
    co_await pass.Poll();
    const size_t unavailable = pass.unavailable_count();
    if (!pass.has_records() && !pass.Failure() && time_left() > Duration::zero()) {
      co_await pass.Wait(unavailable > 0 ? std::min(time_left(), kUnavailableWait) : time_left());
    }
    const bool is_late = time_left() <= Duration::zero();
    const auto failure = pass.Failure();
    if (failure) {
      const Refusal refusal{ErrorCodeNamed(failure->reason()), failure->message()};
      if (is_late || !IsTransient(refusal.code)) {
        co_return PartitionFailure(PlaceOf(topic, failure->partition()), refusal);
      }
    } else if (is_late || pass.has_records()) {
      co_return pass.TakeResponse();
    }
    if (failure || pass.unavailable_count() > unavailable) {
      co_await host::Sleep(client.host(), std::min(time_left(), kRetryPause));
    }
  }
}

Answer<void> CheckLimits(const ReceiveRecordsRequest& request) {
  const std::tuple<const char*, int32_t, int32_t> limits[] = {
      {"max_records", request.max_records(), kRecordsMax},
      {"max_bytes", request.max_bytes(), kReceiveBytesMax},
      {"wait_ms", request.wait_ms(), kWaitMsMax}};
  for (const auto& [field, value, max] : limits) {
    if (value >= 0 && value <= max) continue;
    return Refuse(ErrorCode::kInvalidRequest, std::string(field) + " must be 0 to " +
                                                  std::to_string(max) + ", not " +
                                                  std::to_string(value));
  }
  return {};
}

host::Task<Answer<ReceiveRecordsResponse>> ReceiveRecords(storage::InternalClient client,
                                                          host::Caller caller,
                                                          ReceiveRecordsRequest request) {
  const Instant deadline = client.host().clock.Now() + std::chrono::milliseconds(request.wait_ms());
  const auto group = GroupNamed(client.image(), request.name());
  if (!group) co_return std::unexpected(group.error());
  CO_RETURN_IF_ERROR(CheckLimits(request));
  const auto slot = client.reads().Acquire();
  if (!slot) {
    co_return Refuse(slot.error().code, "too many calls are receiving at this node; try again");
  }
  const auto quota = co_await client.As({caller}).AwaitQuota(security::QuotaType::kFetch);
  if (!quota) co_return std::unexpected(quota.error());

  AcquireRequest acquire;
  acquire.mutable_receiver()->set_group_id(*group);
  acquire.set_max_records(std::max(request.max_records(), 1));
  const int32_t bytes_max = request.max_bytes() == 0 ? kReceiveBytesDefault : request.max_bytes();
  acquire.set_max_bytes(static_cast<int32_t>(BytesWithinQuota(*quota, bytes_max)));
  auto response = co_await ReceiveUntil(client, request.topic(), std::move(acquire), deadline);
  if (!response || response->records().empty()) co_return response;
  const Duration lock = metadata::ShareGroupConfigOf(client.image(), *group).lock_duration;
  response->set_lock_duration_ms(static_cast<int32_t>(lock / std::chrono::milliseconds(1)));
  client.Charge(*quota, response->ByteSizeLong());
  co_return response;
}

// The receipts of one request, sorted by the leaders of their partitions.
struct AcknowledgePlan {
  AcknowledgeRecordsResponse response;
  std::map<NodeId, node::v1::LeaderAcknowledgeRequest> requests;
  // For each acknowledgement of a request, the index of its result.
  std::map<NodeId, std::vector<int>> result_indexes;
};

AcknowledgePlan PlanAcknowledgements(const storage::InternalClient& client,
                                     const std::string& group, const storage::Selection& selection,
                                     const AcknowledgeRecordsRequest& request) {
  using enum share::AckType;
  AcknowledgePlan plan;
  for (const auto& [receipts, type] :
       {std::pair{&request.accept(), kAccept}, std::pair{&request.release(), kRelease},
        std::pair{&request.reject(), kReject}, std::pair{&request.renew(), kRenew}}) {
    for (const std::string& text : *receipts) {
      auto* result = plan.response.add_results();
      result->set_receipt(Excerpt(text, kQuotedReceiptBytesMax));
      auto receipt = ParseReceipt(text);
      if (receipt && receipt->partition.value() >= selection.partition_count) {
        receipt = Refuse(ErrorCode::kInvalidRequest, "this receipt is from another topic");
      }
      if (!receipt) {
        PutRefusal(receipt.error(), result);
        continue;
      }
      const NodeId leader = client.LeaderOf(selection.topic, receipt->partition.value());
      node::v1::LeaderAcknowledgeRequest& at_leader = plan.requests[leader];
      at_leader.set_group_id(group);
      at_leader.set_topic_id(selection.topic.ToBytes());
      auto* added = at_leader.add_acknowledgements();
      added->set_receipt(text);
      added->set_type(static_cast<int32_t>(type));
      plan.result_indexes[leader].push_back(plan.response.results_size() - 1);
    }
  }
  return plan;
}

host::Task<Answer<AcknowledgeRecordsResponse>> AcknowledgeRecords(
    storage::InternalClient client, host::Caller /*caller*/, AcknowledgeRecordsRequest request) {
  const auto group = GroupNamed(client.image(), request.name());
  if (!group) co_return std::unexpected(group.error());
  const auto selection = SelectTopic(client, request.topic());
  if (!selection) co_return std::unexpected(selection.error());
  const int count =
      request.accept_size() + request.release_size() + request.reject_size() + request.renew_size();
  if (count == 0 || count > kRecordsMax) {
    co_return Refuse(ErrorCode::kInvalidRequest,
                     "accept, release, reject and renew must hold 1 to 1,000 receipts together, "
                     "not " +
                         std::to_string(count));
  }
  AcknowledgePlan plan = PlanAcknowledgements(client, *group, *selection, request);
  const auto responses = co_await client.AskEach(node::v1::NodeQueues::kAcknowledge, plan.requests);
  for (const auto& [leader, response] : responses) {
    int next = 0;
    for (const int index : plan.result_indexes[leader]) {
      auto* result = plan.response.mutable_results(index);
      if (!response) {
        PutRefusal(response.error(), result);
      } else if (next < response->results_size()) {
        result->MergeFrom(response->results(next++));
      } else {
        PutRefusal({ErrorCode::kUnknownServerError, "the leader sent no result"}, result);
      }
    }
  }
  co_return std::move(plan.response);
}

}  // namespace

host::Methods ReceiverMethods(const storage::InternalClient& client) {
  return {edge::Serve(admin::v1::Queues::kReceiveRecords, client, ReceiveRecords),
          edge::Serve(admin::v1::Queues::kAcknowledgeRecords, client, AcknowledgeRecords)};
}

}  // namespace weir::queues
