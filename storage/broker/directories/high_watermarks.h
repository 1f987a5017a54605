// SPDX-License-Identifier: Apache-2.0
// What the high watermarks in one data directory were, so that a node that starts again shows at
// once what it showed before: written every five seconds if they moved, and by a stop in order.
// A high watermark never falls but by an unclean election, so an old one is a lower bound.
// Each shard has one for its own replicas, on its strand. That of the directory's owner collects
// them all, and writes the file.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "common/base/callback.h"
#include "common/host/host.h"
#include "storage/broker/directories/offset_checkpoint.h"
#include "storage/sharding/shard_slot.h"

namespace weir::broker {

inline constexpr char kHighWatermarksFile[] = "replication-offset-checkpoint";

class HighWatermarks {
 public:
  // The directory's disk is that of `host`.
  explicit HighWatermarks(host::Host host, sharding::ShardSlot shard = {})
      : host_(host), shard_(shard) {}
  ~HighWatermarks() { host_.strand.Cancel(timer_); }
  HighWatermarks(const HighWatermarks&) = delete;
  HighWatermarks& operator=(const HighWatermarks&) = delete;

  // Without the file, or with one that cannot be read, nothing is known.
  void Read(Callback<void()> done);
  // As it was read, until Watch: 0 where it is not known.
  Offset Of(const PartitionId& partition) const;

  // `shards` are those of the same directory on every shard, and `owner` is the one that writes.
  void Join(std::vector<HighWatermarks*> shards, HighWatermarks* owner);

  // From now on `current` says what this shard's are.
  void Watch(std::function<OffsetCheckpoint()> current);
  // Nothing is written any more.
  void Unwatch() { current_ = nullptr; }
  // Writes them now, if they have moved. A shard's entries stay as they are until it calls Watch:
  // what has not been opened yet must not be forgotten. A failed write is repeated, and `done`
  // comes when one has succeeded.
  void Write(Callback<void()> done);
  // The same, but it waits for Watch, so that the file has this shard's current entries.
  void WriteOwn(Callback<void()> done);

 private:
  // One shard's entries; nothing while it is not watched.
  using Part = std::optional<OffsetCheckpoint>;

  Part OwnPart() const { return current_ ? Part(current_()) : std::nullopt; }
  void Collect(Callback<void(std::vector<Part>)> done);
  OffsetCheckpoint Merged(std::vector<Part> parts) const;
  void WriteIfChanged(OffsetCheckpoint now, Callback<void()> done);
  void WriteAgain();
  void WriteLater();
  void Written(const Result<void>& how, OffsetCheckpoint what, Callback<void()> done);

  host::Host host_;
  const sharding::ShardSlot shard_;
  std::vector<HighWatermarks*> shards_ = {this};
  HighWatermarks* owner_ = this;
  OffsetCheckpoint known_;
  // As the file has it. Only the owner keeps it.
  OffsetCheckpoint written_;
  std::function<OffsetCheckpoint()> current_;
  bool is_writing_ = false;
  // Asked for while one was under way.
  std::vector<Callback<void()>> again_;
  std::vector<Callback<void()>> awaiting_watch_;
  host::Strand::TimerId timer_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::broker
