// SPDX-License-Identifier: Apache-2.0
#include "client/driver/batch_decoder.h"

#include <gtest/gtest.h>

#include <string>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/limits.h"

namespace weir::client {
namespace {

// `edit` may change the records before they are compressed.
template <class Edit>
Bytes Compressed(records::BatchBuilder& builder, codec::Compression compression, Edit edit) {
  const Bytes plain = builder.Build();
  std::string contents(plain.view().substr(records::kHeaderBytes));
  edit(contents);
  return records::Repacked(records::ParseHeader(plain.view()).value(), contents, compression,
                           codec::kUsualLevel);
}

void LeaveAsItIs(std::string& /*contents*/) {}

std::string ValueNumber(size_t index) {
  return std::string(index % 1000 == 7 ? 200'000 : index % 200, static_cast<char>(index));
}

TEST(BatchDecoder, ReturnsEveryRecordInBoundedPieces) {
  constexpr size_t kCount = 5000;
  for (const codec::Compression compression : codec::kCompressions) {
    records::BatchBuilder builder;
    for (size_t i = 0; i < kCount; ++i) builder.Add(WallTime{1}, std::nullopt, ValueNumber(i), {});
    const Bytes batch = Compressed(builder, compression, LeaveAsItIs);
    BatchDecoder decoder(Join({batch, batch}));
    size_t count = 0;
    while (!decoder.is_over()) {
      std::vector<ReadRecord> piece;
      ASSERT_TRUE(decoder.Decode(100 * sizeof(ReadRecord), piece));
      ASSERT_LE(piece.size(), 100U);
      for (const ReadRecord& record : piece) {
        ASSERT_EQ(record.value.value_or(Bytes()).view(), ValueNumber(count++ % kCount));
      }
    }
    EXPECT_EQ(count, 2 * kCount);
  }
}

TEST(BatchDecoder, RefusesContentsThatDisagreeWithTheHeader) {
  for (const int change : {-1, 1}) {
    records::BatchBuilder builder;
    builder.Add(WallTime{1}, "k", "v", {});
    BatchDecoder decoder(Compressed(builder, codec::Compression::kGzip, [&](std::string& contents) {
      contents.resize(static_cast<size_t>(std::ssize(contents) + change));
    }));
    std::vector<ReadRecord> piece;
    EXPECT_EQ(decoder.Decode(SIZE_MAX, piece).error().code, ErrorCode::kInvalidRecord);
  }
}

TEST(BatchDecoder, KeepsTheRecordsBeforeOneWithTooManyHeaders) {
  records::BatchBuilder builder;
  std::vector<records::Header> headers(records::kReadHeadersMax);
  builder.Add(WallTime{1}, "k", "v", headers);
  headers.emplace_back();
  builder.Add(WallTime{1}, "k", "v", headers);
  BatchDecoder decoder(Compressed(builder, codec::Compression::kZstd, LeaveAsItIs));
  std::vector<ReadRecord> piece;
  const Refusal refusal = decoder.Decode(SIZE_MAX, piece).error();
  EXPECT_EQ(refusal.code, ErrorCode::kMessageTooLarge);
  EXPECT_TRUE(refusal.message.ends_with("the next batch begins at offset 2")) << refusal;
  EXPECT_EQ(piece.size(), 1U);
}

}  // namespace
}  // namespace weir::client
