// SPDX-License-Identifier: Apache-2.0
// Seeded histories of transactions in a real log that is compacted, truncated, copied and crashed
// at any step. The log must always tell aborted records from committed ones, and end up with no
// trace of the aborted.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/records/marker.h"
#include "storage/compaction/driver/clean_run.h"
#include "storage/compaction/driver/log_view.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::compaction {
namespace {

using Entries = std::vector<log::AbortedTransaction>;

constexpr int kProducers = 3;

log::LogOptions SmallSegments() {
  log::LogOptions options;
  options.roll.bytes = 600;
  options.recovery_bytes = 250;
  options.compacted = true;
  return options;
}

std::vector<records::BatchRun::Batch> BatchesOf(log::LogFixture& replica) {
  std::vector<records::BatchRun::Batch> batches;
  for (Offset next = replica.log->start(); next < replica.log->end();) {
    records::BatchRun run(replica.Read(next.value(), replica.log->end().value()).value());
    const Offset before = next;
    while (auto batch = *run.Next()) {
      next = batch->header.end_offset();
      batches.push_back(std::move(*batch));
    }
    if (next == before) break;
  }
  return batches;
}

Entries AbortedIn(log::LogFixture& replica, Offset from, Offset to) {
  return replica
      .Wait<Result<Entries>>(
          [&](auto done) { replica.log->FindAborted(from, to, std::move(done)); })
      .value();
}

class History : public log::LogFixture {
 public:
  explicit History(uint64_t seed) : LogFixture(SmallSegments(), seed), random_(seed) { Open(); }

  void Step() {
    world.Pass(std::chrono::milliseconds(Draw(40)));
    const size_t what = Draw(30);
    if (what < 20) {
      Write(static_cast<int64_t>(Draw(kProducers)));
    } else if (what < 24) {
      Compact();
    } else if (what < 26) {
      TruncateTail();
    } else if (what < 28) {
      Restart();
    } else {
      log->Upkeep(log->end(), world.wall_now);
    }
    RunOrCrash();
  }

  // Ends all transactions, and compacts until their markers have expired.
  void Settle() {
    for (int64_t producer = 0; producer < kProducers; ++producer) Add({producer, Kind::kCommit});
    for (int round = 0; round < 4; ++round) {
      for (int i = 0; i < 10; ++i) Add({-1, Kind::kRecord});
      world.Pass(std::chrono::seconds(1));
      world.RunAll();
      Compact();
      world.RunAll();
      Upkeep(log->end().value());
    }
  }

  void ExpectRight(log::LogFixture& replica) {
    const Outcome outcome = Replay();
    EXPECT_EQ(replica.log->transactions().StableEnd(replica.log->end()), outcome.stable_end);
    for (const auto& [header, bytes] : BatchesOf(replica)) {
      if (header.is_control() || header.count == 0) continue;
      const Entries found = AbortedIn(replica, header.base_offset, header.end_offset());
      const bool is_aborted =
          std::ranges::count(found, header.producer_id, &log::AbortedTransaction::producer) > 0;
      EXPECT_EQ(is_aborted, outcome.aborted.contains(header.base_offset)) << header.base_offset;
    }
  }

  void ExpectRightInACopy() {
    log::LogFixture copy(SmallSegments());
    copy.Open();
    for (const auto& batch : BatchesOf(*this)) {
      ASSERT_TRUE(copy.log->AppendAsFollower(batch.bytes, LeaderEpoch(1)));
    }
    copy.world.RunAll();
    ExpectRight(copy);
  }

 private:
  enum class Kind { kRecord, kCommit, kAbort };
  // One for each offset.
  struct Written {
    int64_t producer;
    Kind kind;
  };
  struct Outcome {
    std::set<Offset> aborted;
    Offset stable_end;
  };

  size_t Draw(size_t bound) { return random_() % bound; }

  Outcome Replay() const {
    Outcome outcome{{}, Offset(std::ssize(written_))};
    std::map<int64_t, std::vector<Offset>> open;
    Offset at;
    for (const auto& [producer, kind] : written_) {
      if (kind == Kind::kRecord && producer >= 0) open[producer].push_back(at);
      if (kind == Kind::kAbort)
        outcome.aborted.insert(open[producer].begin(), open[producer].end());
      if (kind != Kind::kRecord) open.erase(producer);
      at = at + 1;
    }
    for (const auto& [producer, offsets] : open) {
      outcome.stable_end = std::min(outcome.stable_end, offsets.front());
    }
    return outcome;
  }

  void Write(int64_t producer) {
    const size_t what = Draw(6);
    Add({producer, what < 3 ? Kind::kRecord : what < 5 ? Kind::kAbort : Kind::kCommit});
  }

  void Add(Written next) {
    const records::ProducerLife producer{ProducerId(next.producer), ProducerEpoch(0)};
    records::BatchBuilder record;
    if (next.producer >= 0) {
      record.SetAttributes(records::kTransactionalBit);
      record.SetProducer(producer.id, producer.epoch, 0);
    }
    record.Add(world.wall_now, std::to_string(Draw(5)), "value");
    const Bytes batch = next.kind == Kind::kRecord
                            ? record.Build()
                            : records::BatchOf({producer, next.kind == Kind::kCommit}, {0});
    // Sequences are not checked for a coordinator.
    ASSERT_TRUE(
        log->AppendAsLeader(batch, LeaderEpoch(1), log::Origin::kCoordinator, world.wall_now));
    written_.push_back(next);
  }

  void Compact() {
    high_watermark_ = log->end();
    view_ = std::make_unique<LogView>(
        log.get(), [this] { return high_watermark_; }, [this] { return world.wall_now; });
    const CompactionConfig config{.delete_retention_ms = 100, .segment_bytes = 1 << 20};
    const LogExtent extent{log->start(), log->end(), view_->stable_end(), {}, view_->Closed()};
    host::Spawn(CleanLog(world.host(), view_.get(), FindCleanable(extent, config, world.wall_now),
                         config, {}, std::make_shared<Throttle>(0), std::make_shared<RunStop>()),
                Callback<void(Result<RunReport>)>([](const Result<RunReport>& report) {
                  EXPECT_TRUE(report) << report.error();
                }));
  }

  void TruncateTail() {
    const Offset end = std::max(high_watermark_, log->end() - static_cast<int64_t>(Draw(12)));
    log->Truncate(end, [](const Result<void>& cut) { EXPECT_TRUE(cut) << cut.error(); });
  }

  // An operator may remove any file that is derived from the records.
  void Restart() {
    Close();
    for (const std::string& path : world.Paths()) {
      const bool is_derived = path.ends_with(".txnindex") || path.ends_with(".snapshot");
      if (is_derived && Draw(4) == 0) world.Remove(path, [](const Result<void>&) {});
    }
    Open();
  }

  void RunOrCrash() {
    size_t steps = Draw(4) == 0 ? Draw(120) : SIZE_MAX;
    const bool crashes = steps != SIZE_MAX;
    while (steps > 0 && world.RunOne()) --steps;
    if (crashes) {
      Crash();
      Open();
    }
    ASSERT_TRUE(events.failed.empty()) << events.failed.front();
    written_.resize(static_cast<size_t>(log->end().value()));
  }

  std::mt19937_64 random_;
  std::vector<Written> written_;
  Offset high_watermark_;
  std::unique_ptr<LogView> view_;
};

TEST(CompactedTransactions, AbortedRecordsStayKnownUntilTheyAndTheirMarkersAreGone) {
  for (uint64_t seed = 1; seed <= 30 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    History history(seed);
    for (int step = 0; step < 150 && !HasFailure(); ++step) {
      SCOPED_TRACE(step);
      history.Step();
      history.ExpectRight(history);
    }
    history.ExpectRightInACopy();
    history.Settle();
    history.ExpectRight(history);
    EXPECT_EQ(AbortedIn(history, Offset(0), history.log->end()).size(), 0u);
    for (const auto& [header, bytes] : BatchesOf(history)) {
      const auto marker = records::MarkerIn(header, bytes.view().substr(records::kHeaderBytes));
      // The first batch of a leader epoch stays.
      EXPECT_TRUE(!marker || marker->commits || header.base_offset == Offset(0))
          << header.base_offset;
    }
  }
}

}  // namespace
}  // namespace weir::compaction
