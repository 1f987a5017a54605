// SPDX-License-Identifier: Apache-2.0
// What a leader sends to one follower in one turn of its event loop: a table with an entry for each
// partition that has records or a new high watermark, and then all the records. Pure.
//
// An entry has 68 bytes, in network order: the topic id (16), the partition (4), the leader epoch
// (4), the follow id, the offset, the high watermark, the log start offset and the clean offset (8
// each), and the size of its records (4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "proto/node/replication.pb.h"

namespace weir::partition {

// Names one Follow in all that answers it.
struct FollowName {
  PartitionId partition;
  LeaderEpoch epoch = kNoLeaderEpoch;
  // The follower's number.
  int64_t follow_id = 0;

  bool operator==(const FollowName&) const = default;
};

// What a follower is told beside records: with them, or alone where there are none.
struct LeaderNews {
  Offset high_watermark;
  Offset log_start;
  Offset clean_everywhere;

  // Who was told this has something to hear of `now`.
  bool IsOlderThan(const LeaderNews& now) const {
    return high_watermark < now.high_watermark || log_start != now.log_start ||
           clean_everywhere < now.clean_everywhere;
  }
  bool operator==(const LeaderNews&) const = default;
};

struct FeedEntry {
  FollowName follow;
  // The follower's log must end here for the entry's records to be appended.
  Offset offset;
  LeaderNews news;

  bool operator==(const FeedEntry&) const = default;
};

class FeedFrame {
 public:
  bool empty() const { return header_.frame().empty(); }
  size_t bytes() const { return header_.frame().size() + records_bytes_; }

  // `records` are whole batches, or none. They are not copied.
  void Add(const FeedEntry& entry, Pieces records);
  // Returns a serialized FromLeader, and leaves the frame empty.
  Pieces Take();

 private:
  // It has the table of entries, whose memory the next frame uses again.
  node::v1::FromLeader header_;
  Pieces records_;
  size_t records_bytes_ = 0;
};

struct ReceivedEntry {
  FeedEntry entry;
  // They keep at most twice their size in memory, however long one partition's write takes.
  Bytes records;
};

// `records` is the message's payload. Returns nothing unless the table describes exactly that.
std::optional<std::vector<ReceivedEntry>> DecodeFeedFrame(const node::v1::FromLeader& header,
                                                          const Bytes& records);

}  // namespace weir::partition
