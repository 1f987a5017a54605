// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/run_table.h"

#include <glog/logging.h>

#include <numeric>

namespace weir::share {

RunTable::Packed RunTable::Pack(const Run& run) {
  const int64_t lock_or_due = run.state == RecordState::kAcquired ? run.lock.value() : run.due.ms;
  CHECK_GE(lock_or_due, 0);
  CHECK_LE(lock_or_due, kDueMax.ms);
  CHECK_LE(run.attempts, kAttemptsMax);
  return {.last = run.end - 1,
          .key = run.key,
          .lock_or_due = static_cast<uint64_t>(lock_or_due),
          .size = static_cast<uint64_t>(run.size()),
          .attempts = static_cast<uint64_t>(run.attempts),
          .state = std::to_underlying(run.state)};
}

Run RunTable::Unpack(const Packed& packed) {
  Run run{.first = packed.last + 1 - static_cast<int64_t>(packed.size),
          .end = packed.last + 1,
          .state = static_cast<RecordState>(packed.state),
          .attempts = static_cast<int16_t>(packed.attempts),
          .key = packed.key};
  const auto lock_or_due = static_cast<int64_t>(packed.lock_or_due);
  if (run.state == RecordState::kAcquired) {
    run.lock = LockId(lock_or_due);
  } else {
    run.due = WallTime{lock_or_due};
  }
  return run;
}

std::optional<Run> RunTable::FindWhole(Offset from) const {
  const Packed* found = runs_.LowerBound({.last = from});
  return found ? std::optional(Unpack(*found)) : std::nullopt;
}

std::optional<Run> RunTable::Find(Offset from) const {
  return FindWhole(from).transform([from](const Run& run) { return run.Within(from, run.end); });
}

std::optional<Run> RunTable::FindIn(const ChunkedSet<Offset>& index, Offset from) const {
  const Offset* last = index.LowerBound(from);
  if (last == nullptr) return std::nullopt;
  return FindWhole(*last)->Within(from, *last + 1);
}

std::optional<Run> RunTable::FindFirstDue() const {
  return delayed_.empty() ? std::nullopt : FindWhole(delayed_.front().second);
}

std::optional<Run> RunTable::FindLast() const {
  return runs_.empty() ? std::nullopt : std::optional(Unpack(runs_.back()));
}

std::vector<Run> RunTable::RunsOf(PageIndex page) const {
  std::vector<Run> runs;
  runs_.VisitFrom({.last = BeginOf(page)}, [&](const Packed& packed) {
    if (PageOf(packed.last) != page) return false;
    runs.push_back(Unpack(packed));
    return true;
  });
  return runs;
}

void RunTable::Add(const Run& run) {
  CHECK_LT(run.first, run.end);
  CHECK(run.key == kNoKey || run.size() == 1);
  for (PageIndex page = PageOf(run.first); page <= PageOf(run.end - 1); ++page) {
    AddWithinPage(run.Within(BeginOf(page), BeginOf(page + 1)));
  }
}

void RunTable::AddWithinPage(Run run) {
  const PageIndex page = PageOf(run.first);
  const std::optional<Run> next = FindWhole(run.first);
  CHECK(!next || next->first >= run.end);
  if (next && PageOf(next->first) == page && run.IsContinuedBy(*next)) {
    Erase(*next);
    run.end = next->end;
  }
  const auto previous = run.first > BeginOf(page) ? FindWhole(run.first - 1) : std::nullopt;
  if (previous && previous->IsContinuedBy(run)) {
    Erase(*previous);
    run.first = previous->first;
  }
  Insert(run);
}

void RunTable::Remove(const Run& part) {
  CHECK_LT(part.first, part.end);
  const std::optional<Run> whole = FindWhole(part.first);
  CHECK(whole && whole->Within(part.first, part.end) == part);
  Erase(*whole);
  if (whole->first < part.first) Insert(whole->Within(whole->first, part.first));
  if (part.end < whole->end) Insert(whole->Within(part.end, whole->end));
}

void RunTable::Insert(const Run& run) {
  const Offset last = run.end - 1;
  runs_.Insert(Pack(run));
  counts_[std::to_underlying(run.state)] += run.size();
  if (run.state == RecordState::kAvailable) available_.Insert(last);
  if (run.state == RecordState::kDelayed) delayed_.Insert({run.due, last});
  if (run.awaits_dead_letter()) dead_.Insert(last);
}

void RunTable::Erase(const Run& run) {
  const Offset last = run.end - 1;
  runs_.Erase({.last = last});
  counts_[std::to_underlying(run.state)] -= run.size();
  if (run.state == RecordState::kAvailable) available_.Erase(last);
  if (run.state == RecordState::kDelayed) delayed_.Erase({run.due, last});
  if (run.awaits_dead_letter()) dead_.Erase(last);
}

int64_t RunTable::count() const { return std::reduce(counts_.begin(), counts_.end()); }

size_t RunTable::estimated_bytes() const {
  return runs_.estimated_bytes() + available_.estimated_bytes() + dead_.estimated_bytes() +
         delayed_.estimated_bytes();
}

size_t RunTable::allocated_bytes() const {
  return runs_.allocated_bytes() + available_.allocated_bytes() + dead_.allocated_bytes() +
         delayed_.allocated_bytes();
}

}  // namespace weir::share
