// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/batching/write_batcher.h"

#include <utility>

namespace weir::host {
namespace {

// A journal begins its write in the turn after an append.
constexpr int kTurnsForJournal = 2;

struct Completion {
  Callback<void(Result<void>)> done;
  Result<void> result;
};

}  // namespace

void WriteBatcher::AddJournaled(Write write) {
  waiting_.push_back(std::move(write));
  FlushAfter(kTurnsForJournal);
}

void WriteBatcher::AddSynced(Write write) {
  waiting_.push_back(std::move(write));
  Flush();
}

void WriteBatcher::Flush() {
  if (waiting_.empty()) return;
  ++batches_under_way_;
  threads_.Submit(
      [batch = std::exchange(waiting_, {})]() mutable {
        std::vector<Completion> completions;
        completions.reserve(batch.size());
        for (Write& write : batch) completions.push_back({std::move(write.done), write.run()});
        return completions;
      },
      [finished = lifetime_.Bind([this] {
        --batches_under_way_;
        FlushAfter(kTurnsForJournal);
      })](std::vector<Completion> completions) mutable {
        // In this order, a log's next write is waiting when the journal begins its own.
        for (Completion& each : completions)
          std::exchange(each.done, nullptr)(std::move(each.result));
        finished();
      });
}

void WriteBatcher::FlushAfter(int turns) {
  if (batches_under_way_ > 0 || waiting_.empty() || is_flush_posted_) return;
  if (turns == 0) return Flush();
  is_flush_posted_ = true;
  strand_.Post(lifetime_.Bind([this, turns] {
    is_flush_posted_ = false;
    FlushAfter(turns - 1);
  }));
}

}  // namespace weir::host
