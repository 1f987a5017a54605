// SPDX-License-Identifier: Apache-2.0
// Decides which frames of the file count, from the newest back to the oldest that is needed. The
// caller reads each frame that Next names, and passes its bytes to Add. Pure.
//
// A frame counts if it is whole, or if something newer vouches for it. Any other is a torn write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/uuid.h"
#include "storage/journal/frame.h"

namespace weir::journal {

class Chain {
 public:
  explicit Chain(const FileHead& head);

  // Looks for a frame's head at the start of a block. Blocks come in order, all before Next.
  void Scan(uint64_t position, std::string_view block);

  // Nothing once the chain is complete.
  std::optional<FrameHead> Next();
  void Add(const FrameHead& head, std::string_view bytes);

  // Oldest first. They fit a ring of `ring_blocks` in this order, and leave space for a frame
  // without records. Frames that contradict that are lost.
  std::deque<Frame> Take(uint64_t ring_blocks);

  // Greater than every sequence that the file may have had.
  uint64_t next_sequence() const { return NextGeneration(sequence_max_); }
  // The largest size that a frame which counts has seen.
  uint64_t ring_blocks() const { return ring_blocks_; }
  // Frames that count, and are not whole.
  size_t corrupt_frames() const { return corrupt_frames_; }
  bool has_lost_records() const { return has_lost_records_; }

 private:
  bool IsVouchedFor(uint64_t sequence) const;
  void Keep(Frame frame);

  const Uuid id_;
  uint64_t sequence_max_;
  // Those that were not visited yet, by sequence.
  std::map<uint64_t, FrameHead> heads_;
  uint64_t last_scanned_ = 0;
  // The frame visited last, or the file head, and what it says of the durable frame before it.
  uint64_t successor_;
  uint64_t expected_;
  std::string expected_summary_;

  std::deque<Frame> frames_;
  // As the newest frame says.
  uint64_t needed_ = 1;
  uint64_t ring_blocks_ = 0;
  size_t corrupt_frames_ = 0;
  bool has_lost_records_ = false;
};

}  // namespace weir::journal
