// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/shared_end.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/records/batch_builder.h"

namespace weir::mirror {
namespace {

// It returns one batch at a time.
class MemoryLog final : public LogReader {
 public:
  // A batch with a record for each letter. Compaction has removed one that begins with '-'.
  MemoryLog& Add(int32_t epoch, const std::string& values) {
    records::BatchBuilder builder;
    for (const char value : values) builder.Add({1000}, "key", std::string(1, value));
    std::string bytes = builder.Build().ToString();
    records::Stamp(bytes.data(), bounds.end, LeaderEpoch(epoch));
    bounds.high_watermark = bounds.end += std::ssize(values);
    bounds.leader_epoch = LeaderEpoch(epoch);
    batches_.push_back({LeaderEpoch(epoch), bounds.end, values.starts_with('-') ? "" : bytes});
    return *this;
  }

  host::Task<Answer<LogSlice>> Read(Offset offset, size_t /*max_bytes*/) override {
    EXPECT_LT(offset, bounds.high_watermark);
    if (offset < bounds.start) co_return LogSlice{.next = bounds.start, .is_deleted = true};
    const auto batch = std::ranges::upper_bound(batches_, offset, {}, &Batch::end);
    co_return LogSlice{Bytes::FromString(batch->bytes), batch->end};
  }

  host::Task<Answer<std::optional<EpochEnd>>> EndOf(LeaderEpoch epoch) override {
    if (epoch > bounds.leader_epoch) co_return std::nullopt;
    if (epoch == bounds.leader_epoch) co_return EpochEnd{epoch, bounds.end};
    EpochEnd found{epoch, bounds.start};
    for (const Batch& batch : batches_) {
      if (batch.epoch <= epoch && batch.end > bounds.start) found = {batch.epoch, batch.end};
    }
    co_return found;
  }

  LogBounds bounds;

 private:
  struct Batch {
    LeaderEpoch epoch;
    Offset end;
    std::string bytes;
  };
  std::vector<Batch> batches_;
};

class SharedEnd : public testing::Test, private host::Work {
 protected:
  ~SharedEnd() override { planted_bug = ""; }

  void AddToBoth(int32_t epoch, const std::string& values) {
    local_.Add(epoch, values);
    source_.Add(epoch, values);
  }

  int64_t Find(bool is_copy = false) {
    const ComparisonRules rules{.is_local_compacted = true,
                                .is_source_compacted = true,
                                .compares_epochs = source_.bounds.leader_epoch != kNoLeaderEpoch};
    LogComparison logs(local_, source_, *this, rules, 1);
    Answer<Offset> found = Offset(-1);
    host::Spawn<Answer<Offset>>(FindSharedEnd(logs, {local_.bounds, source_.bounds, is_copy}),
                                [&](Answer<Offset> end) { found = std::move(end); });
    for (; !due_.empty(); due_.pop_front()) due_.front()();
    return found.value().value();
  }

  MemoryLog local_;
  MemoryLog source_;

 private:
  void Run(Callback<void()> job, Callback<void()> done) override {
    due_.push_back(std::move(job));
    due_.push_back(std::move(done));
  }

  std::deque<Callback<void()>> due_;
};

TEST_F(SharedEnd, IsWhereTheSourceWasPromoted) {
  AddToBoth(0, "ab");
  AddToBoth(2, "cd");
  local_.Add(2, "ef").Add(3, "g");
  source_.Add(1002, "WXYZ");
  EXPECT_EQ(Find(), 4);
  local_.bounds.leader_epoch = LeaderEpoch(2002);
  EXPECT_EQ(Find(), 4);
}

TEST_F(SharedEnd, IsTheLocalEndIfTheSourceOnlyHasMore) {
  AddToBoth(0, "ab");
  source_.Add(0, "c").Add(1, "d");
  EXPECT_EQ(Find(), 2);
}

TEST_F(SharedEnd, GoesDownEpochsThatOnlyOneSideHas) {
  AddToBoth(1, "ab");
  local_.Add(2, "c").Add(4, "d").Add(1004, "e");
  source_.Add(1, "X").Add(3, "Y").Add(5, "Z");
  EXPECT_EQ(Find(), 2);
}

TEST_F(SharedEnd, DoesNotTrustAnEpochThatBothSidesUsed) {
  AddToBoth(0, "ab");
  local_.Add(1, "cd").Add(1, "ef");
  source_.Add(1, "WX").Add(1, "YZ");
  EXPECT_EQ(Find(), 2);
  if (!kHasPlantedBugs) return;
  planted_bug = "mirror: failback trusts an equal epoch";
  EXPECT_EQ(Find(), 6);
}

TEST_F(SharedEnd, OfAnUnrelatedTopicIsZero) {
  local_.Add(0, "ab").Add(0, "cd").Add(0, "ef");
  source_.Add(0, "WX").Add(0, "Y").Add(0, "Z");
  EXPECT_EQ(Find(), 0);
  local_.bounds.start = Offset(2);
  EXPECT_EQ(Find(), 0);
}

TEST_F(SharedEnd, SplitsNoBatchAndStaysBelowTheSourcesHighWatermark) {
  AddToBoth(0, "ab");
  MemoryLog longer = source_;
  local_.Add(0, "cde");
  source_.Add(0, "X");
  EXPECT_EQ(Find(), 2);
  source_ = longer.Add(0, "cde");
  source_.bounds.high_watermark = Offset(2);
  EXPECT_EQ(Find(), 2);
}

TEST_F(SharedEnd, LooksBehindWhatCompactionHasRemoved) {
  AddToBoth(0, "a");
  local_.Add(1, "b");
  source_.Add(1, "X");
  for (int i = 0; i < 20; ++i) {
    local_.Add(1, i % 2 == 0 ? "-" : "c");
    source_.Add(1, i % 2 == 0 ? "Y" : "-");
  }
  EXPECT_EQ(Find(), 1);
}

TEST_F(SharedEnd, ComparesBatchesIfTheSourceHasNoEpochs) {
  local_.Add(0, "ab").Add(1000, "c");
  source_.Add(-1, "ab").Add(-1, "X");
  EXPECT_EQ(Find(), 2);
}

TEST_F(SharedEnd, KeepsWhatTheSourceHasDeletedOnlyOfAKnownCopy) {
  AddToBoth(0, "ab");
  source_.Add(1, "X").Add(1, "YZ");
  source_.bounds.start = Offset(2);
  EXPECT_EQ(Find(), 2);
  local_.Add(0, "c").Add(0, "d");
  source_.bounds.start = Offset(3);
  EXPECT_EQ(Find(), 0);
  EXPECT_EQ(Find(/*is_copy=*/true), 3);
}

}  // namespace
}  // namespace weir::mirror
