// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/chain.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/journal/frame.h"
#include "storage/journal/legacy_frame.h"
#include "storage/journal/ring.h"

namespace weir::journal {
namespace {

// Whether a frame without records still fits if the ring holds everything between these two.
bool LeavesSpace(const Frame& oldest, const Frame& newest, uint64_t ring_blocks) {
  Ring ring(ring_blocks);
  if (&oldest != &newest) ring.Add({1, oldest.head.position, oldest.head.blocks()});
  ring.Add({2, newest.head.position, newest.head.blocks()});
  return ring.Place(BlocksOf(FrameHead::kBytes + newest.summary.size()), 0).has_value();
}

}  // namespace

Chain::Chain(const FileHead& head)
    : id_(head.id),
      sequence_max_(head.sequence),
      successor_(head.sequence),
      expected_(head.previous) {}

void Chain::Scan(uint64_t position, std::string_view block) {
  auto head = FrameHead::Decode(block, id_);
  if (!head) head = DecodeLegacyHead(block, position, id_);
  if (!head) return;
  // A legacy frame that is there twice belongs behind its predecessor.
  if (!heads_.contains(head->sequence) || last_scanned_ == head->previous) {
    heads_[head->sequence] = *head;
  }
  last_scanned_ = head->sequence;
  sequence_max_ = std::max(sequence_max_, head->sequence);
}

std::optional<FrameHead> Chain::Next() {
  // An earlier opening has dropped the frames that the successor skips.
  if (expected_ < successor_) {
    heads_.erase(heads_.upper_bound(expected_), heads_.lower_bound(successor_));
  }
  const uint64_t sequence = heads_.empty() ? 0 : heads_.rbegin()->first;
  if (sequence < expected_ && expected_ >= needed_ &&
      !PLANTED_BUG("journal: a missing frame goes unnoticed")) {
    has_lost_records_ = true;
  }
  if (sequence < needed_) return std::nullopt;
  return heads_.extract(std::prev(heads_.end())).mapped();
}

// An opening writes one frame at a time, so each of its frames vouches for all its earlier ones.
bool Chain::IsVouchedFor(uint64_t sequence) const {
  if (PLANTED_BUG("journal: a corrupt frame is taken for a torn one")) return false;
  if (PLANTED_BUG("journal: a torn frame counts")) return true;
  const uint64_t generation = GenerationOf(sequence);
  return sequence == expected_ ||
         (sequence < expected_ && generation > 0 && generation == GenerationOf(expected_));
}

void Chain::Add(const FrameHead& head, std::string_view bytes) {
  Frame frame = head.is_legacy ? DecodeLegacyFrame(head, bytes)
                               : Frame::Decode(head, bytes, expected_summary_, id_);
  const bool counts = frame.is_whole || IsVouchedFor(head.sequence);
  successor_ = head.sequence;
  expected_ = head.previous;
  expected_summary_ = std::exchange(frame.repeated, {});
  if (const auto previous = FrameHead::Decode(expected_summary_, id_)) {
    heads_[previous->sequence] = *previous;
  }
  if (counts) Keep(std::move(frame));
}

void Chain::Keep(Frame frame) {
  if (frames_.empty()) needed_ = frame.head.needed;
  ring_blocks_ = std::max(ring_blocks_, frame.head.ring_blocks);
  if (!frame.is_whole) ++corrupt_frames_;
  if (!frame.records) has_lost_records_ = true;
  frames_.push_back(std::move(frame));
}

std::deque<Frame> Chain::Take(uint64_t ring_blocks) {
  std::deque<Frame> kept;
  for (Frame& frame : std::exchange(frames_, {})) {
    const Frame& newest = kept.empty() ? frame : kept.back();
    const uint64_t end = newest.head.position + newest.head.blocks();
    // How far back from the newest frame's end a frame begins, going round the ring.
    const auto distance = [&](const Frame& of) {
      return end - of.head.position + (of.head.position < end ? 0 : ring_blocks);
    };
    const bool is_in_order =
        kept.empty() || distance(frame) >= distance(kept.front()) + frame.head.blocks();
    if (is_in_order && LeavesSpace(frame, newest, ring_blocks)) {
      kept.push_front(std::move(frame));
    } else {
      has_lost_records_ = true;
    }
  }
  return kept;
}

}  // namespace weir::journal
