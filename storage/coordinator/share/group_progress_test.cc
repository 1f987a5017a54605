// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "storage/coordinator/share/share_fixture.h"

namespace weir::coordinator::share {
namespace {

constexpr Writer kFirst{LeaderEpoch(3), 1};
constexpr Writer kSecond{LeaderEpoch(3), 2};
constexpr Writer kThird{LeaderEpoch(4), 1};

class ShareProgress : public ShareTest {
 protected:
  // More than one batch of tombstones, and more than one response to a load.
  void WriteLargeState() {
    Ask(LoadBy(kFirst));
    std::vector<Page> pages;
    for (int64_t index = 0; index < kManyPages; ++index) {
      pages.push_back({index * 2, std::string(300, 'p')});
    }
    Ask(WriteBy(kFirst, 1, 1'000'000, std::move(pages)));
    log_size_ = log_.size();
  }
  size_t StoredPages() const {
    return At(At(state_.shares, {"key"}).partitions, Orders(0)).pages.size();
  }
  size_t LargestBatchSinceThen() const {
    size_t largest = 0;
    for (size_t i = log_size_; i < log_.size(); ++i) {
      largest = std::max(largest, log_[i].bytes.size());
    }
    return largest;
  }

  static constexpr int64_t kManyPages = 3000;
  size_t log_size_ = 0;
};

TEST_F(ShareProgress, IsLoadedAsItWasWrittenAfterAFailover) {
  EXPECT_EQ(LoadAll(kFirst), Loaded());
  WriteState write = WriteBy(kFirst, 1, 0, {{0, "a"}, {7, "b"}});
  write.progress = {Offset(1), Offset(9), 5, 2, 3, LeaderEpoch(3)};
  Ask(write);
  write.sequence = 2;
  write.pages = {{0, ""}, {8, "c"}};
  Ask(write);
  FailOver();
  EXPECT_EQ(LoadAll(kThird), (Loaded{write.progress, {{7, "b"}, {8, "c"}}}));
}

TEST_F(ShareProgress, NeedsAGroupUnlessTheLoadCreatesOne) {
  EXPECT_EQ(Try(LoadState{Orders(0), kFirst}), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Try(WriteBy(kFirst, 1, 5)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(LoadState{Orders(4), kFirst, true}), "UNKNOWN_TOPIC_ID");
  EXPECT_TRUE(state_ == State());
  EXPECT_EQ(Try(LoadBy(kFirst)), "NONE");
  EXPECT_EQ(StateNow(), "Empty");
}

TEST_F(ShareProgress, HasOneWriterAtATime) {
  Ask(LoadBy(kFirst));
  EXPECT_EQ(Try(WriteBy(kSecond, 1, 5)), "FENCED_STATE_EPOCH");
  Ask(LoadBy(kSecond));
  EXPECT_EQ(Try(WriteBy(kFirst, 1, 5)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(LoadBy(kFirst)), "FENCED_LEADER_EPOCH");
  EXPECT_EQ(Try(LoadState{Orders(0), kFirst, false, 1}), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(WriteState{Orders(0), kFirst}), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(WriteState{Orders(0), kSecond}), "NONE");
}

TEST_F(ShareProgress, IsNotLoadedByALeaderThatTheImageHasReplaced) {
  metadata::Partition partition;
  partition.leader_epoch = kThird.leader_epoch;
  image_.partitions.Set(Orders(0), partition);
  EXPECT_EQ(Try(LoadBy(kFirst)), "FENCED_LEADER_EPOCH");
  EXPECT_EQ(Try(LoadBy(kThird)), "NONE");
}

TEST_F(ShareProgress, ConfirmsAWriterOnlyThroughTheLog) {
  Ask(LoadBy(kFirst));
  const size_t batches = log_.size();
  const State before = state_;
  Ask(WriteState{Orders(0), kFirst});
  EXPECT_EQ(log_.size(), batches + 1);
  EXPECT_TRUE(state_ == before);
}

TEST_F(ShareProgress, RefusesAMalformedOrOversizedWrite) {
  Ask(LoadBy(kFirst));
  const State before = state_;
  EXPECT_EQ(Try(WriteBy(kFirst, 0, 5)), "INVALID_REQUEST");
  EXPECT_EQ(Try(WriteBy(kFirst, 1, -1)), "INVALID_REQUEST");
  EXPECT_EQ(Try(WriteBy(kFirst, 1, 5, {{0, "a"}, {-1, "b"}})), "INVALID_REQUEST");
  EXPECT_EQ(Try(WriteState{Orders(0), kFirst, 1, {}, {{0, "a"}}}), "INVALID_REQUEST");
  EXPECT_EQ(Try(WriteBy(kFirst, 1, 5, {{0, std::string(5 << 20, 'p')}})), "MESSAGE_TOO_LARGE");
  EXPECT_TRUE(state_ == before);
}

TEST_F(ShareProgress, IsLoadedInParts) {
  WriteLargeState();
  const LoadedState part = Ask(LoadBy(kSecond));
  EXPECT_LT(part.pages.size() * 300, size_t{512} << 10);
  EXPECT_EQ(part.next_page, part.pages.back().index + 2);
  EXPECT_EQ(std::ssize(LoadAll(kThird).pages), kManyPages);
}

TEST_F(ShareProgress, IsResetAtOnceAndErasedInSmallBatches) {
  WriteLargeState();
  EXPECT_EQ(Ask(ResetTo(40)), group::Verdicts{ErrorCode::kNone});
  EXPECT_EQ(Try(WriteBy(kFirst, 2, 5)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(LoadBy(kFirst)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Ask(DescribeOffsets{}).at(0).progress, (Progress{Offset(40), Offset(40)}));
  Pass({});
  EXPECT_GT(StoredPages(), 0U);
  FailOver();
  EXPECT_EQ(Try(LoadBy(kSecond)), "COORDINATOR_LOAD_IN_PROGRESS");
  Pass(group::seconds(1));
  EXPECT_EQ(LoadAll(kSecond), (Loaded{Progress{Offset(40), Offset(40)}}));
  EXPECT_LT(LargestBatchSinceThen(), size_t{100} << 10);
}

TEST_F(ShareProgress, OfADeletedGroupIsNeverSeenByItsSuccessor) {
  WriteLargeState();
  Ask(group::Delete{});
  Pass({});
  FailOver();
  EXPECT_TRUE(Ask(group::List{}).empty());
  EXPECT_EQ(Try(DescribeOffsets{}), "GROUP_ID_NOT_FOUND");
  EXPECT_EQ(Try(WriteBy(kFirst, 2, 5)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(Try(Joining("a")), "COORDINATOR_LOAD_IN_PROGRESS");
  Pass(group::seconds(1));
  EXPECT_TRUE(state_ == State());
  EXPECT_LT(LargestBatchSinceThen(), size_t{100} << 10);
  Ask(Joining("a"));
  EXPECT_EQ(Try(WriteBy(kFirst, 2, 5)), "FENCED_STATE_EPOCH");
  EXPECT_EQ(LoadAll(kSecond), Loaded());
}

TEST_F(ShareProgress, IsErasedWhileAGroupOfAnotherTypeHasTakenTheId) {
  WriteLargeState();
  Ask(group::Delete{});
  Ask(CommitOf({}, 7));
  Pass(group::seconds(1));
  EXPECT_TRUE(state_.shares.empty());
  EXPECT_EQ(Stored(), 7);
}

TEST_F(ShareProgress, OfADeletedTopicIsHiddenAndThenSwept) {
  WriteLargeState();
  const WriteState late = WriteBy(kFirst, 2, 5);
  for (int32_t i = 0; i < 4; ++i) image_.partitions.Erase(Orders(i));
  AddTopic("orders", 1);
  EXPECT_TRUE(Ask(DescribeOffsets{}).empty());
  EXPECT_EQ(Try(late), "UNKNOWN_TOPIC_ID");
  Pass(config_.offsets_checked_every + group::seconds(1));
  EXPECT_TRUE(At(state_.shares, {"key"}).partitions.empty());
  // The group has read a topic of this name, so it reads the new one from its start.
  EXPECT_EQ(LoadAll(kFirst), Loaded{Progress{}});
}

TEST_F(ShareProgress, DoesNotExpire) {
  config_.offsets_retention_ms = 1;
  Ask(LoadBy(kFirst));
  Ask(WriteBy(kFirst, 1, 5, {{0, "a"}}));
  Pass(std::chrono::days(1));
  EXPECT_EQ(LoadAll(kSecond), (Loaded{ProgressTo(5), {{0, "a"}}}));
}

TEST_F(ShareProgress, IsChangedByAnOperatorOnlyWhileTheGroupIsEmpty) {
  const DeleteOffsets erase{{"orders", "none", "orders"}};
  EXPECT_EQ(Try(erase), "GROUP_ID_NOT_FOUND");
  Ask(Joining("a"));
  EXPECT_EQ(Ask(DescribeOffsets{}).size(), 4U);
  Ask(LoadBy(kFirst));
  Ask(WriteBy(kFirst, 1, 5, {{0, "a"}}));
  EXPECT_EQ(Try(ResetTo(1)), "NON_EMPTY_GROUP");
  EXPECT_EQ(Try(erase), "NON_EMPTY_GROUP");
  EXPECT_EQ(Try(group::Delete{}), "NON_EMPTY_GROUP");
  Ask(Leaving("a"));
  using enum ErrorCode;
  EXPECT_EQ(Ask(AlterOffsets{{{{"orders", 4}, Offset(1)}}}), std::vector{kUnknownTopicOrPartition});
  EXPECT_EQ(Ask(erase), (std::vector{kNone, kUnknownTopicOrPartition, kNone}));
  EXPECT_EQ(Ask(erase).at(0), kUnknownTopicOrPartition);
  EXPECT_TRUE(Ask(DescribeOffsets{}).empty());
  EXPECT_EQ(Try(WriteBy(kFirst, 2, 6)), "FENCED_STATE_EPOCH");
  Pass({});
  EXPECT_EQ(LoadAll(kSecond), Loaded());
}

TEST_F(ShareProgress, HasTheSameSizeLimitInADryRunOfAResetAndStoresNothing) {
  AlterOffsets alter = ResetTo(3);
  Ask(alter);
  const size_t batch_count = log_.size();
  alter = ResetTo(5);
  alter.validate_only = true;
  EXPECT_EQ(Try(alter), "NONE");
  EXPECT_EQ(log_.size(), batch_count);
  alter.offsets.resize(40'000);
  EXPECT_EQ(Try(alter), "INVALID_REQUEST");
}

TEST_F(ShareProgress, FoldsToTheSameStateInAnyOrder) {
  ASSERT_EQ(FaultAmongDelayedRequests(1), "");
  Ask(Joining("a"));
  std::map<std::string, std::optional<std::string>> last;
  for (const auto& [header, batch] : log_) {
    ForEachRecord(header, batch, [&](std::string_view key, auto value) {
      last[std::string(key)] = std::optional<std::string>(value);
    });
  }
  std::vector<std::pair<std::string, std::optional<std::string>>> all(last.begin(), last.end());
  std::mt19937 random(1);
  for (int i = 0; i < 20; ++i) {
    std::ranges::shuffle(all, random);
    share::State folded;
    for (const auto& [key, value] : all) ApplyRecord(folded, key, value);
    EXPECT_TRUE(folded == state_.shares);
  }
}

class DelayedShareRequests : public ShareTest, public testing::WithParamInterface<uint32_t> {};

TEST_P(DelayedShareRequests, ChangeNothing) {
  EXPECT_EQ(FaultAmongDelayedRequests(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, DelayedShareRequests, testing::Range(1U, 20U));

TEST(ShareLag, LeavesOutWhatIsFinishedOrDeleted) {
  const Progress progress{Offset(10), Offset(50), 7};
  EXPECT_EQ(progress.Lag(Offset(0), Offset(60)), 17);
  EXPECT_EQ(progress.Lag(Offset(47), Offset(60)), 13);
  EXPECT_EQ(progress.Lag(Offset(55), Offset(60)), 5);
  EXPECT_EQ((Progress{Offset(90), Offset(90)}).Lag(Offset(0), Offset(60)), 0);
}

}  // namespace
}  // namespace weir::coordinator::share
