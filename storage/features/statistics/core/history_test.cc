// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "storage/features/statistics/core/lag_history.h"
#include "storage/features/statistics/core/traffic_history.h"

namespace weir::statistics {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr WallTime kEndOfTime{INT64_MAX};

// The monotonic and the wall clock show the same.
void RecordAt(TrafficHistory& history, int64_t ms, const Totals& totals) {
  history.Record(totals, Instant() + milliseconds(ms), WallTime{ms});
}

std::vector<int64_t> TimesOf(const node::v1::GetSamplesResponse& response) {
  std::vector<int64_t> times;
  for (const auto& sample : response.samples()) times.push_back(sample.time_ms());
  return times;
}

Totals WithLatencies(int count, Duration latency) {
  Totals totals;
  for (int i = 0; i < count; ++i) totals.produce.Observe(latency);
  return totals;
}

TEST(TrafficHistory, TurnsCountersIntoRatesOverTheTimeThatReallyPassed) {
  TrafficHistory history{Instant()};
  RecordAt(history, 5'000, {.in_bytes = 500, .in_records = 10, .disks = {{.used_bytes = 7}}});
  RecordAt(history, 25'000, {.in_bytes = 1500, .out_bytes = 40, .in_records = 10});
  const auto points = MergeHistories({{NodeId(1), history.SamplesAfter({})}}, kEndOfTime);
  ASSERT_EQ(points.size(), 2);
  EXPECT_EQ(points[0].in_bytes_per_second(), 100);
  EXPECT_EQ(points[0].in_records_per_second(), 2);
  EXPECT_EQ(points[0].disk_used_bytes(), 7);
  EXPECT_EQ(points[0].produce_p99_ms(), -1);
  EXPECT_EQ(points[1].time_ms(), 25'000);
  EXPECT_EQ(points[1].in_bytes_per_second(), 50);
  EXPECT_EQ(points[1].out_bytes_per_second(), 2);
}

TEST(TrafficHistory, CountsEachFileSystemOnce) {
  const auto samples_of = [](const std::vector<DiskSpace>& disks) {
    TrafficHistory history{Instant()};
    RecordAt(history, 5'000, {.disks = disks});
    return history.SamplesAfter({});
  };
  const DiskSpace shared{.file_system = 1, .used_bytes = 1, .free_bytes = 2};
  const DiskSpace unidentified{.used_bytes = 100, .free_bytes = 200};
  auto of_older_version = samples_of({{2, 1000, 2000}, {2, 1000, 2000}});
  of_older_version.mutable_samples(0)->clear_file_systems();
  const auto points = MergeHistories({{NodeId(1), samples_of({shared, shared, {3, 10, 20}})},
                                      {NodeId(2), samples_of({unidentified, shared})},
                                      {NodeId(3), samples_of({unidentified})},
                                      {NodeId(4), of_older_version}},
                                     kEndOfTime);
  ASSERT_EQ(points.size(), 1);
  EXPECT_EQ(points[0].disk_used_bytes(), 1211);
  EXPECT_EQ(points[0].disk_free_bytes(), 2422);
}

TEST(TrafficHistory, KeepsOneHour) {
  TrafficHistory history{Instant()};
  for (int64_t ms = 5'000; ms <= 7'200'000; ms += 5'000) RecordAt(history, ms, {});
  const auto times = TimesOf(history.SamplesAfter({}));
  EXPECT_EQ(times.size(), 720);
  EXPECT_EQ(times.front(), 3'605'000);
  EXPECT_THAT(TimesOf(history.SamplesAfter({7'190'000})), ElementsAre(7'195'000, 7'200'000));
}

TEST(TrafficHistory, AlignsEarlyAndLateTimers) {
  TrafficHistory history{Instant()};
  RecordAt(history, 4'998, {});
  RecordAt(history, 10'040, {});
  EXPECT_THAT(TimesOf(history.SamplesAfter({})), ElementsAre(5'000, 10'000));
  EXPECT_EQ(TimeToNextSample({4'998}), milliseconds(5'002));
  EXPECT_EQ(TimeToNextSample({10'040}), milliseconds(4'960));
}

TEST(TrafficHistory, DropsTheFutureWhenTheClockIsSetBack) {
  TrafficHistory history{Instant()};
  for (const int64_t ms : {5'000, 10'000, 15'000}) RecordAt(history, ms, {});
  history.Record({}, Instant() + seconds(20), WallTime{10'000});
  EXPECT_THAT(TimesOf(history.SamplesAfter({})), ElementsAre(5'000, 10'000));
}

TEST(MergeHistories, TakesThePercentileOfTheMergedHistograms) {
  TrafficHistory busy{Instant()};
  TrafficHistory slow{Instant()};
  RecordAt(busy, 5'000, WithLatencies(999, milliseconds(1)));
  RecordAt(slow, 5'000, WithLatencies(1, seconds(5)));
  const auto points = MergeHistories(
      {{NodeId(1), busy.SamplesAfter({})}, {NodeId(2), slow.SamplesAfter({})}}, kEndOfTime);
  EXPECT_NEAR(points.at(0).produce_p99_ms(), 1, 0.01);
}

TEST(MergeHistories, NamesTheNodesThatAPointLacks) {
  TrafficHistory steady{Instant()};
  for (const int64_t ms : {5'000, 10'000, 15'000}) RecordAt(steady, ms, {.in_bytes = ms});
  TrafficHistory restarted{Instant() + seconds(5)};
  RecordAt(restarted, 10'000, {.in_bytes = 5'000});
  const auto points = MergeHistories({{NodeId(1), steady.SamplesAfter({})},
                                      {NodeId(2), restarted.SamplesAfter({})},
                                      {NodeId(3), {}}},
                                     WallTime{14'000});
  ASSERT_EQ(points.size(), 2);
  EXPECT_THAT(points[0].missing_nodes(), ElementsAre(2, 3));
  EXPECT_THAT(points[1].missing_nodes(), ElementsAre(3));
  EXPECT_EQ(points[1].in_bytes_per_second(), 2'000);
}

TEST(QuantileMs, InterpolatesWithinABucketAndStopsAtTheLastBound) {
  EXPECT_EQ(QuantileMs(Totals().produce.counts, 0.99), std::nullopt);
  EXPECT_EQ(QuantileMs(WithLatencies(10, milliseconds(7)).produce.counts, 0.5), 7.5);
  EXPECT_EQ(QuantileMs(WithLatencies(10, seconds(60)).produce.counts, 0.99), 10'000);
}

TopicId TopicIdOf(char byte) { return TopicId::FromBytes(std::string(16, byte)).value(); }
bool ShowsAll(const TopicId& /*topic*/) { return true; }

TEST(LagHistory, SumsOnlyTheShownTopicsAndSkipsUnknownLag) {
  using Point = LagHistory::Point;
  LagHistory history;
  history.Track("g", Instant());
  history.Record("g", {1}, {{TopicIdOf('a'), 5}, {TopicIdOf('b'), 100}});
  history.Record("g", {2}, {{TopicIdOf('a'), 0}, {TopicIdOf('b'), -1}});
  EXPECT_THAT(history.PointsOf("g", ShowsAll), ElementsAre(Point{{1}, 105}));
  EXPECT_THAT(history.PointsOf("g", [](const TopicId& id) { return id == TopicIdOf('a'); }),
              ElementsAre(Point{{1}, 5}, Point{{2}, 0}));
}

TEST(LagHistory, EvictsTheGroupThatWasRequestedLeastRecently) {
  LagHistory history;
  Instant now;
  for (size_t i = 0; i < LagHistory::kGroupsMax; ++i) {
    EXPECT_TRUE(history.Track(std::to_string(i), now = now + seconds(1)));
  }
  EXPECT_FALSE(history.Track("0", now));
  EXPECT_TRUE(history.Track("one more", now));
  const auto groups = history.GroupsToSample(now);
  EXPECT_EQ(groups.size(), LagHistory::kGroupsMax);
  EXPECT_THAT(groups, testing::Contains("0"));
  EXPECT_THAT(groups, testing::Not(testing::Contains("1")));
  EXPECT_THAT(history.GroupsToSample(now + LagHistory::kRetention), IsEmpty());
}

TEST(LagHistory, IsBoundedInTimeAndInMemory) {
  LagHistory history;
  history.Track("narrow", Instant());
  history.Track("wide", Instant());
  const std::vector<LagHistory::TopicLag> many(LagHistory::kTopicLagsMax / 3, {TopicIdOf('a'), 1});
  for (int64_t ms = 0; ms < 4'000'000; ms += 10'000) history.Record("narrow", {ms}, {});
  for (int64_t ms = 0; ms < 100'000; ms += 10'000) history.Record("wide", {ms}, many);
  EXPECT_EQ(history.PointsOf("narrow", ShowsAll).size(), 360);
  EXPECT_EQ(history.PointsOf("wide", ShowsAll).size(), 3);
}

}  // namespace
}  // namespace weir::statistics
