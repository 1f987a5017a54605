// SPDX-License-Identifier: Apache-2.0
// How a shard reaches its node, which runs on another strand unless it is the first shard. Calls
// and callbacks are on the shard's strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "common/access/security_config.h"
#include "common/host/homebound.h"
#include "common/host/host.h"
#include "proto/node/session.pb.h"
#include "storage/broker/controller_calls.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/producer_ids.h"
#include "storage/failover/peer_monitor.h"

namespace weir::storage {

// What a shard tells its node, on the node's strand.
class ShardEvents {
 public:
  virtual ~ShardEvents() = default;
  // The shard has applied the image of this index; said when it was published, and when asked for.
  virtual void ImageApplied(size_t shard, LogIndex index) = 0;
  // For the controller; as partition::PartitionHooks and broker::FailedReplicas say it. `session`:
  // as SessionRenewed told it last. An ask of an earlier one is made again.
  virtual void AskIsr(uint64_t session, const node::v1::ChangeIsr& ask) = 0;
  virtual void ReportLogs(uint64_t session, const node::v1::LogReports& reports) = 0;
  virtual void FailReplica(const PartitionId& partition, LeaderEpoch epoch, bool is_lost) = 0;
  virtual void RoomChanged(const DirectoryId& directory, const broker::RoomLeft& left) = 0;
  // It works no more, and nothing is written there until the process starts again.
  virtual void DirectoryFailed(const DirectoryId& directory, const Error& error) = 0;
  // Each replica that the image puts there is open, or has failed; or some are yet to come.
  virtual void OpeningChanged(size_t shard, bool all_open) = 0;
  // It has replicas that are throttled; or none any more.
  virtual void ThrottlingChanged(size_t shard, bool is_throttling) = 0;
};

// They outlive the node's shards.
struct NodeParts {
  NodeId id;
  host::Strand& strand;
  ShardEvents* events;
  broker::ProducerIds* producer_ids;
  broker::ControllerCalls* controllers;
  failover::PeerMonitor* peer_monitor;
  // They have equal parts of each memory budget.
  size_t shards;
  const access::SecurityConfig& security;
};

using CallController = std::function<void(std::string method, Bytes request, host::Reply reply)>;

class NodeLink {
 public:
  // `here` is the strand of the shard with that number.
  NodeLink(NodeParts node, host::Strand& here, size_t shard)
      : node_(node), here_(here), shard_(shard) {}

  NodeId node_id() const { return node_.id; }
  size_t shard() const { return shard_; }
  size_t shard_count() const { return node_.shards; }
  const access::SecurityConfig& security() const { return node_.security; }

  // Runs `tell(events)` on the node's strand.
  template <class Tell>
  void TellNode(Tell tell) const {
    host::CallOn(node_.strand, here_, *node_.events, std::move(tell));
  }
  // The result calls the active controller as this node. It borrows the link.
  CallController AsNode() const;
  void ForwardToController(const host::Caller& client, std::string method, Bytes request,
                           host::Reply reply) const;
  void NextProducerId(Callback<void(Answer<ProducerId>)> done) const;
  void AwaitLeaders(std::set<NodeId> leaders, failover::PeerMonitor::Released done) const;

 private:
  const NodeParts node_;
  host::Strand& here_;
  const size_t shard_;
};

}  // namespace weir::storage
