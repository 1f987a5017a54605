// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/metrics/mirror_series.h"
#include "common/metadata/mirror.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace weir::mirror {
namespace {

using admin::v1::MirrorProblem;
using telemetry::Detail;

TopicId IdOf(char letter) { return TopicId::FromBytes(std::string(16, letter)).value(); }

class MirrorSeries : public testing::Test {
 protected:
  MirrorSeries() {
    image_.mirrors.Set("east", {.name = "east", .created_at = WallTime{1'000}});
    for (const char letter : {'a', 'b'}) {
      image_.topics.Set(IdOf(letter), {IdOf(letter), std::string(1, letter)});
    }
    image_.mirrored_topics.Set(IdOf('a'), {.mirror = "east"});
    image_.mirrored_topics.Set(IdOf('b'), {.mirror = "west"});
  }

  admin::v1::MirrorPartition& Lead(char topic, int32_t index, int64_t lag, int64_t lag_ms) {
    node::v1::CopyStatus& copy = *reading_.copies->add_copies();
    copy.set_topic_id(IdOf(topic).ToBytes());
    admin::v1::MirrorPartition& partition = *copy.mutable_partition();
    partition.set_partition(index);
    partition.set_lag(lag);
    partition.set_lag_ms(lag_ms);
    return partition;
  }

  // Of weir_mirror_NAME. `labels` are those after the mirror's.
  std::optional<double> Value(const std::string& name, const std::string& labels = "",
                              Detail detail = Detail::kTopics) {
    telemetry::Sheet sheet;
    PutMirrors(sheet, {reading_}, image_, WallTime{61'000}, detail);
    const std::string text = sheet.Text();
    const std::string series = "\nweir_mirror_" + name + R"({mirror="east")" + labels + "} ";
    const size_t at = text.find(series);
    if (at == std::string::npos) return std::nullopt;
    return std::stod(text.substr(at + series.size()));
  }

  metadata::Image image_;
  MirrorReading reading_{.name = "east", .copies = node::v1::ReadCopiesResponse()};
};

TEST_F(MirrorSeries, ATopicHasTheSumOfItsOffsetsAndTheLongestOfItsTimes) {
  Lead('a', 0, 5, 2'500);
  Lead('a', 1, 7, 1'000);
  EXPECT_EQ(Value("lag_records", R"(,topic="a")"), 12);
  EXPECT_EQ(Value("lag_seconds", R"(,topic="a")"), 2.5);
  EXPECT_EQ(Value("lag_records", R"(,topic="a",partition="1")", Detail::kPartitions), 7);
  EXPECT_EQ(Value("lag_seconds", R"(,topic="a",partition="1")", Detail::kPartitions), 1);
}

TEST_F(MirrorSeries, APartitionThatHasNotHeardFromItsSourceLagsOnlyInTime) {
  Lead('a', 0, -1, 90'000);
  EXPECT_EQ(Value("lag_records", R"(,topic="a")"), std::nullopt);
  EXPECT_EQ(Value("lag_seconds", R"(,topic="a")"), 90);
  EXPECT_EQ(Value("lag_unknown_partitions"), 1);
}

TEST_F(MirrorSeries, ATopicThatTheImageLacksIsLeftOut) {
  Lead('z', 0, -1, 0);
  EXPECT_EQ(Value("lag_unknown_partitions"), 0);
}

TEST_F(MirrorSeries, CountsStuckPartitionsByCause) {
  Lead('a', 0, 0, 0);
  Lead('a', 1, 0, 0).mutable_problem()->set_cause(MirrorProblem::CAUSE_DIVERGED);
  Lead('a', 2, 0, 0).mutable_problem()->set_cause(MirrorProblem::CAUSE_DIVERGED);
  EXPECT_EQ(Value("stuck_partitions", R"(,cause="diverged")"), 2);
  EXPECT_EQ(Value("stuck_partitions", R"(,cause="expired")"), 0);
}

TEST_F(MirrorSeries, OnlyTheSyncNodeExportsTheSkippedOffsetsOfAllPartitions) {
  image_.mirrored_partitions.Set({IdOf('a'), PartitionIndex(0)}, {.skipped_offsets = 3});
  image_.mirrored_partitions.Set({IdOf('a'), PartitionIndex(1)}, {.skipped_offsets = 4});
  image_.mirrored_partitions.Set({IdOf('b'), PartitionIndex(0)}, {.skipped_offsets = 100});
  EXPECT_EQ(Value("skipped_offsets"), std::nullopt);
  reading_.is_sync_node = true;
  EXPECT_EQ(Value("skipped_offsets"), 7);
}

TEST_F(MirrorSeries, GroupOffsetsAreAsOldAsTheMirrorUntilTheyAreCopied) {
  reading_.is_sync_node = true;
  EXPECT_EQ(Value("group_sync_age_seconds"), 60);
  reading_.groups_age_ms = 4'000;
  EXPECT_EQ(Value("group_sync_age_seconds"), 4);
  image_.mirrors.Set("east", {.name = "east", .is_finished = true});
  EXPECT_EQ(Value("group_sync_age_seconds"), std::nullopt);
}

}  // namespace
}  // namespace weir::mirror
