// SPDX-License-Identifier: Apache-2.0
// testdata/golden.txt has what Kafka's own library writes: this codec writes the same, and reads
// it.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>

#include "common/base/strings.h"
#include "storage/kafka/testing/sample.h"

namespace weir::kafka {
namespace {

// "FetchRequest 12 full" and its bytes.
std::map<std::string, std::string> ReadGolden() {
  std::ifstream in("storage/kafka/testdata/golden.txt");
  std::map<std::string, std::string> golden;
  for (std::string line; std::getline(in, line);) {
    size_t blank = line.rfind(' ');
    if (!line.starts_with('#'))
      golden[line.substr(0, blank)] = FromHex(line.substr(blank + 1)).value();
  }
  return golden;
}

void Compare(const Message& message, int version, bool is_bare, const std::string& golden) {
  auto sample = MakeSample(message, version, {.is_bare = is_bare});
  auto written = EncodeAny(message, version, sample.get());
  ASSERT_TRUE(written) << written.error();
  EXPECT_EQ(*written, golden);

  Bytes bytes = Bytes::FromString(golden);
  std::shared_ptr<void> read = MakeFresh(message);
  auto taken = DecodeInto(message, version, bytes, read.get());
  ASSERT_TRUE(taken) << taken.error();
  EXPECT_EQ(*taken, golden.size());
  EXPECT_EQ(EncodeAny(message, version, read.get()), golden);
}

TEST(Codec, WritesAndReadsWhatKafkasLibraryWrites) {
  std::map<std::string, std::string> golden = ReadGolden();
  for (const Message* message : AllMessages()) {
    for (int version = message->versions.first; version <= message->versions.last; ++version) {
      for (bool is_bare : {false, true}) {
        std::string name = std::string(message->name) + " " + std::to_string(version) +
                           (is_bare ? " bare" : " full");
        SCOPED_TRACE(name);
        auto found = golden.find(name);
        ASSERT_NE(found, golden.end()) << "run storage/kafka/testdata/golden_messages.sh";
        Compare(*message, version, is_bare, found->second);
        golden.erase(found);
      }
    }
  }
  EXPECT_TRUE(golden.empty()) << golden.begin()->first << " has no schema";
}

}  // namespace
}  // namespace weir::kafka
