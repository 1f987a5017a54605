// SPDX-License-Identifier: Apache-2.0
// Compares SharePartition with a model that keeps every record by itself, across crashes between
// writes. The log is sparse, so that a change often needs several writes.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "storage/features/queues/share/core/progress_fixture.h"
#include "storage/features/queues/share/core/share_partition.h"

namespace weir::share {
namespace {

struct ModelRecord {
  // In the log.
  size_t batch = 0;
  WallTime header_due = kNoDue;
  KeyHash key = kNoKey;
  bool is_compacted = false;

  bool is_finished = false;
  bool is_dead = false;
  int attempts = 0;
  WallTime due = kNoDue;
  std::string holder;
  Instant expiry;
  // Of its last change.
  Version version;
  bool is_end_stored = false;
};

class SharePartitionModelTest : public testing::TestWithParam<int> {
 protected:
  SharePartitionModelTest() {
    config_.delivery_limit = static_cast<int16_t>(2 + Below(6));
    config_.orders_by_key = Below(2) == 0;
    config_.backoff = {std::chrono::seconds(Below(2)), 2, std::chrono::seconds(5)};
    config_.dead_letter_topic = Below(2) == 0 ? "dlq.jobs" : "";
    state_.Configure(config_);
    for (size_t batch = 0; batch < 300; ++batch) {
      if (Below(3) > 0) end_ += Below(2 * kPageOffsets);
      for (int left = 1 + Below(4); left > 0; --left, ++end_) {
        const int key = config_.orders_by_key ? Below(40) : 0;
        const WallTime due = Below(5) == 0 ? WallTime{now_.wall.ms + Below(200'000)} : kNoDue;
        records_[end_] = {batch, due, key < 10 ? kNoKey : KeyHash(key)};
        records_[end_].due = due;
      }
    }
  }

  int Below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
  std::string AnyMember() { return std::string(1, static_cast<char>('a' + Below(3))); }
  ModelRecord& AnyRecord() { return std::next(records_.begin(), Below(records_.size()))->second; }

  void Step() {
    const int choice = Below(100);
    if (choice < 35) return Fetch(AnyMember());
    if (choice < 70) return Acknowledge(AnyMember(), std::nullopt);
    if (choice < 78) return Pass(Below(12'000));
    if (choice < 90) return Write();
    if (choice < 94) return WriteDeadLetters();
    if (choice < 96) return Crash();
    if (choice < 97) return MoveLogStart();
    if (ModelRecord& record = AnyRecord(); record.key == kNoKey) record.is_compacted = true;
  }

  void Pass(int ms) {
    now_ = {now_.monotonic + std::chrono::milliseconds(ms), {now_.wall.ms + ms}};
    TickUntilIdle(state_, now_);
    for (auto& [offset, record] : records_) {
      if (!record.holder.empty() && record.expiry <= now_.monotonic) EndAttempt(record, false);
      if (offset < log_start_ && !record.is_finished && record.holder.empty() && !record.is_dead) {
        Finish(record);
      }
    }
  }

  void Finish(ModelRecord& record) {
    record.is_finished = true;
    record.is_dead = false;
    record.holder.clear();
    record.version = state_.version();
  }

  void EndAttempt(ModelRecord& record, bool is_rejected) {
    record.holder.clear();
    record.version = state_.version();
    if (++record.attempts >= config_.delivery_limit || is_rejected) {
      record.is_dead = true;
      if (config_.dead_letter_topic.empty()) Finish(record);
    } else if (config_.backoff.first > Duration::zero()) {
      record.due = {now_.wall.ms + std::min(1000 << (record.attempts - 1), 5000) + 1};
    }
  }

  LogSlice Read(Offset from) {
    LogSlice slice{from, end_, std::vector<LogSlice::Batch>(300, {100, 4})};
    const size_t spans_max = 1 + Below(Below(4) == 0 ? 600 : 30);
    for (auto at = records_.lower_bound(from); at != records_.end(); ++at) {
      const auto& [offset, record] = *at;
      if (slice.spans.size() == spans_max) {
        slice.end = offset;
        break;
      }
      if (record.is_compacted) continue;
      slice.spans.push_back({offset, offset + 1, record.batch, record.header_due, record.key});
    }
    return slice;
  }

  std::vector<Offset> AvailableIn(const LogSlice& slice) const {
    std::vector<Offset> available;
    std::set<KeyHash> busy;
    for (const auto& [offset, record] : records_) {
      if (record.is_end_stored) continue;
      const bool is_first = record.key == kNoKey || busy.insert(record.key).second;
      if (is_first && offset >= slice.from && offset < slice.end && !record.is_finished &&
          !record.is_dead && !record.is_compacted && record.holder.empty() &&
          record.due <= now_.wall) {
        available.push_back(offset);
      }
    }
    return available;
  }

  void Fetch(const std::string& member) {
    Pass(0);
    const std::optional<Offset> from = state_.NextRead({}, end_);
    const LogSlice slice = Read(from.value_or(log_start_));
    if (from) state_.Offer(slice, now_.wall);
    const int32_t wanted = 1 + Below(40);
    std::vector<Offset> got;
    const Acquisition acquired =
        state_.Acquire(member, {wanted, 0, 1 << 20, true}, false, slice, now_.monotonic);
    const std::vector<Offset> available = AvailableIn(slice);
    for (const AcquiredRange& range : acquired.ranges) {
      for (Offset offset = range.first; offset <= range.last; ++offset) {
        ASSERT_TRUE(std::ranges::binary_search(available, offset)) << offset;
        ModelRecord& record = records_.at(offset);
        ASSERT_EQ(range.delivery_count, record.attempts + 1) << offset;
        record.holder = member;
        record.expiry = now_.monotonic + config_.lock_duration;
        got.push_back(offset);
      }
    }
    // Between the writes of one change, a key may stay blocked although its record's end is stored.
    if (is_between_writes_) return;
    const size_t full = std::min<size_t>(wanted, available.size());
    const bool may_throttle =
        std::any_of(available.begin(), available.begin() + full, [this](Offset at) {
          return records_[at].attempts >= std::min(2, config_.delivery_limit - 1);
        });
    ASSERT_GE(got.size(), may_throttle ? 1 : full);
    ASSERT_LE(got.size(), full);
    ASSERT_TRUE(std::equal(got.begin(), got.end(), available.begin()));
  }

  void Acknowledge(const std::string& member, std::optional<AckType> type) {
    std::vector<AckRange> ranges;
    for (const auto& [offset, record] : records_) {
      if (record.holder != member || (!type && Below(4) == 0)) continue;
      if (ranges.empty() || ranges.back().last + 1 != offset) ranges.push_back({offset, offset});
      ranges.back().last = offset;
      ranges.back().types.push_back(type.value_or(static_cast<AckType>(Below(5))));
    }
    ASSERT_TRUE(state_.Acknowledge(member, ranges, now_));
    for (const AckRange& range : ranges) {
      for (Offset offset = range.first; offset <= range.last; ++offset) {
        const AckType each = range.types[offset - range.first];
        ModelRecord& record = records_.at(offset);
        if (each <= AckType::kAccept) {
          Finish(record);
        } else if (each == AckType::kRenew) {
          record.expiry = now_.monotonic + config_.lock_duration;
        } else {
          EndAttempt(record, each == AckType::kReject);
        }
      }
    }
    const auto held = [](const auto& each) { return !each.second.holder.empty(); };
    ASSERT_EQ(state_.in_flight(), std::ranges::count_if(records_, held));
  }

  void WriteDeadLetters() {
    const auto dead = [](const auto& each) { return each.second.is_dead; };
    ASSERT_EQ(state_.awaiting_dead_letter(), std::ranges::count_if(records_, dead));
    for (const auto& run : state_.DeadLetters(1 + Below(50))) {
      state_.Archive(run);
      for (Offset offset = run.first; offset < run.end; ++offset) {
        ASSERT_TRUE(records_.at(offset).is_dead);
        ASSERT_EQ(records_.at(offset).attempts, run.attempts);
        Finish(records_.at(offset));
      }
    }
  }

  void MoveLogStart() {
    log_start_ = std::min(end_, log_start_ + Below(5 * kPageOffsets));
    state_.SetLogStart(log_start_);
    Pass(0);
  }

  // The store never runs ahead of the model, and has every change up to the write's version.
  void Write() {
    Pass(0);
    const StateWrite write = state_.TakeWrite();
    stored_.Apply(write);
    state_.Committed(write.version);
    is_between_writes_ = state_.is_dirty();
    for (auto& [offset, record] : records_) {
      if (record.is_end_stored) continue;
      const auto stored = stored_.Find(offset);
      record.is_end_stored = !stored;
      ASSERT_TRUE(stored || record.is_finished || record.is_compacted) << offset;
      if (!stored) continue;
      ASSERT_LE(stored->attempts, record.attempts) << offset;
      if (record.version > write.version) continue;
      ASSERT_FALSE(record.is_finished) << offset;
      ASSERT_EQ(stored->attempts, record.attempts) << offset;
      ASSERT_EQ(stored->awaits_dead_letter(), record.is_dead) << offset;
      if (record.due > now_.wall && offset < stored_.summary().frontier && record.attempts > 0) {
        ASSERT_EQ(stored->due, record.due) << offset;
      }
    }
  }

  void Crash() {
    state_ = stored_.Load(config_);
    is_between_writes_ = false;
    for (auto& [offset, record] : records_) {
      const auto stored = stored_.Find(offset);
      record.is_finished = record.is_end_stored = !stored;
      record.is_dead = stored && stored->awaits_dead_letter();
      record.attempts = stored ? stored->attempts : 0;
      record.due = std::max(record.header_due, stored ? stored->due : kNoDue);
      record.holder.clear();
      record.version = {};
    }
    state_.SetLogStart(log_start_);
    Pass(0);
  }

  std::mt19937 random_{static_cast<unsigned>(GetParam())};
  metadata::ShareGroupConfig config_ = DefaultConfig();
  SharePartition state_{config_, {}};
  StoredProgress stored_;
  bool is_between_writes_ = false;
  std::map<Offset, ModelRecord> records_;
  Offset log_start_;
  Offset end_;
  Now now_{{}, {1'800'000'000'000}};
};

TEST_P(SharePartitionModelTest, BehavesAsTheModelAndFinishesEveryRecord) {
  for (int step = 0; step < 300; ++step) ASSERT_NO_FATAL_FAILURE(Step()) << "step " << step;
  Pass(300'000);
  for (int round = 0; stored_.summary().start < end_; ++round) {
    ASSERT_LT(round, 2000);
    Pass(6000);
    ASSERT_NO_FATAL_FAILURE(Fetch("a"));
    ASSERT_NO_FATAL_FAILURE(Acknowledge("a", AckType::kAccept));
    ASSERT_NO_FATAL_FAILURE(WriteDeadLetters());
    ASSERT_NO_FATAL_FAILURE(Write());
  }
  EXPECT_EQ(stored_.page_count(), 0u);
}

INSTANTIATE_TEST_SUITE_P(Seeds, SharePartitionModelTest, testing::Range(1, 17));

TEST(ChunkedSet, BehavesAsASetAndWastesLittle) {
  std::mt19937 random(1);
  ChunkedSet<int64_t> chunked;
  std::set<int64_t> plain;
  for (int step = 0; step < 60'000; ++step) {
    const auto value = static_cast<int64_t>(random() % 8000);
    const int64_t* found = chunked.LowerBound(value);
    const auto expected = plain.lower_bound(value);
    ASSERT_EQ(found ? *found : -1, expected == plain.end() ? -1 : *expected);
    if (step >= 20'000 && random() % 8 > 0) {
      chunked.Erase(value);
      plain.erase(value);
    } else if (plain.insert(value).second) {
      chunked.Insert(value);
    }
    ASSERT_LE(chunked.allocated_bytes(), 5000 + plain.size() * 10);
  }
  std::vector<int64_t> all;
  chunked.VisitFrom(0, [&all](int64_t value) {
    all.push_back(value);
    return true;
  });
  EXPECT_TRUE(std::ranges::equal(all, plain));
}

}  // namespace
}  // namespace weir::share
