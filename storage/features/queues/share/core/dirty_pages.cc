// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/dirty_pages.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::share {

DirtyPages::Counts DirtyPages::CountsOf(std::span<const Run> runs) {
  Counts counts;
  for (const Run& run : runs) {
    counts.unfinished += run.size();
    if (run.due != kNoDue) counts.delayed += run.size();
  }
  if (!runs.empty()) counts.first = runs.front().first;
  return counts;
}

void DirtyPages::CountStored(std::span<const Run> runs) {
  const Counts counts = CountsOf(runs);
  stored_unfinished_ += counts.unfinished;
  stored_delayed_ += counts.delayed;
}

void DirtyPages::Mark(PageIndex page, const RunTable& runs) {
  ++version_;
  if (stored_.contains(page)) return;
  stored_.emplace(page, CountsOf(runs.RunsOf(page)));
  order_.push_back({page, version_});
}

StateWrite DirtyPages::TakeWrite(const RunTable& runs, Offset frontier) {
  StateWrite write;
  size_t bytes = 0;
  while (!order_.empty() && bytes < kWriteBytes && write.pages.size() < kWritePages) {
    const PageIndex index = order_.front().page;
    order_.pop_front();
    const std::vector<Run> listed = runs.RunsOf(index);
    const Counts before = stored_.extract(index).mapped();
    const Counts after = CountsOf(listed);
    if (before.unfinished == 0 && after.unfinished == 0) continue;
    stored_unfinished_ += after.unfinished - before.unfinished;
    stored_delayed_ += after.delayed - before.delayed;
    write.pages.push_back(EncodePage(index, listed));
    bytes += write.pages.back().bytes.size();
  }
  stored_frontier_ = CoveredFrontier(frontier);
  for (const Page& page : write.pages) {
    CHECK(page.bytes.empty() || BeginOf(page.index) < stored_frontier_);
  }
  write.summary = {.start = StoredStart(runs),
                   .frontier = stored_frontier_,
                   .unfinished_count = stored_unfinished_,
                   .delayed_count = stored_delayed_};
  write.version = taken();
  return write;
}

Offset DirtyPages::CoveredFrontier(Offset frontier) const {
  const auto unwritten = stored_.lower_bound(PageOf(stored_frontier_));
  if (unwritten == stored_.end()) return frontier;
  return std::max(stored_frontier_, std::min(frontier, BeginOf(unwritten->first)));
}

Offset DirtyPages::StoredStart(const RunTable& runs) const {
  Offset start = stored_frontier_;
  for (const auto& [page, counts] : stored_) {
    if (BeginOf(page) >= start) break;
    start = std::min(start, counts.first);
  }
  auto run = runs.Find(Offset(0));
  while (run && run->first < start) {
    if (!stored_.contains(PageOf(run->first))) return run->first;
    run = runs.Find(BeginOf(PageOf(run->first) + 1));
  }
  return start;
}

}  // namespace weir::share
