// SPDX-License-Identifier: Apache-2.0
// How the protocol adapters of a shard reach the share partitions that this node leads, whichever
// shard runs them. The adapters have authorized the caller. A callback comes once, on the caller's
// strand, and never within the call. NOT_LEADER_OR_FOLLOWER means that another node leads.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/broker/share/delivery.h"

namespace weir::share {

struct Member {
  std::string group;
  std::string id;
};

struct FetchCommand {
  Member member;
  // Earlier ones are asked first, so the caller rotates them.
  std::vector<PartitionId> partitions;
  // For all partitions together.
  AcquireLimits limits;
  Duration max_wait{};
  // The member has not fetched these partitions before, so the group's offsets may have been reset
  // since the leader loaded them. The leader checks that first.
  bool is_new_member = false;
  // As in LoadShareStateRequest.
  bool creates_group = false;
  // The caller picks the acquired records out of the batches itself, so trimming would be wasted.
  bool takes_whole_batches = false;
};

struct Delivery {
  // Batches, which may be trimmed. Only the acquired ranges belong to the member.
  Pieces records;
  std::vector<AcquiredRange> acquired;
  // It is one record at its last delivery, and the fetch has no other.
  bool is_alone = false;
};

struct FetchedPartition {
  PartitionId partition;
  Answer<Delivery> delivery;
};

// What only the leader knows of a share partition that it has loaded.
struct LeaderView {
  std::string group;
  PartitionId partition;
  int64_t in_flight = 0;
  // Waiting for a delay or a backoff.
  int64_t delayed = 0;
  int64_t awaiting_dead_letter = 0;
  // Why dead letters cannot be written. Empty if they can.
  std::string dead_letter_error;
  // Records since the load whose delay header was malformed, and what was wrong with the last one.
  // They were delivered without a delay.
  int64_t bad_header_count = 0;
  std::string bad_header_error;
};

class SharePartitions {
 public:
  virtual ~SharePartitions() = default;

  // Acquires records, and waits up to `max_wait` for the first. `done` gets the partitions that
  // have records or an error. Destroying the result cancels the fetch: `done` is then not called,
  // and what was acquired for it is available again. `let_go` is as in broker::Records::Fetch.
  [[nodiscard]] virtual std::shared_ptr<const void> Fetch(
      FetchCommand command, Callback<void(std::vector<FetchedPartition>)> done,
      Callback<void()> let_go) = 0;

  // Applies all ranges or none, before any later call of this shard. Success means that they are
  // durable. INVALID_RECORD_STATE: the member does not hold one of the records. INVALID_REQUEST:
  // the ranges are malformed, overlap or descend.
  virtual void Acknowledge(Member member, const PartitionId& partition,
                           std::vector<AckRange> ranges, Callback<void(Answer<void>)> done) = 0;

  // Undoes the acquisition of records that never reached the member. They are available again at
  // once, and no delivery is counted. Records that the member does not hold are skipped.
  virtual void Return(Member member, const PartitionId& partition,
                      std::vector<AcquiredRange> ranges) = 0;

  // Releases all that the member holds there, because its session has ended.
  virtual void ReleaseAll(Member member, const PartitionId& partition) = 0;

  // Finishes every record below both `end` and the high watermark, without dead letters. `done`
  // gets how many were unfinished, once that is durable.
  virtual void Purge(std::string group, const PartitionId& partition, Offset end,
                     Callback<void(Answer<int64_t>)> done) = 0;

  // Loads the share partition although nobody fetches, so that it stores where it begins and writes
  // its dead letters. It does nothing where another node leads.
  virtual void Wake(std::string group, const PartitionId& partition) = 0;

  // From all shards of this node. Nothing: of every group.
  virtual void Describe(std::optional<std::string> group,
                        Callback<void(std::vector<LeaderView>)> done) = 0;
};

}  // namespace weir::share
