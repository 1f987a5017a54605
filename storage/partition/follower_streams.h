// SPDX-License-Identifier: Apache-2.0
// The streams by which a shard follows: one to each data directory in which something is led that
// it replicates, shared by the partitions with the same StreamKey. A broken one is opened again,
// after 20 to 250 ms.
//
// One strand. Outlives the partitions that are subscribed.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "storage/partition/byte_rate.h"
#include "storage/partition/follower.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/replica/follow_request.h"

namespace weir::partition {

// Selects the stream on which a partition follows. The partitions of a stream share its credit, and
// a follower that withholds acknowledgements uses that up. So each cause for withholding them, a
// full or slow disk and the throttle, has streams of its own.
struct StreamKey {
  // Where the leader's replica is stored.
  NodeId node = kNoNode;
  DirectoryId directory;
  // Where this node's replica is stored.
  DirectoryId local_directory;
  bool is_throttled = false;
  auto operator<=>(const StreamKey&) const = default;
};

class FollowerStreams {
 public:
  // `cluster`: nil as long as this node has not learned its cluster. `endpoint_of`: where a node's
  // internal listener is, as the image says now; none: not known. Both are then asked again later.
  // `shards`: as many share what this node may have under way.
  FollowerStreams(host::Host host, std::function<ClusterId()> cluster, NodeId self,
                  std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of,
                  size_t shards = 1);
  ~FollowerStreams();
  FollowerStreams(const FollowerStreams&) = delete;
  FollowerStreams& operator=(const FollowerStreams&) = delete;

  // `follower` hears the stream of `key` until Unsubscribe. The stream is opened for the first
  // partition and closed after the last.
  void Subscribe(StreamKey key, const PartitionId& partition, Follower* follower);
  void Unsubscribe(StreamKey key, const PartitionId& partition, replica::UnfollowReason reason);

  // These keep their order, and do nothing while the stream is down. The acknowledgements of one
  // turn of the event loop leave as one frame.
  void Send(StreamKey key, node::v1::FromFollower message);
  void Acknowledge(StreamKey key, const Ack& ack);

  // Grows with each message from the leader's node, for whichever partition.
  int64_t ReceivedCount(StreamKey key) const;

  // What throttled partitions may take in, over all streams.
  ByteRate& throttle() { return throttle_; }
  void SetThrottle(int64_t bytes_per_second) { throttle_.Set(bytes_per_second, host_.clock.Now()); }

  // Bytes that the partitions of that stream have taken and not yet written. Its credit bounds
  // them; far above that the stream is not read.
  void Hold(StreamKey key, int64_t bytes);

 private:
  struct Connection;

  // What one stream may bring that is not yet acknowledged.
  int64_t Credit() const;
  void TellCredit();
  void Open(Connection& connection);
  void OpenLater(Connection& connection);
  void Tell(StreamKey key, uint64_t generation, std::vector<PartitionId> partitions);
  void Received(StreamKey key, uint64_t generation, Bytes message);
  // Returns false if the message is malformed.
  bool Deliver(Connection& connection, const node::v1::FromLeader& header, Bytes records);
  void Write(Connection& connection, node::v1::FromFollower message);
  void FlushAcks(Connection& connection);
  void Ended(StreamKey key, uint64_t generation, const host::CallStatus& status);
  // Null for what has been closed or opened anew meanwhile.
  Connection* Find(StreamKey key, uint64_t generation);
  Follower* Find(StreamKey key, uint64_t generation, const PartitionId& partition);

  class Events;

  host::Host host_;
  const std::function<ClusterId()> cluster_;
  const NodeId self_;
  const std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of_;
  const int64_t credit_of_all_;
  std::map<StreamKey, std::unique_ptr<Connection>> connections_;
  uint64_t last_generation_ = 0;
  ByteRate throttle_;
  host::OncePerTurn flush_acks_soon_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
