// SPDX-License-Identifier: Apache-2.0
// How many bytes of records may be on their way to a follower's node: those that are being read for
// it, and those that it was sent and has not acknowledged. Its partitions share them, so that those
// that a slow disk holds up leave something to the others, however many they are. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "common/base/ids.h"
#include "common/collections/compact_queue.h"

namespace weir::partition {

class StreamCredit {
 public:
  // Of a follower that says nothing.
  static constexpr size_t kUnsaid = 16 << 20;
  // One partition may have this part of what is left.
  static constexpr size_t kPartOfLeft = 16;

  // What one partition has of it: what was sent and is not acknowledged.
  class Share {
   public:
    size_t bytes() const { return bytes_; }

   private:
    friend class StreamCredit;
    struct Piece {
      Offset end;
      size_t bytes;
    };

    CompactQueue<Piece> sent_;
    // Invariant: the sum over sent_.
    size_t bytes_ = 0;
    // What the stream had sent with the last piece.
    int64_t stream_position_ = 0;
  };

  // May be less than what is under way.
  void Set(size_t bytes) { bytes_ = bytes; }

  void BeginRead(size_t bytes) { reading_ += bytes; }
  void EndRead(size_t bytes) { reading_ -= bytes; }

  // Records that end there are on their way.
  void Sent(Share& share, Offset end, size_t bytes) {
    share.sent_.push_back({end, bytes});
    share.bytes_ += bytes;
    unacknowledged_ += bytes;
    sent_ += static_cast<int64_t>(bytes);
    share.stream_position_ = sent_;
  }
  // The follower has all before `end`.
  void Acknowledged(Share& share, Offset end) {
    while (!share.sent_.empty() && share.sent_.front().end <= end) {
      share.bytes_ -= share.sent_.front().bytes;
      unacknowledged_ -= share.sent_.front().bytes;
      share.sent_.pop_front();
    }
  }

  // The bytes that have arrived: of all partitions, or only those that were ahead of one's last.
  int64_t acknowledged() const { return sent_ - static_cast<int64_t>(unacknowledged_); }
  int64_t AcknowledgedAheadOf(const Share& share) const {
    return std::min(acknowledged(), share.stream_position_);
  }

  size_t reading() const { return reading_; }
  size_t left() const {
    const size_t used = unacknowledged_ + reading_;
    return used < bytes_ ? bytes_ - used : 0;
  }
  size_t PartOfLeft() const { return left() / kPartOfLeft; }
  // Whether the partition may be sent more. One that has nothing under way needs only that
  // something is left, so that none is shut out.
  bool HasRoomFor(const Share& share) const {
    if (left() == 0) return false;
    return share.bytes_ == 0 || share.bytes_ < PartOfLeft();
  }

 private:
  size_t bytes_ = kUnsaid;
  size_t reading_ = 0;
  // Invariant: the sum over all shares.
  size_t unacknowledged_ = 0;
  int64_t sent_ = 0;
};

}  // namespace weir::partition
