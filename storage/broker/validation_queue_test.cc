// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/validation_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "tests/sim/world.h"

namespace weir::broker {
namespace {

using codec::Compression;

const PartitionId kOne{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(0)};
const PartitionId kTwo{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(1)};

Bytes Compressed(const std::string& value, Compression compression) {
  records::BatchBuilder builder;
  builder.Add({1000}, std::nullopt, value);
  Bytes batch = builder.Build();
  return records::Repacked(*records::ParseBatch(batch.view()),
                           batch.view().substr(records::kHeaderBytes), compression,
                           codec::kUsualLevel);
}

Bytes BatchOf(int number, Compression compression, size_t padding = 0) {
  return Compressed(std::to_string(number) + std::string(padding, ' '), compression);
}

int NumberIn(const Bytes& batch) {
  auto contents = records::Contents::Of(*records::ParseBatch(batch.view()), batch);
  return std::stoi(std::string(*(**contents->Records().Next()).value));
}

// Runs jobs when the test says so.
class ManualWork final : public host::Work {
 public:
  void Run(Callback<void()> job, Callback<void()> done) override {
    jobs_.emplace_back(std::move(job), std::move(done));
  }

  size_t running() const { return jobs_.size(); }
  void Finish(size_t index) {
    auto [job, done] = std::move(jobs_.at(index));
    jobs_.erase(jobs_.begin() + static_cast<ptrdiff_t>(index));
    job();
    done();
  }
  void FinishAll() {
    while (!jobs_.empty()) Finish(jobs_.size() - 1);
  }

 private:
  std::vector<std::pair<Callback<void()>, Callback<void()>>> jobs_;
};

class Validation : public testing::Test {
 protected:
  Validation() { rules_.timestamp_after_max_ms = INT64_MAX; }

  host::Host Host() {
    const host::Host host = process_.host();
    return {host.clock, host.strand, host.disk, host.network, host.random, work_};
  }

  void Submit(const PartitionId& partition, Bytes batch, Instant deadline = Instant::Never()) {
    queue_.Submit(partition, {std::move(batch), log::Origin::kClient, rules_, 2 << 20, deadline},
                  [this, partition](ValidationQueue::Outcome outcome) {
                    codes_.push_back(outcome ? ErrorCode::kNone : outcome.error().code);
                    if (!outcome) return;
                    numbers_[partition].push_back(NumberIn(outcome->batch));
                    unwritten_[partition].push_back(std::move(*outcome));
                  });
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  ManualWork work_;
  log::AdmissionRules rules_;
  std::vector<ErrorCode> codes_;
  std::map<PartitionId, std::vector<int>> numbers_;
  std::map<PartitionId, std::vector<ValidationQueue::Validated>> unwritten_;
  ValidationQueue queue_{Host()};
};

constexpr size_t kForShortJob = 100 << 10;
constexpr size_t kForLongJob = 9 << 20;

TEST_F(Validation, RecompressesBesideTheStrandAndInOrder) {
  rules_.compression = Compression::kZstd;
  std::vector<int> expected;
  for (int i = 0; i < 50; ++i) {
    expected.push_back(i);
    for (const PartitionId& partition : {kOne, kTwo}) {
      Bytes batch = BatchOf(i, codec::kCompressions[i * 7 % 5]);
      ASSERT_TRUE(queue_.Concerns(partition, batch, rules_));
      Submit(partition, batch);
    }
  }
  EXPECT_TRUE(codes_.empty()) << "recompressed on the strand";
  work_.FinishAll();
  for (const PartitionId& partition : {kOne, kTwo}) {
    EXPECT_EQ(numbers_[partition], expected);
    for (const auto& validated : unwritten_[partition]) {
      EXPECT_EQ(records::ParseBatch(validated.batch.view())->compression(), Compression::kZstd);
    }
  }
}

TEST_F(Validation, TakesASmallBatchAtOnce) {
  Submit(kOne, BatchOf(1, Compression::kGzip));
  EXPECT_EQ(numbers_[kOne], std::vector{1});
  EXPECT_EQ(work_.running(), 0u);
}

TEST_F(Validation, LetsNothingOvertakeABatchOfItsPartition) {
  const Bytes plain = BatchOf(3, Compression::kNone);
  EXPECT_FALSE(queue_.Concerns(kOne, plain, rules_));
  Submit(kOne, BatchOf(0, Compression::kZstd, kForLongJob));
  Submit(kOne, BatchOf(1, Compression::kLz4, kForShortJob));
  Submit(kOne, BatchOf(2, Compression::kGzip));
  ASSERT_TRUE(queue_.Concerns(kOne, plain, rules_));
  EXPECT_FALSE(queue_.Concerns(kTwo, plain, rules_));
  Submit(kOne, plain);
  EXPECT_TRUE(codes_.empty());
  work_.FinishAll();
  EXPECT_EQ(numbers_[kOne], (std::vector{0, 1, 2, 3}));
  EXPECT_FALSE(queue_.Concerns(kOne, plain, rules_));
}

// It does not compress, so it is too large for the strand.
Bytes LargeBatchOf(int number, size_t padding = 0) {
  std::mt19937 random(1);
  std::string value = std::to_string(number) + std::string(padding + 1, ' ');
  std::generate_n(std::back_inserter(value), 8 << 10, [&] { return static_cast<char>(random()); });
  return Compressed(value, Compression::kZstd);
}

TEST_F(Validation, ValidatesLaterBatchesInAdvanceAndDeliversThemInOrder) {
  for (int i = 0; i < 5; ++i) Submit(kOne, LargeBatchOf(i));
  ASSERT_EQ(work_.running(), 3u);
  work_.Finish(2);
  work_.Finish(1);
  EXPECT_TRUE(codes_.empty());
  work_.Finish(0);
  EXPECT_EQ(numbers_[kOne], (std::vector{0, 1, 2}));
  EXPECT_EQ(work_.running(), 2u);
  work_.FinishAll();
  EXPECT_EQ(numbers_[kOne], (std::vector{0, 1, 2, 3, 4}));
}

TEST_F(Validation, LeavesAJobForAnotherPartitionWhileOneWorksInAdvance) {
  for (int i = 0; i < 20; ++i) Submit(kOne, LargeBatchOf(i));
  Submit(kTwo, LargeBatchOf(7));
  ASSERT_EQ(work_.running(), 4u);
  work_.Finish(3);
  EXPECT_EQ(numbers_[kTwo], std::vector{7});
  EXPECT_TRUE(numbers_[kOne].empty());
}

TEST_F(Validation, KeepsTheOrderWhenABatchInAdvanceIsInvalidOrNeedsALongJob) {
  std::string spoiled = LargeBatchOf(1).ToString();
  spoiled.back() = static_cast<char>(spoiled.back() ^ 1);
  Submit(kOne, LargeBatchOf(0));
  Submit(kOne, Bytes::FromString(spoiled));
  Submit(kOne, LargeBatchOf(2, kForLongJob));
  Submit(kOne, LargeBatchOf(3));
  work_.FinishAll();
  EXPECT_EQ(codes_, (std::vector{ErrorCode::kNone, ErrorCode::kCorruptMessage, ErrorCode::kNone,
                                 ErrorCode::kNone}));
  EXPECT_EQ(numbers_[kOne], (std::vector{0, 2, 3}));
}

TEST_F(Validation, RunsOneLongJobAtATimeAndShortOnesBesideIt) {
  constexpr size_t kFlooding = 6;
  const Bytes large = BatchOf(0, Compression::kZstd, kForLongJob);
  for (size_t i = 0; i < kFlooding; ++i) {
    Submit({kOne.topic, PartitionIndex(static_cast<int32_t>(10 + i))}, large);
  }
  // Each finds out in a short job that it needs a long one.
  for (size_t i = 0; i < kFlooding; ++i) work_.Finish(0);
  ASSERT_TRUE(codes_.empty());
  ASSERT_EQ(work_.running(), 1u);
  Submit(kOne, BatchOf(7, Compression::kZstd, kForShortJob));
  work_.Finish(1);
  EXPECT_EQ(numbers_[kOne], std::vector{7});
  work_.FinishAll();
  EXPECT_EQ(codes_, std::vector(kFlooding + 1, ErrorCode::kNone));
}

TEST_F(Validation, BoundsWhatAStalledPartitionGrowsByAndServesTheOthers) {
  rules_.compression = Compression::kNone;
  const Bytes batch = BatchOf(0, Compression::kZstd, 1 << 20);
  for (int i = 0; i < 10; ++i) Submit(kOne, batch);
  work_.FinishAll();
  EXPECT_EQ(numbers_[kOne].size(), 2u);
  Submit(kTwo, batch);
  work_.FinishAll();
  EXPECT_EQ(numbers_[kTwo].size(), 1u);
  for (int round = 0; round < 10; ++round) {
    unwritten_.erase(kOne);
    work_.FinishAll();
  }
  EXPECT_EQ(numbers_[kOne].size(), 10u);
}

TEST_F(Validation, HoldsNobodyUpForWhatIsRejectedOrOverdue) {
  std::string spoiled = BatchOf(1, Compression::kGzip).ToString();
  spoiled.back() = static_cast<char>(spoiled.back() ^ 1);
  Submit(kOne, BatchOf(0, Compression::kGzip, kForShortJob));
  Submit(kOne, Bytes::FromString(spoiled));
  Submit(kOne, BatchOf(2, Compression::kGzip), Host().clock.Now());
  Submit(kOne, BatchOf(3, Compression::kGzip));
  work_.FinishAll();
  EXPECT_EQ(codes_, (std::vector{ErrorCode::kNone, ErrorCode::kCorruptMessage,
                                 ErrorCode::kRequestTimedOut, ErrorCode::kNone}));
}

}  // namespace
}  // namespace weir::broker
