// SPDX-License-Identifier: Apache-2.0
#include "storage/log/admission.h"

#include <gtest/gtest.h>

#include <functional>
#include <limits>
#include <string>

#include "common/codec/compression_stream.h"
#include "common/codec/varint.h"
#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/routed_batch.h"
#include "storage/log/admission_model.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

using codec::Compression;
using records::BatchHeader;

constexpr WallTime kNow{1'700'000'000'000};
constexpr int32_t kPlenty = 1 << 20;

// Three records; the second has no key, and the third is a second older.
Bytes Three(Compression compression = Compression::kNone, int16_t attributes = 0) {
  records::BatchBuilder builder;
  builder.Add(kNow, "a", "1");
  builder.Add(kNow, std::nullopt, "2");
  builder.Add({kNow.ms - 1000}, "c", "3");
  Bytes batch = builder.Build();
  BatchHeader header = *records::ParseBatch(batch.view());
  header.attributes = attributes;
  return records::Repacked(header, batch.view().substr(records::kHeaderBytes), compression,
                           codec::kUsualLevel);
}

Answer<Admitted> Admit(Bytes batch, const AdmissionRules& rules, int32_t max_bytes = kPlenty) {
  return AdmitAsANodeDoes(std::move(batch), rules, max_bytes, kNow);
}

// A batch that claims `count` records, and has `stream` where they belong.
Bytes Claiming(int32_t count, Compression compression, std::string_view stream) {
  BatchHeader header = *records::ParseBatch(Three(compression).view());
  header.count = count;
  header.last_offset_delta = count - 1;
  return records::AssembleBatch(header, stream);
}

std::string RecordsOfThree() { return Three().Slice(records::kHeaderBytes).ToString(); }

// One record whose value, or else its key, is so many MiB of zeroes. It is never held whole.
Bytes Zeroes(size_t mebibytes, bool is_key = false) {
  std::string front(3, '\0');
  if (!is_key) codec::AppendVarint(0, &front);
  codec::AppendVarint(static_cast<int32_t>(mebibytes << 20), &front);
  const std::string back(is_key ? 2 : 1, '\0');
  std::string length;
  codec::AppendVarint(static_cast<int32_t>(front.size() + (mebibytes << 20) + back.size()),
                      &length);
  std::string stream;
  codec::Compressor compressor(Compression::kZstd, 1, &stream);
  compressor.Write(length + front);
  const std::string mebibyte(size_t{1} << 20, '\0');
  for (size_t i = 0; i < mebibytes; ++i) compressor.Write(mebibyte);
  compressor.Write(back);
  compressor.Finish();
  return Claiming(1, Compression::kZstd, stream);
}

TEST(Admission, KeepsClientsFromTheProducerIdsOfRoutes) {
  records::BatchBuilder builder;
  builder.Add(kNow, "a", "1");
  builder.SetProducer(records::kFirstRouteProducer, ProducerEpoch(0), 0);
  const Bytes batch = builder.Build();
  EXPECT_TRUE(AdmitFromProducer(batch, Origin::kRoute, {}, kPlenty, kNow));
  EXPECT_FALSE(AdmitFromProducer(batch, Origin::kClient, {}, kPlenty, kNow));
  EXPECT_FALSE(AdmitFromProducer(batch, Origin::kKafkaClient, {}, kPlenty, kNow));
}

TEST(Admission, IsWhatItsRulesSay) {
  for (uint64_t seed = 1; seed <= 4000; ++seed) {
    ASSERT_EQ(FaultOfAdmission(seed), "") << "seed " << seed;
  }
}

TEST(Admission, CopiesNoRecordsWhereNothingChanges) {
  for (Compression compression : codec::kCompressions) {
    Bytes batch = Three(compression);
    auto admitted = Admit(batch, {});
    ASSERT_TRUE(admitted) << admitted.error();
    EXPECT_EQ(admitted->front.data(), batch.data());
    EXPECT_EQ(admitted->rest.data(), batch.data() + records::kHeaderBytes);
  }
}

TEST(Admission, StampsTheAppendTimeWithoutCopyingRecords) {
  Bytes batch = Three(Compression::kZstd);
  auto admitted = Admit(batch, {.stamps_append_time = true});
  ASSERT_TRUE(admitted) << admitted.error();
  EXPECT_EQ(admitted->rest.data(), batch.data() + records::kHeaderBytes);
  Bytes written = Join(admitted->Stamped(Offset(5), LeaderEpoch(1)));
  auto header = records::ParseBatch(written.view());
  ASSERT_TRUE(header) << header.error();
  EXPECT_TRUE(header->has_append_time());
  EXPECT_EQ(header->max_timestamp, kNow);
}

TEST(Admission, RejectsMalformedCompressedRecordsInEveryTopic) {
  const AdmissionRules topics[] = {{},
                                   {.stamps_append_time = true},
                                   {.compression = Compression::kGzip},
                                   {.compression = Compression::kNone}};
  const std::string records = RecordsOfThree();
  for (Compression compression : codec::kCompressions) {
    const std::string stream = codec::Compress(compression, records);
    const std::pair<const char*, Bytes> batches[] = {
        {"too few claimed", Claiming(1, compression, stream)},
        {"too many claimed", Claiming(4, compression, stream)},
        {"truncated", Claiming(3, compression, stream.substr(0, stream.size() - 1))},
        {"no stream", Claiming(3, compression, "no stream at all")},
        {"half a record",
         Claiming(3, compression, codec::Compress(compression, records.substr(0, 22)))}};
    for (const auto& [what, batch] : batches) {
      for (const AdmissionRules& rules : topics) {
        const auto admitted = Admit(batch, rules);
        ASSERT_FALSE(admitted) << codec::NameOf(compression) << ": " << what;
        EXPECT_EQ(admitted.error().code, ErrorCode::kInvalidRecord) << admitted.error();
      }
    }
  }
}

TEST(Admission, RejectsWrongOffsetDeltasUnlessItRecompresses) {
  std::string records = RecordsOfThree();
  constexpr size_t kFirstOffsetDeltaAt = 3;
  records[kFirstOffsetDeltaAt] = 14;
  for (Compression compression : codec::kCompressions) {
    const Bytes batch = Claiming(3, compression, codec::Compress(compression, records));
    const auto refused = Admit(batch, {});
    ASSERT_FALSE(refused) << codec::NameOf(compression);
    EXPECT_EQ(refused.error().code, ErrorCode::kInvalidRecord);
    EXPECT_TRUE(refused.error().message.contains("has offset delta 7; it must be 0"));
    const auto other = compression == Compression::kLz4 ? Compression::kZstd : Compression::kLz4;
    const auto admitted = Admit(batch, {.compression = other});
    ASSERT_TRUE(admitted) << admitted.error();
    EXPECT_EQ(Join({admitted->front, admitted->rest}), Three(other));
  }
}

TEST(Admission, RewritesAFramingThatSomeClientsCannotRead) {
  const std::string records = RecordsOfThree();
  for (Compression compression : {Compression::kGzip, Compression::kSnappy, Compression::kZstd}) {
    const std::string joined = codec::Compress(compression, records.substr(0, 10)) +
                               codec::Compress(compression, records.substr(10));
    auto admitted = Admit(Claiming(3, compression, joined), {});
    ASSERT_TRUE(admitted) << admitted.error();
    EXPECT_EQ(Join({admitted->front, admitted->rest}), Three(compression));
  }
}

TEST(Admission, NamesEveryBadRecordAndLetsATimestampDecideTheCode) {
  auto rejection = [](const AdmissionRules& rules) {
    return Prevalidate(Three(Compression::kLz4), Origin::kClient, rules, kPlenty, kNow).error();
  };
  const BatchRejection key = rejection({.needs_keys = true});
  EXPECT_EQ(key.code, ErrorCode::kInvalidRecord);
  ASSERT_EQ(key.record_errors.size(), 1u);
  EXPECT_TRUE(key.record_errors.at(1).contains("has no key"));
  LogOptions options;
  options.admission = {.timestamp_before_max_ms = 999, .needs_keys = true};
  const BatchRejection both = rejection(options.admission);
  EXPECT_EQ(both.code, ErrorCode::kInvalidTimestamp);
  ASSERT_EQ(both.record_errors.size(), 2u);
  EXPECT_TRUE(both.record_errors.at(2).contains("has timestamp"));
  EXPECT_EQ(RecordErrorsOf(Three(), Origin::kClient, options, kNow), both.record_errors);
}

TEST(Admission, NamesABoundedNumberOfBadRecords) {
  records::BatchBuilder builder;
  for (int i = 0; i < 10'050; ++i) builder.Add(kNow, std::nullopt, "");
  const BatchRejection rejection =
      Prevalidate(builder.Build(), Origin::kClient, {.needs_keys = true}, kPlenty, kNow).error();
  EXPECT_EQ(rejection.record_errors.size(), 10'000u);
  EXPECT_NE(rejection.record_errors.at(99), "");
  EXPECT_EQ(rejection.record_errors.at(100), "");
  EXPECT_TRUE(rejection.message.contains("10050 of its records")) << rejection;
}

// Some clients send zeros there.
TEST(Admission, AsksForNoEpochAndNoSequenceWithoutAProducer) {
  for (auto [epoch, sequence] : {std::pair(0, 0), std::pair(-1, 0), std::pair(0, -1)}) {
    records::BatchBuilder builder;
    builder.Add(kNow, "key", "value");
    builder.SetProducer(kNoProducer, ProducerEpoch(static_cast<int16_t>(epoch)), sequence);
    auto admitted = Admit(builder.Build(), {});
    EXPECT_TRUE(admitted) << admitted.error();
  }
}

// As old clients send it; nobody would find its records by their time.
TEST(Admission, ReadsTheTimeOfCompressedRecordsWhereTheHeaderHasNone) {
  BatchHeader header = *records::ParseBatch(Three(Compression::kZstd).view());
  header.max_timestamp = {-1};
  Bytes batch = Three(Compression::kZstd);
  auto admitted =
      Admit(records::AssembleBatch(header, batch.view().substr(records::kHeaderBytes)), {});
  ASSERT_TRUE(admitted) << admitted.error();
  EXPECT_EQ(admitted->header.max_timestamp, kNow);
}

// What a mirror read from a topic of append times.
TEST(Admission, LetsTheTopicSayWhoseTimesTheyAre) {
  for (Compression compression : {Compression::kNone, Compression::kGzip}) {
    BatchHeader header = *records::ParseBatch(Three(compression).view());
    header.attributes |= records::kAppendTimeBit;
    header.max_timestamp.ms = kNow.ms + 5000;
    Bytes batch = Three(compression);
    auto admitted =
        Admit(records::AssembleBatch(header, batch.view().substr(records::kHeaderBytes)), {});
    ASSERT_TRUE(admitted) << admitted.error();
    EXPECT_FALSE(admitted->header.has_append_time());
    EXPECT_EQ(admitted->header.max_timestamp, kNow);
  }
}

TEST(Admission, SaysWhatIsWrongAndWhatWouldBeRight) {
  Bytes contents = Bytes::FromString(std::string(Three().view().substr(records::kHeaderBytes)));
  auto with = [&](const std::function<void(BatchHeader&)>& change) {
    BatchHeader header = *records::ParseBatch(Three().view());
    change(header);
    return records::AssembleBatch(header, contents.view());
  };
  struct {
    Bytes batch;
    AdmissionRules rules;
    ErrorCode code;
    const char* says;
  } const table[] = {
      {Three(),
       {.needs_keys = true},
       ErrorCode::kInvalidRecord,
       "record 1 of the batch has no key"},
      {Three(Compression::kSnappy),
       {.needs_keys = true},
       ErrorCode::kInvalidRecord,
       "record 1 of the batch has no key"},
      {Three(),
       {.timestamp_before_max_ms = 999},
       ErrorCode::kInvalidTimestamp,
       "record 2 of the batch has timestamp 1699999999000; it must be at most 999 ms before"},
      {Three(Compression::kLz4),
       {.timestamp_before_max_ms = 999},
       ErrorCode::kInvalidTimestamp,
       "message.timestamp.before.max.ms"},
      {with([](BatchHeader& header) { header.base_timestamp.ms = kNow.ms + 3'600'001; }),
       {},
       ErrorCode::kInvalidTimestamp,
       "the batch has timestamp 1700003600001; it must be at most 3600000 ms after"},
      {with([](BatchHeader& header) { header.attributes = 0x20; }),
       {},
       ErrorCode::kInvalidRecord,
       "control batch"},
      {with([](BatchHeader& header) { header.attributes = 0x10; }),
       {},
       ErrorCode::kInvalidRecord,
       "transactional"},
      {with([](BatchHeader& header) { header.attributes = 0x40; }),
       {},
       ErrorCode::kInvalidRecord,
       "delete horizon"},
      {with([](BatchHeader& header) { header.attributes = 6; }),
       {},
       ErrorCode::kUnsupportedCompressionType,
       "compression 6"},
      {with([](BatchHeader& header) { header.magic = 1; }),
       {},
       ErrorCode::kUnsupportedForMessageFormat,
       "magic 1"},
      {with([](BatchHeader& header) { header.last_offset_delta = 3; }),
       {},
       ErrorCode::kInvalidRecord,
       "delta must be 2"},
      {with([](BatchHeader& header) { header.count = 4, header.last_offset_delta = 3; }),
       {.compression = Compression::kZstd},
       ErrorCode::kInvalidRecord,
       "record 3 of the batch has no lawful length"},
      {with([](BatchHeader& header) {
         header.producer_id = ProducerId(1), header.producer_epoch = ProducerEpoch(0);
       }),
       {},
       ErrorCode::kInvalidRecord,
       "base sequence -1"},
  };
  for (const auto& row : table) {
    auto refused = Admit(row.batch, row.rules);
    ASSERT_FALSE(refused) << row.says;
    EXPECT_EQ(refused.error().code, row.code) << refused.error();
    EXPECT_TRUE(refused.error().message.contains(row.says)) << refused.error();
  }
}

TEST(Admission, MeasuresTheBatchInTheTopicsCompressionToo) {
  records::BatchBuilder builder;
  builder.Add(kNow, "key", std::string(10'000, 'x'));
  Bytes plain = builder.Build();
  Bytes packed = records::Repacked(*records::ParseBatch(plain.view()),
                                   plain.view().substr(records::kHeaderBytes), Compression::kZstd,
                                   codec::kUsualLevel);
  ASSERT_LT(packed.size(), 500u);
  EXPECT_TRUE(Admit(packed, {}, 500));
  auto refused = Admit(packed, {.compression = Compression::kNone}, 500);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kMessageTooLarge);
  EXPECT_TRUE(refused.error().message.contains("in the topic's compression")) << refused.error();
  // And as it comes, though it would be small in the topic's compression.
  EXPECT_FALSE(Admit(plain, {.compression = Compression::kZstd}, 500));
}

TEST(Admission, TriesAsHardAsTheTopicSays) {
  std::string value;
  for (int i = 0; i < 3000; ++i) value += std::to_string(i * i % 977) + ' ';
  records::BatchBuilder builder;
  builder.Add(kNow, "key", value);
  Bytes plain = builder.Build();
  auto fast = Admit(plain, {.compression = Compression::kGzip, .compression_level = 1});
  auto small = Admit(plain, {.compression = Compression::kGzip, .compression_level = 9});
  ASSERT_TRUE(fast && small);
  EXPECT_LT(small->rest.size(), fast->rest.size());
}

TEST(Admission, LeavesACoordinatorsMarkersAsTheyAre) {
  records::BatchBuilder builder;
  builder.Add(kNow, std::nullopt, "marker");
  builder.SetProducer(ProducerId(1), ProducerEpoch(0), records::kNoSequence);
  builder.SetAttributes(0x30);
  Bytes marker = builder.Build();
  auto admitted = AdmitFromProducer(
      marker, Origin::kCoordinator,
      {.timestamp_before_max_ms = 0, .compression = Compression::kZstd, .needs_keys = true},
      kPlenty, {kNow.ms + 10});
  ASSERT_TRUE(admitted) << admitted.error();
  EXPECT_EQ(Join({admitted->front, admitted->rest}), marker);
}

TEST(Admission, TakesRecordsThatCompressVeryWellUpToAGibibyte) {
  EXPECT_TRUE(Admit(Zeroes(1023), {.needs_keys = true}));
  EXPECT_TRUE(Admit(Zeroes(17), {.compression = Compression::kSnappy}));
  const auto refused = Admit(Zeroes(1024), {});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kMessageTooLarge);
  EXPECT_TRUE(refused.error().message.contains("1073741824 bytes when they are decompressed"))
      << refused.error();
}

TEST(Admission, TakesNoMoreKeysThanCompactionHolds) {
  const Bytes batch = Zeroes(128, /*is_key=*/true);
  EXPECT_TRUE(Admit(batch, {}));
  const auto refused = Admit(batch, {.needs_keys = true});
  ASSERT_FALSE(refused);
  EXPECT_TRUE(refused.error().message.contains("the keys of the batch")) << refused.error();
}

TEST(Admission, TakesNoBatchThatReplicationCannotCarry) {
  constexpr int32_t kUnlimited = std::numeric_limits<int32_t>::max();
  const Bytes large = Bytes::FromString(std::string(records::kBatchBytesMax + 1, '\0'));
  for (const auto& refused : {Admit(large, {}, kUnlimited),
                              Admit(Zeroes(127), {.compression = Compression::kNone}, kUnlimited),
                              AdmitFromProducer(large, Origin::kCoordinator, {}, kPlenty, kNow)}) {
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::kMessageTooLarge);
    EXPECT_TRUE(refused.error().message.contains("replication carries at most 133169152"))
        << refused.error();
  }
}

// Beside the strand, and before it comes to the log, which then finds it as it should be.
TEST(Admission, OfWhatWasPackedBeforeChangesNothingButStamps) {
  for (bool stamps : {false, true}) {
    const AdmissionRules rules{.stamps_append_time = stamps,
                               .timestamp_before_max_ms = 5000,
                               .compression = Compression::kZstd};
    Bytes batch = Three(Compression::kGzip);
    ASSERT_TRUE(NeedsPrevalidation(Three(), rules));
    EXPECT_FALSE(NeedsPrevalidation(Three(), {}));
    auto packed = Prevalidate(batch, Origin::kClient, rules, kPlenty, kNow);
    ASSERT_TRUE(packed) << packed.error();
    auto one = AdmitFromProducer(*packed, Origin::kClient, rules, kPlenty, kNow);
    auto other = AdmitFromProducer(Three(), Origin::kClient, rules, kPlenty, kNow);
    ASSERT_TRUE(one && other);
    EXPECT_EQ(Join({one->front, one->rest}), Join({other->front, other->rest}));
    EXPECT_EQ(one->rest.data(), packed->data() + records::kHeaderBytes) << "packed twice";
  }
  const AdmissionRules keys{.compression = Compression::kZstd, .needs_keys = true};
  EXPECT_EQ(Prevalidate(Three(), Origin::kClient, keys, kPlenty, kNow).error().code,
            ErrorCode::kInvalidRecord);
}

TEST(Admission, OfARetryTellsWhenItsOriginalWasAppended) {
  LogOptions options;
  options.admission.stamps_append_time = true;
  options.admission.compression = Compression::kSnappy;
  LogFixture t(options);
  t.Open();
  auto append = [&](int32_t sequence, int64_t now) {
    return t.log->AppendAsLeader(BatchFrom(7, 0, sequence, 3), LeaderEpoch(1), Origin::kClient,
                                 {now});
  };
  ASSERT_TRUE(append(0, 5000));
  ASSERT_TRUE(append(3, 6000));
  auto again = append(0, 9000);
  ASSERT_TRUE(again) << again.error();
  EXPECT_TRUE(again->duplicate);
  EXPECT_EQ(again->first, Offset(0));
  EXPECT_EQ(again->append_time, WallTime{5000});
  t.world.RunAll();
  auto read = t.Read(0, 6);
  ASSERT_TRUE(read) << read.error();
  records::BatchRun run(*read);
  for (int64_t now : {5000, 6000}) {
    auto batch = run.Next();
    ASSERT_TRUE(batch && *batch);
    const auto& [header, bytes] = **batch;
    EXPECT_EQ(header.compression(), Compression::kSnappy);
    EXPECT_EQ(header.leader_epoch, LeaderEpoch(1));
    auto contents = records::Contents::Of(header, bytes);
    ASSERT_TRUE(contents) << contents.error();
    auto record = contents->Records().Next();
    EXPECT_EQ((**record).timestamp, WallTime{now});
    EXPECT_EQ((**record).value, "value");
  }
}

TEST(Admission, ForgetsProducersInALogAsLongAsItIsTold) {
  LogOptions options;
  options.admission.forgets_producers_after = std::chrono::seconds(64);
  LogFixture t(options);
  t.Open();
  auto append = [&](int64_t producer, int32_t sequence, int64_t now) {
    t.world.now = {now * 1'000'000};
    // The wall clock jumps ten days ahead, and back, which is no reason to forget anybody.
    const WallTime wall{now == 60'000 ? 864'000'000 : now};
    return t.log->AppendAsLeader(BatchFrom(producer, 0, sequence), LeaderEpoch(1), Origin::kClient,
                                 wall);
  };
  ASSERT_TRUE(append(7, 0, 1000));
  ASSERT_TRUE(append(8, 0, 2000));
  auto known = append(7, 0, 60'000);
  ASSERT_TRUE(known) << known.error();
  EXPECT_TRUE(known->duplicate);
  ASSERT_TRUE(append(8, 1, 60'000));
  auto forgotten = append(7, 0, 70'000);
  ASSERT_TRUE(forgotten) << forgotten.error();
  EXPECT_FALSE(forgotten->duplicate);
  auto still_known = append(8, 1, 70'000);
  ASSERT_TRUE(still_known) << still_known.error();
  EXPECT_TRUE(still_known->duplicate);
}

}  // namespace
}  // namespace weir::log
