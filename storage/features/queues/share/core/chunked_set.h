// SPDX-License-Identifier: Apache-2.0
// A sorted set of small values that costs little more than the values themselves, where std::set
// adds 32 bytes and an allocation to each. It is a vector of short sorted vectors. Every change
// invalidates pointers into it.
#pragma once

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace weir::share {

template <class T>
class ChunkedSet {
 public:
  bool empty() const { return chunks_.empty(); }
  const T& front() const { return chunks_.front().front(); }
  const T& back() const { return chunks_.back().back(); }

  // The first element that is not below `value`, or null.
  const T* LowerBound(const T& value) const {
    const size_t index = ChunkOf(value);
    if (index == chunks_.size()) return nullptr;
    return &*std::lower_bound(chunks_[index].begin(), chunks_[index].end(), value);
  }

  // Calls `visit` with the elements from LowerBound(value) on, until it returns false.
  template <class Visit>
  void VisitFrom(const T& value, Visit visit) const {
    for (size_t index = ChunkOf(value); index < chunks_.size(); ++index) {
      const Chunk& chunk = chunks_[index];
      auto at = std::lower_bound(chunk.begin(), chunk.end(), value);
      for (; at != chunk.end(); ++at) {
        if (!visit(*at)) return;
      }
    }
  }

  // `value` must not be in the set.
  void Insert(const T& value) {
    ++size_;
    if (chunks_.empty()) return chunks_.push_back({value});
    const size_t index = std::min(ChunkOf(value), chunks_.size() - 1);
    Chunk& chunk = chunks_[index];
    if (chunks_.size() > 1 && chunk.size() == chunk.capacity()) chunk.reserve(chunk.size() + kGrow);
    const auto at = std::lower_bound(chunk.begin(), chunk.end(), value);
    CHECK(at == chunk.end() || value < *at);
    chunk.insert(at, value);
    SplitIfLarge(index);
  }

  // Does nothing if `value` is not in the set.
  void Erase(T value) {
    const size_t index = ChunkOf(value);
    if (index == chunks_.size()) return;
    Chunk& chunk = chunks_[index];
    const auto at = std::lower_bound(chunk.begin(), chunk.end(), value);
    if (value < *at) return;
    chunk.erase(at);
    --size_;
    if (chunks_.size() == 1) {
      if (chunk.empty()) chunks_.clear();
    } else if (chunk.size() < kSizeMin) {
      MergeWithNext(index == 0 ? 0 : index - 1);
    } else if (chunk.capacity() - chunk.size() > kSpareMax) {
      chunk.shrink_to_fit();
    }
  }

  // About allocated_bytes(), in constant time.
  size_t estimated_bytes() const { return size_ * sizeof(T) * 9 / 8; }

  // What it has allocated, with the allocator's own overhead.
  size_t allocated_bytes() const {
    constexpr size_t kAllocationOverhead = 16;
    size_t bytes = chunks_.capacity() * sizeof(Chunk);
    for (const Chunk& chunk : chunks_) bytes += chunk.capacity() * sizeof(T) + kAllocationOverhead;
    return bytes;
  }

 private:
  using Chunk = std::vector<T>;

  static constexpr size_t kSizeMin = 96;
  static constexpr size_t kSizeMax = 256;
  static constexpr size_t kGrow = 4;
  static constexpr size_t kSpareMax = 6;

  // The first chunk that ends at or after `value`.
  size_t ChunkOf(const T& value) const {
    const auto found = std::ranges::partition_point(
        chunks_, [&value](const Chunk& chunk) { return chunk.back() < value; });
    return static_cast<size_t>(found - chunks_.begin());
  }

  void SplitIfLarge(size_t index) {
    Chunk& chunk = chunks_[index];
    if (chunk.size() <= kSizeMax) return;
    const auto middle = chunk.begin() + std::ssize(chunk) / 2;
    Chunk upper(middle, chunk.end());
    chunk = Chunk(chunk.begin(), middle);
    chunks_.insert(chunks_.begin() + static_cast<ptrdiff_t>(index) + 1, std::move(upper));
  }

  void MergeWithNext(size_t index) {
    const auto next = chunks_.begin() + static_cast<ptrdiff_t>(index) + 1;
    Chunk& chunk = chunks_[index];
    chunk.reserve(chunk.size() + next->size());
    chunk.insert(chunk.end(), next->begin(), next->end());
    chunks_.erase(next);
    SplitIfLarge(index);
    if (chunks_.size() < chunks_.capacity() / 4) chunks_.shrink_to_fit();
  }

  // Invariant: none is empty, and if there are several, each has kSizeMin to kSizeMax elements.
  std::vector<Chunk> chunks_;
  size_t size_ = 0;
};

}  // namespace weir::share
