// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/core/record_runs.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"

namespace weir::compaction {
namespace {

TEST(RecordRuns, CompactABatchThatDecompressesToMoreThanAnyBatchMayHave) {
  records::BatchBuilder builder;
  builder.Add({1000}, "large", std::string(records::kBatchBytesMax + (2 << 20), 'v'));
  builder.Add({1001}, "dropped", "value");
  builder.Add({1002}, "deleted", std::nullopt);
  Bytes batch = builder.Build();
  batch =
      records::Repacked(*records::ParseHeader(batch.view()),
                        batch.view().substr(records::kHeaderBytes), records::Compression::kZstd, 1);
  records::BatchHeader header = *records::ParseBatch(batch.view());
  std::string keys;
  std::vector<RecordRun> runs;
  ASSERT_TRUE(ReadRecords(header, batch.view(), &keys, &runs));
  EXPECT_EQ(keys, "largedroppeddeleted") << "values are not held";

  runs.erase(runs.begin() + 1);
  header.base_timestamp = {5000};
  const Bytes rebuilt = Rebuilt(header, batch, runs);
  ASSERT_TRUE(ReadRecords(*records::ParseBatch(rebuilt.view()), rebuilt.view(), &keys, &runs));
  ASSERT_EQ(runs.size(), 2u);
  EXPECT_EQ(runs[0].key, "large");
  EXPECT_FALSE(runs[0].is_tombstone);
  EXPECT_EQ(runs[1].offset, Offset(2));
  EXPECT_EQ(runs[1].timestamp, WallTime{1002});
  EXPECT_TRUE(runs[1].is_tombstone);
}

}  // namespace
}  // namespace weir::compaction
