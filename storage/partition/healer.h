// SPDX-License-Identifier: Apache-2.0
// Mends what is damaged on this node, from the replicas of other nodes: one partition
// at a time, so that it costs others little. What cannot be mended now is tried again, ever less
// often; until then the partition refuses what is damaged, and serves the rest.
//
// One strand. Outlives the network that serves it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/node/replication.pb.h"
#include "storage/log/damages.h"
#include "storage/log/log.h"

namespace weir::partition {

class Partition;

class Healer {
 public:
  // An operator has accepted the loss of these ranges, which no replica had in `epoch`.
  struct AcceptedLoss {
    LeaderEpoch epoch;
    log::Damages ranges;
    // It succeeds if none of them is corrupt any more.
    Callback<void(Answer<void>)> done;
  };

  // `cluster`, `find` and `endpoint_of` as for LeaderFeeds and FollowerStreams.
  Healer(host::Host host, std::function<ClusterId()> cluster,
         std::function<Partition*(const PartitionId&)> find,
         std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of);
  Healer(const Healer&) = delete;
  Healer& operator=(const Healer&) = delete;

  // Something of it is damaged.
  void Heal(const PartitionId& id);
  // On the leader. The next repair writes substitutes for what no other replica supplies.
  void GiveUp(const PartitionId& id, AcceptedLoss loss);

  // Of which something is, as far as is known.
  size_t ailing() const { return wards_.size(); }
  // At most `count_max` of them. Their logs are open.
  std::vector<PartitionId> Unrepaired(size_t count_max) const;
  // Bytes that were mended since the start.
  uint64_t mended_bytes() const { return mended_bytes_; }

  // For node::v1::Replication::kCopy in host::Methods.
  host::UnaryMethod Method();

 private:
  struct Ward {
    Instant due;
    Duration backoff{};
    // As it was said last, so that it is not said again and again.
    std::string complaint;
    // In the last round, the other replicas responded that they lack the batches too.
    bool was_refused = false;
    // It waits for the next round.
    std::optional<AcceptedLoss> accepted;
  };
  // One attempt to repair one partition. Whatever responds after its end is ignored.
  struct Round {
    Healer& healer;
    PartitionId id;
    // What it gives up.
    std::optional<AcceptedLoss> accepted = std::nullopt;
    Lifetime lifetime = {};
  };

  void ServeNext();
  void Begin(PartitionId id);
  // The round ends. With a complaint, another one follows later.
  void End(std::optional<std::string> complaint);
  // Null once the round is over. The log may still be repairing then, and even outlive the healer.
  static Partition* PartitionIn(const std::weak_ptr<Round>& round);
  // A log::BatchSource: Fetch, and then substitutes for a loss that is accepted.
  static host::Task<Result<Bytes>> Supply(std::weak_ptr<Round> round, Offset from, Offset to);
  // Asks one replica after the other.
  static host::Task<Result<Bytes>> Fetch(std::weak_ptr<Round> round, Offset from, Offset to);
  host::Task<Result<Bytes>> CopyFrom(NodeId holder, node::v1::CopyRequest request);
  host::Task<Answer<Pieces>> ServeCopy(node::v1::CopyRequest request);
  // Responds to `loss`, if there is one, and clears it.
  void Conclude(const PartitionId& id, std::optional<AcceptedLoss>& loss,
                const std::string& why_not);

  host::Host host_;
  const std::function<ClusterId()> cluster_;
  const std::function<Partition*(const PartitionId&)> find_;
  const std::function<std::optional<host::Endpoint>(NodeId)> endpoint_of_;
  std::map<PartitionId, Ward> wards_;
  std::shared_ptr<Round> round_;
  uint64_t mended_bytes_ = 0;
  // When the next ward is due, or an answer overdue.
  host::DeadlineTimer timer_;
};

}  // namespace weir::partition
