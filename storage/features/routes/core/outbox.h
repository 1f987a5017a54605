// SPDX-License-Identifier: Apache-2.0
// The records of one source partition that are on their way to their target partitions. Pure.
//
// A target partition has one batch in flight, and gets the next only when that is committed. So
// whatever comes before a batch's first record is in the target already, and the target's leader
// has just one thing to check: that it does not have this record too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "storage/features/routes/core/outgoing_batch.h"
#include "storage/features/routes/core/selection.h"

namespace weir::route {

class Outbox {
 public:
  // Below the default of max.message.bytes. Only a single record makes a larger batch. It
  // counts the bytes before compression.
  static constexpr size_t kBatchBytesMax = 1'000'000;

  // No earlier leader has read beyond `earlier_end`, unless the source has lost records.
  Outbox(ProducerId producer, Offset position, Offset earlier_end)
      : producer_(producer), earlier_end_(earlier_end), position_(position) {}

  // All source records below it are committed in their targets, or were skipped by an operator.
  Offset position() const { return position_; }
  // Where the next selection begins.
  Offset read_end() const { return pending_.empty() ? position_ : pending_.back().end; }
  // Where it must end at the latest.
  Offset read_limit() const {
    return hold_ ? hold_->offset + (is_retrying_ ? 1 : 0) : Offset::Max();
  }
  // The first record that is known not to be copyable. The position comes up to it, and stays.
  const std::optional<Hold>& hold() const { return hold_; }
  size_t bytes() const { return bytes_; }
  // What has been counted since the last call. A record counts when the position passes it.
  Counts TakeCounts();

  // `reservation` is released with the selection's memory.
  void Add(Selection selection, std::shared_ptr<const void> reservation = nullptr);
  // The source has nothing below `log_start` any more.
  void SkipTo(Offset log_start);
  // Drops all that is above the position, to be read again. Batches in flight are still answered.
  void Rewind();
  // Lets the held record be read and sent once more. It stays held until the position passes it.
  void RetryHeld() { is_retrying_ = true; }
  void ForgetHold() { hold_.reset(); }

  // The partitions that have records, and no batch in flight.
  std::vector<PartitionId> Ready() const;
  // For one of those. One of the next four calls must follow.
  OutgoingBatch TakeBatch(const PartitionId& target);

  void Appended(const PartitionId& target);
  // Nothing was appended: the target has all its records below `source_end`. False, and nothing
  // is dropped, if those were other records than the source has at these offsets.
  [[nodiscard]] bool AlreadyServed(const PartitionId& target, Offset source_end);
  // The batch may have been appended or not. Its records are sent again.
  void Failed(const PartitionId& target);
  // The target does not take the records with these indexes in the batch, which ascend. Without
  // any, the batch is too large. Returns true if it holds one of them, and has rewound.
  [[nodiscard]] bool Refused(const PartitionId& target, std::span<const int32_t> invalid,
                             std::string reason);

 private:
  struct Pending {
    Offset end;
    Counts counts;
    size_t bytes = 0;
    std::shared_ptr<const void> storage;
    std::shared_ptr<const void> reservation;
  };
  struct InFlight {
    Offset source_end;
    // Its records are the first so many of the queue. 0 after Rewind.
    size_t count = 0;
    size_t bytes = 0;
  };
  struct Queue {
    // Invariant: in source order, and none is below `served`.
    std::deque<SelectedRecord> records;
    Offset served;
    // The highest source end of a batch that failed, and may have been appended nevertheless.
    Offset attempted;
    // The records below it that were skipped have been counted, even if they are read again.
    Offset skipped_end;
    // Of the record that was too large in its own compression.
    std::optional<Offset> oversized;
    std::optional<InFlight> in_flight;
  };

  InFlight EndFlight(Queue& queue);
  // False if the batch cannot be made smaller.
  bool Shrink(const TopicId& topic, Queue& queue, const InFlight& sent);
  void Skip(Queue& queue, size_t among, std::span<const int32_t> indexes);
  void HoldAt(Hold hold);
  void Serve(Queue& queue, Offset source_end);
  void Advance();

  ProducerId producer_;
  Offset earlier_end_;
  Offset position_;
  Counts counts_;
  std::optional<Hold> hold_;
  bool is_retrying_ = false;
  std::deque<Pending> pending_;
  size_t bytes_ = 0;
  std::map<PartitionId, Queue> queues_;
  // Of the topics that have refused a batch of several records as too large.
  std::map<TopicId, size_t> batch_bytes_max_;
};

}  // namespace weir::route
