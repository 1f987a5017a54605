// SPDX-License-Identifier: Apache-2.0
#include "common/codec/frame_reader.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace weir::codec {
namespace {

using std::string_literals::operator""s;

std::string FrameOf(const std::string& body) {
  const auto size = static_cast<char>(body.size());
  return std::string({0, 0, 0, size}) + body;
}

// Feeds `bytes` in runs of `step`, and begins each frame at once.
std::vector<std::string> ReadAll(std::string_view bytes, size_t step) {
  FrameReader reader;
  std::vector<std::string> frames;
  while (!bytes.empty()) {
    std::string_view run = bytes.substr(0, step);
    bytes.remove_prefix(run.size());
    while (!run.empty()) {
      run.remove_prefix(reader.Take(run));
      if (reader.preface()) reader.Begin();
      if (reader.is_whole()) frames.push_back(reader.TakeFrame().ToString());
    }
  }
  EXPECT_FALSE(reader.is_within_frame());
  return frames;
}

TEST(FrameReader, FindsTheSameFramesHoweverTheyArrive) {
  const std::string first = "\0\x12\0\x03 one"s, second = "\0\0\0\x09"s, third(100, 'x');
  const std::string bytes = FrameOf(first) + FrameOf(second) + FrameOf(third);
  for (size_t step : {1u, 2u, 3u, 7u, 8u, 9u, 50u, 1000u}) {
    EXPECT_EQ(ReadAll(bytes, step), (std::vector{first, second, third})) << step;
  }
}

TEST(FrameReader, DeliversAFrameOfFewerThanFourBytesWithoutWaitingForMore) {
  const std::vector<std::string> bodies = {"", "\x01", "long enough", "abc", ""};
  std::string bytes;
  for (const std::string& body : bodies) bytes += FrameOf(body);
  for (size_t step : {1u, 3u, 5u, 1000u}) EXPECT_EQ(ReadAll(bytes, step), bodies) << step;
}

TEST(FrameReader, KnowsALengthBeforeItTakesMemoryForIt) {
  FrameReader reader;
  const std::string bytes = "\x7f\xff\xff\xff\0\x01\0\x0c and more"s;
  EXPECT_EQ(reader.Take(bytes), 8u);
  ASSERT_TRUE(reader.preface());
  EXPECT_EQ(reader.preface()->bytes, 0x7fffffff);
  EXPECT_EQ(reader.preface()->first, (std::array<char, 4>{0, 1, 0, 12}));
  EXPECT_EQ(reader.Take(" and more"), 0u);
  EXPECT_TRUE(reader.Rest().empty());
}

TEST(FrameReader, ReadsTheRestOfAFrameRightToItsPlace) {
  FrameReader reader;
  reader.Take("\0\0\0\x08\0\0\0\x09"s);
  reader.Begin();
  ASSERT_EQ(reader.Rest().size(), 4u);
  std::copy_n("rest", 4, reader.Rest().data());
  reader.Took(4);
  ASSERT_TRUE(reader.is_whole());
  EXPECT_EQ(reader.TakeFrame().view(), "\0\0\0\x09rest"s);
}

}  // namespace
}  // namespace weir::codec
