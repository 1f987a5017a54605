// SPDX-License-Identifier: Apache-2.0
// Applies a Fetch request's size limits as Kafka does. Partitions are served in the order of the
// request. Each gets up to its own limit and up to what those before it have left of the response's
// limit; the first that returns records gets one batch however large it is. Reads are handed out
// together when none of their limits depends on the others' results. Pure; it knows no shards.
#pragma once

#include <cstddef>
#include <vector>

namespace weir::broker {

class FetchPlan {
 public:
  struct Read {
    // The partition's position in the request.
    size_t place = 0;
    size_t max_bytes = 0;
    // No records were returned so far, so one batch may exceed `max_bytes`.
    bool is_first = false;
    bool operator==(const Read&) const = default;
  };

  explicit FetchPlan(size_t max_bytes) : left_(max_bytes) {}

  // Adds the next partition that has records to read.
  void Add(size_t place, size_t max_bytes) { unread_.push_back({place, max_bytes}); }
  // The reads to start now, once all earlier ones have finished. Empty: the response is complete.
  std::vector<Read> NextReads();
  // `has_more`: the partition has records beyond the `bytes` that were read.
  void Finished(const Read& read, size_t bytes, bool has_more);

  size_t bytes() const { return bytes_; }

 private:
  std::vector<Read> unread_;
  size_t next_ = 0;
  size_t left_;
  size_t bytes_ = 0;
  size_t wasted_bytes_ = 0;
};

}  // namespace weir::broker
