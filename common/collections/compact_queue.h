// SPDX-License-Identifier: Apache-2.0
// A FIFO queue for members of objects that exist once per partition. It allocates nothing until its
// first element, whereas an empty std::deque allocates about 600 bytes. Operations take amortized
// constant time. Unlike std::deque, every change invalidates iterators and references.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace weir {

template <class T>
class CompactQueue {
 public:
  using iterator = std::vector<T>::iterator;
  using const_iterator = std::vector<T>::const_iterator;

  CompactQueue() = default;
  CompactQueue(const CompactQueue&) = default;
  CompactQueue& operator=(const CompactQueue&) = default;
  CompactQueue(CompactQueue&& other) noexcept
      : slots_(std::exchange(other.slots_, {})), head_(std::exchange(other.head_, 0)) {}
  CompactQueue& operator=(CompactQueue&& other) noexcept {
    slots_ = std::exchange(other.slots_, {});
    head_ = std::exchange(other.head_, 0);
    return *this;
  }
  ~CompactQueue() = default;

  bool empty() const { return slots_.empty(); }
  size_t size() const { return slots_.size() - static_cast<size_t>(head_); }
  size_t capacity() const { return slots_.capacity(); }

  iterator begin() { return slots_.begin() + head_; }
  iterator end() { return slots_.end(); }
  const_iterator begin() const { return slots_.begin() + head_; }
  const_iterator end() const { return slots_.end(); }

  T& front() { return *begin(); }
  T& back() { return slots_.back(); }
  const T& front() const { return *begin(); }
  const T& back() const { return slots_.back(); }

  void push_back(T value) { slots_.push_back(std::move(value)); }

  // The element is destroyed last, so its destructor may use the queue.
  void pop_front() {
    [[maybe_unused]] const T removed = std::move(front());
    ++head_;
    Compact();
  }

  void pop_back() {
    [[maybe_unused]] const T removed = std::move(back());
    slots_.pop_back();
    Compact();
  }

  void clear() { const CompactQueue removed = std::move(*this); }

 private:
  // A queue that alternates between empty and short keeps this much, and so does not allocate.
  static constexpr size_t kRetainedBytesMax = 1024;

  // Each removal pays for moving one element.
  void Compact() {
    if (static_cast<size_t>(head_) < size()) return;
    slots_.erase(slots_.begin(), begin());
    head_ = 0;
    const bool is_sparse = slots_.size() < capacity() / 8;
    if (is_sparse && capacity() * sizeof(T) > kRetainedBytesMax) slots_.shrink_to_fit();
  }

  // The slots before head_ have been moved from. An empty queue has none.
  std::vector<T> slots_;
  std::ptrdiff_t head_ = 0;
};

}  // namespace weir
