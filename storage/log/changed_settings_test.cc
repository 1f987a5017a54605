// SPDX-License-Identifier: Apache-2.0
// A topic's settings change over records that were written under their old values.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr int kBatches = 30;

LogOptions OldOptions(bool compacted) {
  LogOptions options;
  options.roll.bytes = 1500;
  options.index_interval_bytes = 300;
  options.compacted = compacted;
  return options;
}

class Replica : public LogFixture {
 public:
  explicit Replica(const LogOptions& initial, Flush flush = Flush::kFiles)
      : LogFixture(initial, 1, flush) {
    Open();
  }

  // Without keys, and with timestamps long before the clock's.
  void Fill() {
    for (int i = 0; i < kBatches; ++i) {
      ASSERT_TRUE(Append(BatchOf(std::to_string(i) + std::string(100, '.'))));
      world.RunAll();
    }
  }
  // Leaves every other batch of each closed segment, and its last.
  void Compact() {
    for (const ClosedSegment& segment : log->ClosedSegments()) {
      std::string kept;
      for (int64_t at = segment.base.value(); at < segment.end.value(); ++at) {
        if (at % 2 == 1 || Offset(at + 1) == segment.end) kept += Read(at, at + 1)->view();
      }
      Put(log->CleanedPath(segment.base), kept);
      ASSERT_TRUE(Replace({segment.base}));
    }
  }
  void Reopen(const LogOptions& changed) {
    Close();
    options = changed;
    Open();
  }
  void CopyFrom(Replica& leader) {
    while (log->end() < leader.log->end()) {
      const auto read = leader.Read(log->end().value(), leader.log->end().value());
      ASSERT_TRUE(read) << read.error();
      const auto appended = log->AppendAsFollower(*read, LeaderEpoch(1));
      ASSERT_TRUE(appended) << appended.error();
      world.RunAll();
    }
  }
  void CorruptFirstSegment(size_t from, size_t to) {
    std::string& file = *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0)));
    file.replace(from, to - from, to - from, 'x');
    Scrub();
    ASSERT_FALSE(log->damages().empty());
  }
};

const std::map<std::string, std::function<void(LogOptions&)>> kChanges = {
    {"cleanup.policy", [](auto& o) { o.admission.needs_keys = o.compacted = !o.compacted; }},
    {"max.message.bytes", [](auto& o) { o.max_batch_bytes = 70; }},
    {"compression.type", [](auto& o) { o.admission.compression = codec::Compression::kZstd; }},
    {"message.timestamp.type", [](auto& o) { o.admission.stamps_append_time = true; }},
    {"message.timestamp.before.max.ms", [](auto& o) { o.admission.timestamp_before_max_ms = 0; }},
    {"segment.bytes lowered", [](auto& o) { o.roll.bytes = 70; }},
    {"segment.bytes raised", [](auto& o) { o.roll.bytes = 1 << 30; }},
    {"segment.index.bytes", [](auto& o) { o.roll.index_bytes = 4; }},
    {"index.interval.bytes lowered", [](auto& o) { o.index_interval_bytes = 0; }},
    {"index.interval.bytes raised", [](auto& o) { o.index_interval_bytes = 1 << 20; }},
    {"durability", [](auto& o) { o.flush = false; }},
};

void ExpectToSurvive(const LogOptions& before, const LogOptions& after, Flush flush) {
  Replica leader(before, flush);
  leader.Fill();
  if (before.compacted) leader.Compact();
  const auto records = leader.Records();
  leader.world.Pass(std::chrono::hours(1));
  leader.Reopen(after);
  EXPECT_EQ(leader.Records(), records);

  Replica follower(after, flush);
  follower.world.Pass(std::chrono::hours(1));
  follower.CopyFrom(leader);
  for (Replica* replica : {&follower, &leader}) {
    replica->Crash();
    // Indexes are rebuilt under the new settings.
    replica->world.Remove(std::string(kFolder) + "/" + IndexName(Offset(0)), [](auto) {});
    replica->Open();
    if (!after.flush) replica->CopyFrom(leader);
    EXPECT_EQ(replica->Records(), records);
    EXPECT_TRUE(replica->log->damages().empty());
  }
  ASSERT_TRUE(follower.Truncate(4));
  follower.CopyFrom(leader);
  EXPECT_EQ(follower.Records(), records);
}

TEST(ChangedSettings, OldRecordsAreReadReplicatedRecoveredAndTruncated) {
  for (const auto& [setting, change] : kChanges) {
    for (const bool compacted : {false, true}) {
      for (const Flush flush : {Flush::kFiles, Flush::kJournal}) {
        SCOPED_TRACE(setting + (compacted ? ", compacted" : ""));
        LogOptions after = OldOptions(compacted);
        change(after);
        ExpectToSurvive(OldOptions(compacted), after, flush);
      }
    }
  }
}

TEST(ChangedSettings, GapsAboveTheRecoveryPointSurviveACrashWhateverThePolicy) {
  Replica leader(OldOptions(true));
  leader.Fill();
  leader.Compact();
  for (const bool was_compacted : {false, true}) {
    LogOptions options = OldOptions(was_compacted);
    options.roll.bytes = 1 << 20;
    Replica follower(options);
    // A log without a checkpoint is scanned as one of Kafka's, in which gaps are allowed.
    ASSERT_TRUE(follower.log->AppendAsFollower(*leader.Read(0, 2), LeaderEpoch(1)));
    follower.Reopen(options);
    follower.CopyFrom(leader);
    follower.Crash();
    follower.options.compacted = false;
    follower.Open();
    EXPECT_EQ(follower.Records(), leader.Records());
  }
}

TEST(ChangedSettings, ReplicasThatWereCompactedDifferentlyRepairEachOther) {
  for (const size_t piece_bytes : {size_t{1}, size_t{1} << 20}) {
    for (const bool is_compacted_here : {false, true}) {
      SCOPED_TRACE(is_compacted_here);
      Replica full(OldOptions(false));
      Replica compacted(OldOptions(true));
      full.Fill();
      compacted.Fill();
      compacted.Compact();
      compacted.Reopen(OldOptions(false));
      const auto survivors = compacted.Records();
      Replica& corrupt = is_compacted_here ? compacted : full;
      corrupt.CorruptFirstSegment(250, 450);
      const auto repaired = corrupt.RepairFrom(is_compacted_here ? full : compacted, piece_bytes);
      ASSERT_TRUE(repaired) << repaired.error();
      EXPECT_TRUE(corrupt.log->damages().empty());
      EXPECT_TRUE(std::ranges::includes(corrupt.Records(), survivors));
    }
  }
}

}  // namespace
}  // namespace weir::log
