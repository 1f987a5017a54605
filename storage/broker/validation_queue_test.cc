// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/validation_queue.h"

#include <gtest/gtest.h>

#include <map>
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

Bytes BatchOf(int number, Compression compression) {
  records::BatchBuilder builder;
  builder.Add({1000}, std::nullopt, std::to_string(number));
  Bytes batch = builder.Build();
  return records::Repacked(*records::ParseBatch(batch.view()),
                           batch.view().substr(records::kHeaderBytes), compression,
                           codec::kUsualLevel);
}

int NumberIn(const Bytes& batch) {
  auto contents = records::Contents::Of(*records::ParseBatch(batch.view()), batch);
  return std::stoi(std::string(*(**contents->Records().Next()).value));
}

class Packing : public testing::Test {
 protected:
  Packing() {
    options_.admission.compression = Compression::kZstd;
    options_.admission.timestamp_after_max_ms = INT64_MAX;
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  ValidationQueue line_{process_.host()};
  log::LogOptions options_;
};

TEST_F(Packing, KeepsThemInTheOrderInWhichTheyCame) {
  constexpr int kBatches = 50;
  std::map<PartitionId, std::vector<int>> came;
  for (int i = 0; i < kBatches; ++i) {
    for (const PartitionId& partition : {kOne, kTwo}) {
      Bytes batch = BatchOf(i, codec::kCompressions[i * 7 % 5]);
      ASSERT_TRUE(line_.Concerns(partition, batch, options_));
      line_.Pass(partition, batch, options_, [&, partition](Answer<Bytes> packed) {
        ASSERT_TRUE(packed) << packed.error();
        EXPECT_EQ(records::ParseBatch(packed->view())->compression(), Compression::kZstd);
        came[partition].push_back(NumberIn(*packed));
      });
    }
  }
  EXPECT_TRUE(came.empty()) << "packed on the strand";
  ASSERT_TRUE(world_.RunUntil(
      [&] { return came[kOne].size() == kBatches && came[kTwo].size() == kBatches; }));
  for (const auto& [partition, numbers] : came) {
    for (int i = 0; i < kBatches; ++i) EXPECT_EQ(numbers[static_cast<size_t>(i)], i);
  }
}

TEST_F(Packing, ConcernsWhatFollowsABatchThatIsPacked) {
  const Bytes packed = BatchOf(1, Compression::kZstd);
  EXPECT_FALSE(line_.Concerns(kOne, packed, options_));
  bool is_done = false;
  line_.Pass(kOne, BatchOf(0, Compression::kNone), options_, [&](auto&&) { is_done = true; });
  EXPECT_TRUE(line_.Concerns(kOne, packed, options_));
  EXPECT_FALSE(line_.Concerns(kTwo, packed, options_));
  ASSERT_TRUE(world_.RunUntil([&] { return is_done; }));
  EXPECT_FALSE(line_.Concerns(kOne, packed, options_));
}

TEST_F(Packing, HoldsNobodyUpForWhatIsRefused) {
  std::vector<ErrorCode> codes;
  auto note = [&](const Answer<Bytes>& packed) {
    codes.push_back(packed ? ErrorCode::kNone : packed.error().code);
  };
  std::string spoiled = BatchOf(0, Compression::kGzip).ToString();
  spoiled.back() = static_cast<char>(spoiled.back() ^ 1);
  line_.Pass(kOne, Bytes::FromString(spoiled), options_, note);
  line_.Pass(kOne, BatchOf(1, Compression::kGzip), options_, note);
  ASSERT_TRUE(world_.RunUntil([&] { return codes.size() == 2; }));
  EXPECT_EQ(codes, (std::vector{ErrorCode::kCorruptMessage, ErrorCode::kNone}));
}

}  // namespace
}  // namespace weir::broker
