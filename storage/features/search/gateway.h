// SPDX-License-Identifier: Apache-2.0
// The client's side of the records API: finds a topic's partitions, calls their leaders and applies
// the client's quotas. One strand. Its coroutines borrow it and their reference arguments.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/access/quota/client_quotas.h"
#include "common/host/task.h"
#include "proto/node/leader_records.pb.h"
#include "storage/coordinator/peers.h"
#include "storage/features/search/calls.h"
#include "storage/features/search/throttles.h"

namespace weir::record_service {

// Some partitions of a topic.
struct Selection {
  TopicId topic;
  // Of the whole topic.
  int32_t partition_count = 0;
  // Ascending and distinct.
  std::vector<int32_t> partitions;
};

class Gateway {
 public:
  // Both outlive it.
  Gateway(coordinator::Peers* peers, access::ClientQuotas* quotas, ConcurrencyLimit reads)
      : peers_(peers), quotas_(quotas), reads_(std::move(reads)) {}

  const host::Host& host() const { return peers_->host(); }
  const metadata::Image& image() const { return peers_->image(); }
  const ConcurrencyLimit& reads() const { return reads_; }

  // `name` is "topics/{topic}". No `partitions` means all.
  Answer<Selection> Select(const std::string& name, std::vector<int32_t> partitions) const;
  NodeId LeaderOf(const TopicId& topic, int32_t partition) const;
  // Those without a leader are under kNoNode.
  std::map<NodeId, std::vector<int32_t>> ByLeader(const Selection& selection) const;

  // `work_time` is how long the leader may take by design.
  host::Task<Answer<Pieces>> Call(NodeId leader, std::string method, Pieces request,
                                  Duration work_time) const;
  template <class Response, class Request>
  host::Task<Answer<Response>> Ask(NodeId leader, std::string method, Request request,
                                   Duration work_time) const {
    const auto bytes = co_await Call(leader, std::move(method), edge::Encode(request), work_time);
    if (!bytes) co_return std::unexpected(bytes.error());
    Response response;
    if (edge::Decode(Join(*bytes), &response)) co_return response;
    co_return Refuse(ErrorCode::kUnknownServerError, "the leader's response cannot be decoded");
  }

  // Waits until the caller is within its quota, which it returns if there is one. It rejects a
  // caller that would have to wait long.
  host::Task<Answer<std::optional<security::Quota>>> AwaitQuota(security::QuotaType type,
                                                                const host::Caller& caller) const;
  void Charge(const std::optional<security::Quota>& quota, size_t bytes) const;

 private:
  coordinator::Peers* peers_;
  access::ClientQuotas* quotas_;
  ConcurrencyLimit reads_;
};

// Sorted by partition.
host::Task<node::v1::LeaderOffsetsResponse> AskOffsets(const Gateway& gateway,
                                                       const Selection& selection,
                                                       std::optional<int64_t> timestamp_ms);

}  // namespace weir::record_service
