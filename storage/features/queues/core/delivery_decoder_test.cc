// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/delivery_decoder.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"

namespace weir::queues {
namespace {

using Ranges = std::vector<share::AcquiredRange>;

const ReceiverId kReceiver(Uuid::FromRandom(3, 4));

share::AcquiredRange Range(int64_t first, int64_t last, int16_t delivery_count = 1) {
  return {Offset(first), Offset(last), delivery_count};
}

// Compressed, with five records of 1,000 bytes.
Bytes BatchAt(int64_t base, std::string_view contents = {}) {
  records::BatchBuilder builder;
  const records::Header headers[] = {{"trace", "abc"}, {"empty", std::nullopt}};
  for (int i = 0; i < 5; ++i) builder.Add({7}, std::nullopt, std::string(1000, 'x'), headers);
  const Bytes plain = builder.Build();
  records::BatchHeader header = *records::ParseHeader(plain.view());
  header.base_offset = Offset(base);
  if (contents.empty()) contents = plain.view().substr(records::kHeaderBytes);
  return records::Repacked(header, contents, records::Compression::kZstd, 1);
}

std::vector<int64_t> OffsetsOf(const DecodedDelivery& decoded) {
  std::vector<int64_t> offsets;
  for (const auto& record : decoded.records) offsets.push_back(record.offset());
  return offsets;
}

TEST(DeliveryDecoder, ReturnsOnlyTheAcquiredRecords) {
  const DecodedDelivery decoded =
      DeliveryDecoder(kReceiver, 1 << 20)
          .Decode(PartitionIndex(2), {BatchAt(0), BatchAt(5)}, {Range(1, 1, 3), Range(4, 6)});
  ASSERT_EQ(OffsetsOf(decoded), (std::vector<int64_t>{1, 4, 5, 6}));
  EXPECT_TRUE(decoded.surplus.empty() && decoded.unreadable.empty());
  const admin::v1::ReceivedRecord& first = decoded.records[0];
  EXPECT_EQ(first.delivery_count(), 3);
  EXPECT_EQ(decoded.records[1].delivery_count(), 1);
  EXPECT_EQ(ParseReceipt(first.receipt()), (Receipt{kReceiver, PartitionIndex(2), Offset(1)}));
  EXPECT_FALSE(first.has_key());
  EXPECT_EQ(first.headers(0).value(), "abc");
  EXPECT_FALSE(first.headers(1).has_value());
}

TEST(DeliveryDecoder, LimitsTheDecompressedSizeOfAllPartitionsTogether) {
  DeliveryDecoder decoder(kReceiver, 3000);
  const Ranges all{Range(0, 4)};
  const DecodedDelivery first = decoder.Decode(PartitionIndex(0), {BatchAt(0)}, all);
  EXPECT_EQ(OffsetsOf(first), (std::vector<int64_t>{0, 1}));
  EXPECT_EQ(first.surplus, Ranges{Range(2, 4)});
  EXPECT_EQ(decoder.Decode(PartitionIndex(1), {BatchAt(0)}, all).surplus, all);
}

TEST(DeliveryDecoder, ReturnsTheFirstRecordWhateverItsSize) {
  DeliveryDecoder decoder(kReceiver, 1);
  EXPECT_EQ(decoder.Decode(PartitionIndex(0), {BatchAt(0)}, {Range(0, 4)}).records.size(), 1U);
}

TEST(DeliveryDecoder, ReadsOnAfterAMalformedBatch) {
  const DecodedDelivery decoded =
      DeliveryDecoder(kReceiver, 1 << 20)
          .Decode(PartitionIndex(0), {BatchAt(0, "nonsense"), BatchAt(5)}, {Range(3, 5)});
  EXPECT_EQ(OffsetsOf(decoded), std::vector<int64_t>{5});
  EXPECT_EQ(decoded.unreadable, Ranges{Range(3, 4)});
  ASSERT_TRUE(decoded.error);
  EXPECT_TRUE(decoded.error->message.contains("offset 3")) << *decoded.error;
}

TEST(Receipt, RefusesAnythingElse) {
  const std::string id = kReceiver.ToString();
  for (const std::string& text : {std::string(), id, "1." + id, "-1.2." + id, "1.2.3." + id,
                                  "1.9223372036854775807." + id, "1.2." + id + "x"}) {
    EXPECT_FALSE(ParseReceipt(text)) << text;
  }
}

}  // namespace
}  // namespace weir::queues
