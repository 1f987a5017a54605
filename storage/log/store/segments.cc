// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/segments.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::log {
namespace {

// Adds the part of `segment` from `from` on.
void AddPart(const Segment& segment, Offset from, Suffix& suffix) {
  const uint64_t bytes = segment.bytes();
  if (from <= segment.base()) {
    suffix.bytes += bytes;
    suffix.bytes_min += bytes;
  } else if (segment.indexes != nullptr) {
    const OffsetIndex& index = segment.indexes->offsets;
    const uint64_t before = index.Floor(from);
    suffix.bytes += bytes - std::min(bytes, before);
    suffix.bytes_min += bytes - std::min(bytes, index.PositionAfter(before).value_or(bytes));
  } else {
    const double share = static_cast<double>(segment.end() - from) /
                         static_cast<double>(segment.end() - segment.base());
    suffix.bytes += 1 + static_cast<uint64_t>(share * static_cast<double>(bytes));
  }
}

}  // namespace

size_t Segments::IndexOf(Offset offset) const {
  CHECK(!all_.empty());
  auto after = std::ranges::upper_bound(all_, offset, {}, &Segment::base);
  return after == all_.begin() ? 0 : static_cast<size_t>(after - all_.begin()) - 1;
}

SegmentPointer Segments::After(Offset base) const {
  auto after = std::ranges::upper_bound(all_, base, {}, &Segment::base);
  return after == all_.end() ? nullptr : *after;
}

std::optional<size_t> Segments::FindClosed(const std::vector<Offset>& bases) const {
  for (size_t i = 0; i + bases.size() <= all_.size(); ++i) {
    if (all_[i]->base() != bases.front()) continue;
    for (size_t k = 0; k < bases.size(); ++k) {
      if (all_[i + k]->base() != bases[k] || IsActive(all_[i + k])) return std::nullopt;
    }
    return i;
  }
  return std::nullopt;
}

uint64_t Segments::bytes() const {
  uint64_t bytes = 0;
  for (const SegmentPointer& segment : all_) bytes += segment->bytes();
  return bytes;
}

Suffix Segments::SuffixFrom(Offset from) const {
  Suffix suffix;
  for (size_t i = all_.empty() ? 0 : IndexOf(from); i < all_.size(); ++i) {
    const Segment& segment = *all_[i];
    if (segment.end() <= from || segment.bytes() == 0) continue;
    if (suffix.first.bytes == 0) suffix.first = segment.age();
    AddPart(segment, from, suffix);
    if (!IsActive(all_[i])) suffix.closed_end = segment.end();
  }
  return suffix;
}

std::vector<ClosedSegment> Segments::Closed() const {
  std::vector<ClosedSegment> closed;
  for (const SegmentPointer& segment : all_) {
    if (IsActive(segment)) break;
    const SegmentFold& fold = segment->file.fold;
    closed.push_back({fold.base, fold.end, fold.bytes, fold.first_timestamp, fold.largest});
  }
  return closed;
}

void Segments::Begin(SegmentPointer active) {
  CHECK(!has_active_);
  all_.push_back(std::move(active));
  has_active_ = true;
}

void Segments::DropFront(size_t count) {
  CHECK_LE(count, all_.size());
  all_.erase(all_.begin(), all_.begin() + static_cast<ptrdiff_t>(count));
  ++seen_.layout;
}

void Segments::AddClosed(SegmentPointer closed) {
  const auto next = std::ranges::lower_bound(all_, closed->base(), {}, &Segment::base);
  CHECK(next == all_.end() ? !has_active_ : closed->end() <= (*next)->base());
  CHECK(next == all_.begin() || (*std::prev(next))->end() <= closed->base());
  all_.insert(next, std::move(closed));
  ++seen_.layout;
}

std::vector<Offset> Segments::AddPlaceholders(const Damages& damages, WallTime now) {
  std::vector<Offset> added;
  for (const Damage& damage : damages.all()) {
    for (Offset from = damage.from; from < damage.to;) {
      const SegmentPointer next = After(from);
      const Offset to = next ? std::min(damage.to, next->base()) : damage.to;
      if (!empty() && Of(from)->base() <= from) {
        from = std::max({from, Of(from)->end(), Of(from)->base() + 1});
      }
      if (from < to) AddClosed(Placeholder(added.emplace_back(from), to, now));
      from = to;
    }
  }
  return added;
}

void Segments::LastWasCut(SegmentPointer part) {
  all_.back() = std::move(part);
  has_active_ = true;
}

void Segments::Replace(size_t index, size_t count, SegmentPointer with) {
  const auto at = all_.begin() + static_cast<ptrdiff_t>(index);
  all_.erase(at + 1, at + static_cast<ptrdiff_t>(count));
  all_[index] = std::move(with);
  ++seen_.layout;
}

}  // namespace weir::log
