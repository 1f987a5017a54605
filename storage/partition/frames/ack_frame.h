// SPDX-License-Identifier: Apache-2.0
// What a follower acknowledges to one leader in one turn of its event loop: a table with an entry
// for each partition whose log has moved. Pure.
//
// An entry has 64 bytes, in network order: the topic id (16), the partition (4), the leader epoch
// (4), and the five offsets of an Ack (8 each).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "proto/node/replication.pb.h"

namespace weir::partition {

struct Ack {
  PartitionId partition;
  LeaderEpoch epoch = kNoLeaderEpoch;
  // The follower has written its log up to the first, and synced it up to the second.
  Offset appended = {};
  Offset flushed = {};
  Offset log_start = {};
  // Its log is compacted up to here.
  Offset clean_end = {};
  // Its last corrupt range ends here. It is 0 without one.
  Offset corrupt_end = {};

  bool operator==(const Ack&) const = default;
};

class AckFrame {
 public:
  bool empty() const { return table_.empty(); }
  size_t bytes() const { return table_.size(); }

  void Add(const Ack& ack);
  // Leaves the frame empty.
  node::v1::FromFollower Take();

 private:
  std::string table_;
};

// Returns nothing if the table ends within an entry.
std::optional<std::vector<Ack>> DecodeAckFrame(const node::v1::FromFollower& message);

}  // namespace weir::partition
