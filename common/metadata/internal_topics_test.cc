// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/internal_topics.h"

#include <gtest/gtest.h>

namespace weir::metadata {
namespace {

TEST(InternalTopics, AGroupIsWhereKafkaWouldHaveIt) {
  Image image;
  EXPECT_FALSE(HomeOf(image, kOffsetsTopic, "hello"));
  const TopicId topic(Uuid::FromRandom(1, 1));
  image.topic_ids.Set(kOffsetsTopic, topic);
  for (int32_t i = 0; i < 50; ++i) image.partitions.Set({topic, PartitionIndex(i)}, {});
  auto place = [&](const char* group) {
    return HomeOf(image, kOffsetsTopic, group)->index.value();
  };
  // The hashes are Java's.
  EXPECT_EQ(place("hello"), 99162322 % 50);
  EXPECT_EQ(place("Hello World"), 862545276 % 50) << "below zero";
  EXPECT_EQ(place("polygenelubricants"), 0) << "the least of all";
  EXPECT_EQ(place("\u20ac"), 8364 % 50);
  EXPECT_EQ(place("\U0001f600"), 1772899 % 50);
}

}  // namespace
}  // namespace weir::metadata
