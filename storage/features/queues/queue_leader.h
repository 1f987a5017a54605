// SPDX-License-Identifier: Apache-2.0
// The methods of weir.node.v1.NodeQueues for the partitions that this node leads. Each shard has
// one, and all calls are on its strand.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/node/node_queues.pb.h"
#include "storage/broker/records.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/coordinator/peers.h"
#include "storage/features/queues/core/receipt.h"

namespace weir::queues {

class QueueLeader {
 public:
  // All of them outlive it.
  QueueLeader(const coordinator::Peers* peers, share::SharePartitions* shares,
              broker::Records* records)
      : host_(peers->host()), peers_(peers), shares_(shares), records_(records) {}

  // `shards` are those of the whole node, which outlive the methods.
  host::Methods Methods(std::vector<QueueLeader*> shards);

 private:
  using Fetched = std::vector<share::FetchedPartition>;
  struct Wait {
    std::shared_ptr<const void> fetch;
    Callback<void(Fetched)> done;
  };

  host::Task<Answer<node::v1::AcquireResponse>> Acquire(host::Caller caller,
                                                        node::v1::AcquireRequest request);
  host::Task<Answer<node::v1::CancelAcquireResponse>> Cancel(
      host::Caller caller, node::v1::CancelAcquireRequest request);
  host::Task<Answer<node::v1::ReturnRecordsResponse>> Return(
      host::Caller caller, node::v1::ReturnRecordsRequest request);
  host::Task<Answer<admin::v1::AcknowledgeRecordsResponse>> Acknowledge(
      host::Caller caller, node::v1::LeaderAcknowledgeRequest request);
  host::Task<Answer<admin::v1::PurgeQueueResponse>> Purge(host::Caller caller,
                                                          node::v1::LeaderPurgeRequest request);
  host::Task<Answer<node::v1::GetLeaderViewsResponse>> GetViews(
      host::Caller caller, node::v1::GetLeaderViewsRequest request);
  host::Task<Answer<node::v1::WakeSharePartitionsResponse>> Wake(
      host::Caller caller, node::v1::WakeSharePartitionsRequest request);
  host::Task<Answer<node::v1::ReadDeadLettersResponse>> ReadDeadLetters(
      host::Caller caller, node::v1::ReadDeadLettersRequest request);

  host::Task<Fetched> Fetch(ReceiverId receiver, share::FetchCommand command);
  // Does nothing unless that receiver waits on this shard.
  void EndWait(const ReceiverId& receiver, Fetched fetched);
  host::Task<node::v1::AcquireResponse> Deliver(ReceiverId receiver, share::Member member,
                                                Fetched fetched, size_t bytes_max);
  bool IsResetCheckDue(const std::string& group, const TopicId& topic);

  const host::Host host_;
  const coordinator::Peers* const peers_;
  share::SharePartitions* const shares_;
  broker::Records* const records_;
  std::vector<QueueLeader*> shards_;
  std::map<ReceiverId, Wait> waits_;
  // The groups and topics that were checked for a reset since `checks_expire_at_` was set.
  std::set<std::pair<std::string, TopicId>> checked_;
  Instant checks_expire_at_;
};

}  // namespace weir::queues
