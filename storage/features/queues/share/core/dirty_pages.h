// SPDX-License-Identifier: Apache-2.0
// Tracks how a share partition differs from its stored progress, and cuts the difference into
// writes of bounded size. After each write the stored summary matches the stored pages, and the
// stored frontier has passed no unfinished record that they do not list. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "common/collections/compact_queue.h"
#include "storage/features/queues/share/core/page.h"
#include "storage/features/queues/share/core/run_table.h"

namespace weir::share {

// Counts the changes since the load.
using Version = Strong<struct VersionTag, int64_t>;

struct StateWrite {
  Summary summary;
  std::vector<Page> pages;
  // Once it is committed, so are all changes up to this one.
  Version version;
};

class DirtyPages {
 public:
  // A write ends with the page that reaches one of these.
  static constexpr size_t kWriteBytes = 256 << 10;
  static constexpr size_t kWritePages = 100;

  explicit DirtyPages(Offset frontier) : stored_frontier_(frontier) {}

  // These runs of a page were loaded.
  void CountStored(std::span<const Run> runs);

  // To be called before the stored form of `page` changes. Whenever the frontier moves, the caller
  // marks the page that it leaves, then those that get records, and then the one that it reaches.
  // Writes take pages in the order of their first mark, so they advance the frontier in order.
  void Mark(PageIndex page, const RunTable& runs);

  // Takes the oldest changes. The write must succeed, or the share partition must be dropped.
  StateWrite TakeWrite(const RunTable& runs, Offset frontier);

  Version version() const { return version_; }
  // Of the last write that was taken.
  Version taken() const { return order_.empty() ? version_ : order_.begin()->since - 1; }
  size_t size() const { return order_.size(); }

 private:
  struct Counts {
    int64_t unfinished = 0;
    int64_t delayed = 0;
    Offset first = Offset::Max();
  };
  struct Marked {
    PageIndex page;
    Version since;
  };

  static Counts CountsOf(std::span<const Run> runs);
  Offset CoveredFrontier(Offset frontier) const;
  Offset StoredStart(const RunTable& runs) const;

  // What is stored of each dirty page. Any other page is stored as the table has it.
  std::map<PageIndex, Counts> stored_;
  CompactQueue<Marked> order_;
  Offset stored_frontier_;
  int64_t stored_unfinished_ = 0;
  int64_t stored_delayed_ = 0;
  Version version_;
};

}  // namespace weir::share
