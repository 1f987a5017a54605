// SPDX-License-Identifier: Apache-2.0
// The other side of FollowerStreams: serves "/weir.node.v1.Replication/Follow" at a leader's node.
// Records are pushed as they are written, in turns among the partitions, as far as the stream takes
// them and the follower's credit goes; at most a few MiB of them wait in memory for each stream,
// and what one partition's follower does not acknowledge holds up that partition alone.
//
// One strand. Outlives the network that serves it.
#pragma once

#include <functional>
#include <memory>

#include "common/base/ids.h"
#include "common/host/host.h"
#include "proto/node/replication.pb.h"

namespace weir::partition {

class Partition;

class LeaderFeeds {
 public:
  // `cluster`: nil as long as this node has not learned its cluster, and refuses followers.
  // `find`: the partition on this node, or null; asked whenever something is to be done with it.
  // `shards`: as many share this node's memory for feeds.
  LeaderFeeds(host::Host host, std::function<ClusterId()> cluster,
              std::function<Partition*(const PartitionId&)> find, size_t shards = 1);

  // What throttled partitions may be sent, over all streams.
  void SetThrottle(int64_t bytes_per_second);

  // A Follow for an epoch in which the partition does not lead here is refused, and its follower
  // retries. While `may_lead` holds, the response is deferred instead, so that a long opening costs
  // no messages, and no retry waits for a refusal that is queued behind other partitions' records.
  // The caller must then call ResumeFollows whenever a partition becomes the leader.
  using MayLead = std::function<bool(const PartitionId&, LeaderEpoch)>;
  void DeferFollowsIf(MayLead may_lead);
  void ResumeFollows(const PartitionId& id);

  using RecordsSent = std::function<void(const PartitionId&, NodeId follower, size_t bytes)>;
  void OnRecordsSent(RecordsSent sent);

  // For node::v1::Replication::kFollow in host::Methods.
  host::StreamMethod Method();

  // Internal; shared with the streams.
  struct Shared;

 private:
  std::shared_ptr<Shared> shared_;
};

}  // namespace weir::partition
