// SPDX-License-Identifier: Apache-2.0
// How a feature reads and writes records inside the cluster. The client finds a partition's leader,
// and acts as a principal whose ACLs and quotas it applies. Its reads and appends take memory from
// the same budgets as those of an outside client.
//
// One strand. It is a value, and each of its tasks holds a copy.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/access/quota/client_quotas.h"
#include "common/codec/payload.h"
#include "common/host/task.h"
#include "proto/node/leader_records.pb.h"
#include "storage/broker/kept_records.h"
#include "storage/coordinator/peers.h"
#include "storage/internal_client/leader_records.h"
#include "storage/internal_client/throttles.h"

namespace weir::storage {

struct Principal {
  host::Caller caller;
};

// Some partitions of a topic.
struct Selection {
  TopicId topic;
  // Of the whole topic.
  int32_t partition_count = 0;
  // Ascending and distinct.
  std::vector<int32_t> partitions;
};

class InternalClient {
 public:
  // They belong to one shard, and outlive the client and its tasks.
  struct Parts {
    coordinator::Peers* peers = nullptr;
    broker::KeptRecords* kept_records = nullptr;
    access::AccessControl* access = nullptr;
    access::ClientQuotas* quotas = nullptr;
    std::function<void(Callback<void(Answer<ProducerId>)>)> next_producer_id;
  };
  using Quota = std::optional<security::Quota>;

  // It acts as the node itself, which no ACL or quota limits.
  explicit InternalClient(Parts parts) : parts_(std::move(parts)) {}
  InternalClient As(Principal principal) const;
  // The copy's users share `reads` to bound how many of their calls run at once.
  InternalClient With(ConcurrencyLimit reads) const;

  const host::Host& host() const { return parts_.peers->host(); }
  const metadata::Image& image() const { return parts_.peers->image(); }
  const ConcurrencyLimit& reads() const { return reads_; }

  // `name` is "topics/{topic}". No `partitions` means all.
  Answer<Selection> Select(const std::string& name, std::vector<int32_t> partitions) const;
  NodeId LeaderOf(const PartitionId& partition) const { return parts_.peers->LeaderOf(partition); }
  NodeId LeaderOf(const TopicId& topic, int32_t partition) const;
  // Those without a leader are under kNoNode.
  std::map<NodeId, std::vector<int32_t>> ByLeader(const Selection& selection) const;

  // Whether the ACLs allow it. The decision is not audited.
  bool May(security::Operation operation, std::string_view topic) const;
  // The same, recorded in the audit log under `action`, also if the ACLs are not enforced yet.
  bool MayAudited(std::string_view action, security::Operation operation,
                  std::string_view topic) const;

  // The lower of the principal's byte rates, for one second. Without a quota it is SIZE_MAX.
  size_t BytesPerSecond() const;
  // Waits until the principal is within its quota, which it returns if there is one. It rejects a
  // principal that would have to wait long.
  host::Task<Answer<Quota>> AwaitQuota(security::QuotaType type) const;
  void Charge(const Quota& quota, size_t bytes) const;

  // Returns the batch's first offset once it is committed. After an error it may have been appended
  // or not, so a caller that repeats it uses AppendOnce. FitBatch compresses a batch.
  // It waits for the response for `work_time` and Peers::kPatience.
  host::Task<Answer<Offset>> Produce(PartitionId partition, Bytes batch,
                                     Duration work_time = kLeaderTimeout,
                                     std::optional<ProducerEpoch> first_position = {}) const;
  // The same for one batch for each of `partitions`, which `leader` leads, through a method of the
  // caller's own. The batches follow each other in the request's field `records`.
  template <class Request, class Response>
  host::Task<Answer<Response>> Produce(NodeId leader, rpc::Method<Request, Response> method,
                                       const Request& request, std::vector<PartitionId> partitions,
                                       Pieces batches) const {
    const size_t bytes = SizeOf(batches);
    Pieces message = codec::WithPayload(request, Request::kRecordsFieldNumber, std::move(batches));
    return Decoded<Response>(
        AdmitAndCall(*this, std::move(partitions), bytes, leader, method, std::move(message)));
  }
  // It waits for the controller if the node has none left.
  host::Task<Answer<ProducerId>> NextProducerId() const;
  // For a dry run of Produce: the error with which a feature of the leader would reject the batch.
  host::Task<Answer<void>> CheckRecords(PartitionId partition, Bytes batch) const;
  // As KeptRecords::Fetch, from a partition that this shard leads.
  void Fetch(const broker::FetchCommand& command, broker::KeptRecords::FetchDone done,
             Callback<void()> let_go = nullptr) const;
  // The response is sorted by partition.
  host::Task<node::v1::LeaderOffsetsResponse> AskOffsets(Selection selection,
                                                         std::optional<int64_t> timestamp_ms) const;
  // The same with the other fields of `question`.
  host::Task<node::v1::LeaderOffsetsResponse> AskOffsets(
      Selection selection, node::v1::LeaderOffsetsRequest question) const;

  // The next four call a leader's method as the node, so the caller has authorized what it asks.
  // `work_time` is how long the leader may take by design.
  host::Task<Answer<Pieces>> Call(NodeId leader, std::string method, Pieces request,
                                  Duration work_time) const;
  template <class Request, class Response>
  host::Task<Answer<Response>> Ask(NodeId leader, rpc::Method<Request, Response> method,
                                   const Request& request, Duration work_time) const {
    return Decoded<Response>(Call(leader, method, edge::Encode(request), work_time));
  }
  // Sends all requests at once.
  template <class Request, class Response>
  auto AskEach(rpc::Method<Request, Response> method,
               const std::map<NodeId, Request>& requests) const {
    std::map<NodeId, host::Task<Answer<Response>>> calls;
    for (const auto& [leader, request] : requests) {
      calls.emplace(leader, Ask(leader, method, request, kLeaderTimeout));
    }
    return host::AllByKey(std::move(calls));
  }
  // Tries again for `patience` whatever the error, at whichever node leads by then. That covers a
  // failover and a coordinator that is loading, and the method must be idempotent.
  template <class Request, class Response>
  host::Task<Answer<Response>> AskWithRetries(PartitionId partition,
                                              rpc::Method<Request, Response> method,
                                              const Request& request, Duration patience) const {
    return Decoded<Response>(Retry(*this, partition, method, edge::Encode(request), patience));
  }

 private:
  template <class Response>
  static host::Task<Answer<Response>> Decoded(host::Task<Answer<Pieces>> call) {
    const Answer<Pieces> bytes = co_await call;
    if (!bytes) co_return std::unexpected(bytes.error());
    co_return coordinator::Peers::Decoded<Response>(Join(*bytes));
  }
  static host::Task<Answer<Quota>> WaitWithin(InternalClient client, security::QuotaType type);
  static host::Task<Answer<void>> AdmitAppend(InternalClient client,
                                              std::vector<PartitionId> partitions, size_t bytes);
  static host::Task<Answer<Offset>> AdmitAndAppend(InternalClient client, PartitionId partition,
                                                   Bytes batch, Duration work_time,
                                                   std::optional<ProducerEpoch> first_position);
  static host::Task<Answer<Pieces>> AdmitAndCall(InternalClient client,
                                                 std::vector<PartitionId> partitions, size_t bytes,
                                                 NodeId leader, std::string method, Pieces request);
  static host::Task<Answer<Pieces>> Retry(InternalClient client, PartitionId partition,
                                          std::string method, Pieces request, Duration patience);
  Answer<void> Authorize(security::Operation operation, const TopicId& topic) const;

  Parts parts_;
  // Null for the node itself.
  std::shared_ptr<const Principal> principal_;
  ConcurrencyLimit reads_{std::numeric_limits<int>::max()};
};

}  // namespace weir::storage
