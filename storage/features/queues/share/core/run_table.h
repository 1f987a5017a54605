// SPDX-License-Identifier: Apache-2.0
// The unfinished records of a share partition, by offset, with an index for each state that is
// searched for. A run takes 24 bytes, and at most 16 more in an index. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "storage/features/queues/share/core/chunked_set.h"
#include "storage/features/queues/share/core/run.h"

namespace weir::share {

class RunTable {
 public:
  // The first run that has records from `from` on, without its records below `from`.
  std::optional<Run> Find(Offset from) const;
  std::optional<Run> FindAvailable(Offset from) const { return FindIn(available_, from); }
  std::optional<Run> FindAwaitingDeadLetter(Offset from) const { return FindIn(dead_, from); }
  // The delayed run with the earliest due time.
  std::optional<Run> FindFirstDue() const;
  std::optional<Run> FindLast() const;
  std::vector<Run> RunsOf(PageIndex page) const;

  // None of its records may be in the table. It is merged with equal neighbours.
  void Add(const Run& run);
  // `part` is a run that was found, or a part of one.
  void Remove(const Run& part);

  // These count records, not runs.
  int64_t count(RecordState state) const { return counts_[std::to_underlying(state)]; }
  int64_t count() const;

  // As in ChunkedSet.
  size_t estimated_bytes() const;
  size_t allocated_bytes() const;

 private:
  // Invariant: lies within one page.
  struct Packed {
    Offset last;
    KeyHash key;
    // The lock of an acquired run, and the due time of any other.
    uint64_t lock_or_due : 44;
    uint64_t size : 11;
    uint64_t attempts : 5;
    uint64_t state : 4;

    bool operator<(const Packed& other) const { return last < other.last; }
  };
  static_assert(sizeof(Packed) == 24);

  static Packed Pack(const Run& run);
  static Run Unpack(const Packed& packed);
  std::optional<Run> FindWhole(Offset from) const;
  std::optional<Run> FindIn(const ChunkedSet<Offset>& index, Offset from) const;
  void AddWithinPage(Run run);
  void Insert(const Run& run);
  void Erase(const Run& run);

  ChunkedSet<Packed> runs_;
  // The indexes name a run by its last offset.
  ChunkedSet<Offset> available_;
  ChunkedSet<Offset> dead_;
  ChunkedSet<std::pair<WallTime, Offset>> delayed_;
  std::array<int64_t, std::to_underlying(RecordState::kExhausted) + 1> counts_{};
};

}  // namespace weir::share
