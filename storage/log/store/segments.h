// SPDX-License-Identifier: Apache-2.0
// The segments of one log as they are in its files: which one holds an offset, and whether that has
// changed since somebody looked. A value.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "storage/log/log.h"
#include "storage/log/segment.h"

namespace weir::log {

class Segments {
 public:
  // What somebody saw who reads files, which takes a while.
  struct Seen {
    // Grows when something is cut: what was read across that is not to be believed.
    uint64_t cuts = 0;
    // Grows when files come or go: what was read across that is to be read again.
    uint64_t layout = 0;
    bool operator==(const Seen&) const = default;
  };

  Segments() = default;
  Segments(std::vector<SegmentPointer> all, bool has_active)
      : all_(std::move(all)), has_active_(has_active) {}

  const std::vector<SegmentPointer>& all() const { return all_; }
  bool empty() const { return all_.empty(); }
  size_t size() const { return all_.size(); }
  const SegmentPointer& front() const { return all_.front(); }
  const SegmentPointer& back() const { return all_.back(); }

  // The last segment is appended to; otherwise the next batch begins one.
  bool has_active() const { return has_active_; }
  bool IsActive(const SegmentPointer& segment) const {
    return has_active_ && segment == all_.back();
  }

  // The index of the segment that holds `offset`, or the last before it, or the first.
  size_t IndexOf(Offset offset) const;
  const SegmentPointer& Of(Offset offset) const { return all_[IndexOf(offset)]; }
  bool Contains(const SegmentPointer& segment) const {
    return !empty() && Of(segment->base()) == segment;
  }
  // The first that begins above `base`; null where none does.
  SegmentPointer After(Offset base) const;
  // The index of the first of them; nothing where they are not closed segments in a row.
  std::optional<size_t> FindClosed(const std::vector<Offset>& bases) const;
  // Of all of them together.
  uint64_t bytes() const;
  Suffix SuffixFrom(Offset from) const;
  // Oldest first.
  std::vector<ClosedSegment> Closed() const;

  const Seen& seen() const { return seen_; }

  void Begin(SegmentPointer active);
  void CloseActive() { has_active_ = false; }
  // The oldest so many are gone.
  void DropFront(size_t count);
  // It overlaps no other segment, and does not follow the active one.
  void AddClosed(SegmentPointer closed);
  // Gives each corrupt offset a segment, into which it can be repaired. Returns the new ones'
  // bases.
  std::vector<Offset> AddPlaceholders(const Damages& damages, WallTime now);
  void DropLast() { all_.pop_back(); }
  // `part` is left of the last one, and is appended to.
  void LastWasCut(SegmentPointer part);
  // One segment stands where `count` stood from `index` on.
  void Replace(size_t index, size_t count, SegmentPointer with);
  // The records of a file are others.
  void Rewritten() { ++seen_.layout; }
  // From now on, until that is done.
  void AboutToBeCut() { ++seen_.cuts; }

 private:
  // Invariant: a segment ends where the next one begins, or before.
  std::vector<SegmentPointer> all_;
  bool has_active_ = false;
  Seen seen_;
};

}  // namespace weir::log
