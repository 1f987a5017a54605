// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/acquisition.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::share {
namespace {

// Available records of one batch.
struct Candidate {
  Run run;
  size_t batch = 0;
};

std::optional<Candidate> NextCandidate(const LogSlice& slice, const RunTable& runs, Offset from) {
  while (const std::optional<Run> run = runs.FindAvailable(from)) {
    const auto span = std::ranges::upper_bound(slice.spans, run->first, {}, &LogSlice::Span::end);
    if (span == slice.spans.end()) break;
    if (span->first < run->end) return Candidate{run->Within(span->first, span->end), span->batch};
    from = span->first;
  }
  return std::nullopt;
}

class Chooser {
 public:
  Chooser(const LogSlice& slice, const AcquisitionRules& rules) : slice_(slice), rules_(rules) {}

  // Takes as much of it as the rules allow. False if no later one may be taken.
  bool Take(const Candidate& next) {
    if (rules_.must_fit && IsAtLastDelivery(next.run)) return true;
    const bool opens_batch = chosen_.batches.empty() || chosen_.batches.back() != next.batch;
    if (opens_batch && !MayOpen(next.batch)) return false;
    const int64_t size = std::min(next.run.size(), AllowanceFor(next));
    if (size <= 0) return false;
    if (opens_batch) {
      chosen_.batches.push_back(next.batch);
      bytes_ += slice_.batches[next.batch].bytes;
      batch_records_ += slice_.batches[next.batch].records;
    }
    AddRange(next.run.Within(next.run.first, next.run.first + size), opens_batch);
    records_ += size;
    chosen_.has_other_records = records_ < batch_records_;
    chosen_.is_alone = IsAtLastDelivery(next.run);
    return size == next.run.size();
  }

  Acquisition Finish() { return std::move(chosen_); }

 private:
  bool MayOpen(size_t batch) const {
    if (records_ == 0 && !rules_.must_fit) return true;
    return !throttled_max_ && records_ < rules_.limits.records_max &&
           bytes_ + slice_.batches[batch].bytes <= rules_.limits.bytes_max;
  }

  // Kafka isolates a record only from its third delivery on, which a limit of 2 never reaches.
  bool IsAtLastDelivery(const Run& run) const {
    const int attempts_min = PLANTED_BUG("share: a last delivery has company") ? 2 : 1;
    return run.attempts >= attempts_min && run.attempts + 1 >= rules_.delivery_limit;
  }

  // As in Kafka, records that have used half of their deliveries come in ever smaller portions, and
  // alone at the last one. So a record that crashes its consumer takes no others with it.
  int64_t AllowanceFor(const Candidate& next) {
    const int attempts = next.run.attempts;
    const int threshold = std::max(2, (rules_.delivery_limit + 1) / 2);
    if (IsAtLastDelivery(next.run)) {
      throttled_max_ = 1;
    } else if (attempts >= threshold && !throttled_max_) {
      if (records_ > 0) return 0;
      throttled_max_ =
          std::max(1, slice_.batches[next.batch].records >> (attempts - threshold + 1));
    }
    int64_t most = throttled_max_.value_or(std::numeric_limits<int64_t>::max());
    if (rules_.limits.is_strict) most = std::min<int64_t>(most, rules_.limits.records_max);
    return most - records_;
  }

  void AddRange(const Run& run, bool opens_batch) {
    const AcquiredRange next{run.first, run.end - 1, static_cast<int16_t>(run.attempts + 1)};
    if (chosen_.ranges.empty()) return chosen_.ranges.push_back(next);
    AcquiredRange& open = chosen_.ranges.back();
    const int32_t batch_size = rules_.limits.batch_size;
    const bool is_full = opens_batch && batch_size > 0 && open.last - open.first + 1 >= batch_size;
    if (is_full || open.last + 1 != next.first || open.delivery_count != next.delivery_count) {
      return chosen_.ranges.push_back(next);
    }
    open.last = next.last;
  }

  const LogSlice& slice_;
  const AcquisitionRules& rules_;
  Acquisition chosen_;
  int64_t records_ = 0;
  // Of the chosen batches.
  int64_t batch_records_ = 0;
  size_t bytes_ = 0;
  std::optional<int64_t> throttled_max_;
};

}  // namespace

std::optional<Offset> FirstAvailableIn(const LogSlice& slice, const RunTable& runs) {
  return NextCandidate(slice, runs, slice.from).transform([](const Candidate& candidate) {
    return candidate.run.first;
  });
}

Acquisition ChooseRecords(const LogSlice& slice, const RunTable& runs,
                          const AcquisitionRules& rules) {
  Chooser chooser(slice, rules);
  auto next = NextCandidate(slice, runs, slice.from);
  while (next && chooser.Take(*next)) next = NextCandidate(slice, runs, next->run.end);
  return chooser.Finish();
}

}  // namespace weir::share
