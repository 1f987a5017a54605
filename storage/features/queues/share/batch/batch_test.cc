// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "storage/features/queues/share/batch/dead_letter_batch.h"
#include "storage/features/queues/share/batch/delay_header.h"
#include "storage/features/queues/share/batch/slice_scan.h"
#include "storage/features/queues/share/batch/trimmed_batches.h"
#include "storage/features/queues/share/core/headers.h"

namespace weir::share {
namespace {

using records::Compression;
using Spans = std::vector<LogSlice::Span>;

struct Message {
  std::optional<std::string> key;
  std::string value;
  std::vector<records::Header> headers;
};

bool Has(const std::string& text, const char* part) { return text.contains(part); }

std::string Incompressible(size_t size) {
  std::mt19937 random(1);
  std::string bytes;
  while (bytes.size() < size) bytes += static_cast<char>(random());
  return bytes;
}

class ShareBatchTest : public testing::Test {
 protected:
  // As the log has it in memory: the header is a piece of its own. `holes` offsets at its end have
  // lost their records.
  void Append(const std::vector<Message>& messages, Compression compression = Compression::kNone,
              int16_t attributes = 0, int32_t holes = 0) {
    records::BatchBuilder builder;
    builder.SetAttributes(attributes);
    for (const Message& each : messages)
      builder.Add(kTimestamp, each.key, each.value, each.headers);
    const Bytes plain = builder.Build();
    records::BatchHeader header = records::ParseHeader(plain.view()).value();
    header.base_offset = end_;
    header.last_offset_delta += holes;
    const Bytes batch = records::Repacked(header, plain.view().substr(records::kHeaderBytes),
                                          compression, codec::kUsualLevel);
    log_.push_back(batch.Slice(0, records::kHeaderBytes));
    log_.push_back(batch.Slice(records::kHeaderBytes));
    end_ = header.end_offset();
  }
  BatchList Read(int64_t from = 0) const { return {Offset(from), end_, log_}; }

  // A line for each dead letter.
  std::string DeadLetters(const std::vector<share::Run>& dead) {
    const DeadLetterBatch built = BuildDeadLetters(dead, Read(), options_);
    if (!built.batch) return built.batch.error() + " to " + std::to_string(built.end.value());
    EXPECT_LE(built.batch->size(), options_.batch_bytes_max);
    const records::BatchHeader header = records::ParseBatch(built.batch->view()).value();
    compression_ = header.compression();
    const records::Contents contents = records::Contents::Of(header, *built.batch).value();
    records::RecordReader reader = contents.Records();
    std::string text;
    while (const auto record = reader.Next().value()) {
      text += std::string(record->key.value_or("null")) + "=" +
              std::string(record->value.value_or("null").substr(0, 8));
      for (auto [name, value] : record->headers) {
        if (name.starts_with(kDeadLetterPrefix)) name.remove_prefix(kDeadLetterPrefix.size());
        text += " " + std::string(name) + ":" + std::string(value.value_or("null"));
      }
      text += "\n";
    }
    return text + "to " + std::to_string(built.end.value());
  }

  static constexpr WallTime kTimestamp{5000};
  Pieces log_;
  Offset end_;
  // Of the last dead letters.
  Compression compression_ = Compression::kNone;
  DeadLetterOptions options_{"g", "jobs", PartitionIndex(3), true, 1000, WallTime{9000}};
};

TEST(DelayHeader, TakesMillisecondsAndRfc3339) {
  const auto due = [](std::string_view name, std::string_view value) {
    return DueTimeOf({name, value}, WallTime{5000}).value_or(WallTime{-1}).ms;
  };
  EXPECT_EQ(due(kDelayHeader, "250"), 5250);
  EXPECT_EQ(due(kDelayHeader, "18446744073709551615"), kDueMax.ms);
  EXPECT_EQ(due(kDeliverAtHeader, "1893456000000"), 1'893'456'000'000);
  EXPECT_EQ(due(kDeliverAtHeader, "2030-01-01T00:00:00Z"), 1'893'456'000'000);
  EXPECT_EQ(due(kDeliverAtHeader, "2030-01-01T02:00:00.0001+02:00"), 1'893'456'000'001);
  EXPECT_EQ(due(kDeliverAtHeader, "2030-01-01 02:00:00+0200"), 1'893'456'000'000);
  EXPECT_EQ(due(kDeliverAtHeader, "1893456000"), -1);
  EXPECT_EQ(due(kDeliverAtHeader, "1960-01-01T00:00:00Z"), 0);
  for (const char* bad :
       {"", "-5", "+5", " 5", "5s", "1.5", "2030-01-01", "2030-02-30T00:00:00Z"}) {
    EXPECT_EQ(due(kDelayHeader, bad), -1) << bad;
    EXPECT_EQ(due(kDeliverAtHeader, bad), -1) << bad;
  }
}

TEST_F(ShareBatchTest, FindsDelaysInEveryCompression) {
  const std::string large(300'000, 'x');
  for (const Compression compression : codec::kCompressions) {
    log_.clear();
    end_ = {};
    Append({{"a", "weir-delay-ms"},
            {large, large, {{large, large}, {"weir-delay-ms", "10"}}},
            {"a", "", {{"weir-deliver-at", "7000"}, {"weir-delay-ms", "10"}}},
            {"a", "", {{"weir-deliver-at-x", "7000"}}}},
           compression);
    EXPECT_EQ(ScanSlice(Read(), {}).slice.spans, (Spans{{Offset(0), Offset(1)},
                                                        {Offset(1), Offset(2), 0, WallTime{5010}},
                                                        {Offset(2), Offset(3), 0, WallTime{7000}},
                                                        {Offset(3), Offset(4)}}));
    EXPECT_FALSE(TryScanSliceQuickly(Read(), {}));
    // What the share partition knows already is not decompressed again.
    EXPECT_TRUE(TryScanSliceQuickly(Read(), {.frontier = end_}));
  }
}

TEST_F(ShareBatchTest, ReportsAMalformedDelayAndDoesNotDelayItsRecord) {
  Append({{"a", "", {{"weir-delay-ms", std::nullopt}}}, {"a", "", {{"weir-delay-ms", "5\ns"}}}});
  const ScannedSlice scanned = TryScanSliceQuickly(Read(), {}).value();
  EXPECT_EQ(scanned.slice.spans, (Spans{{Offset(0), Offset(2)}}));
  EXPECT_EQ(scanned.bad_header_count, 2);
  EXPECT_EQ(scanned.bad_header_error,
            "offset 1: header weir-delay-ms is '5?s'; it must be a number of milliseconds as text, "
            "such as 30000");
}

TEST_F(ShareBatchTest, HashesKeysAsStoredPagesHaveThem) {
  Append({{"a"}, {std::nullopt}, {""}}, Compression::kLz4);
  const Spans spans = TryScanSliceQuickly(Read(), {.hashes_keys = true}).value().slice.spans;
  ASSERT_EQ(spans.size(), 3u);
  EXPECT_EQ(spans[0].key.value(), 0xaf63dc4c8601ec8c);
  EXPECT_EQ(spans[1].key, kNoKey);
  EXPECT_NE(spans[2].key, kNoKey);
}

TEST_F(ShareBatchTest, LeavesOutMarkersAndHolesAndSelectsWholeBatches) {
  constexpr int16_t kControl = 0x30;
  Append({{"a"}, {"b"}});
  Append({{"marker"}}, Compression::kNone, kControl);
  Append({{"c"}}, Compression::kZstd, 0, /*holes=*/2);
  Append({{"d"}});
  const BatchList batches = Read(1);
  EXPECT_EQ(
      ScanSlice(batches, {.frontier = end_}).slice.spans,
      (Spans{{Offset(1), Offset(2), 0}, {Offset(3), Offset(4), 1}, {Offset(6), Offset(7), 2}}));
  EXPECT_EQ(Join(batches.Select({{0, 1, 2}})),
            Join({log_[0], log_[1], log_[4], log_[5], log_[6], log_[7]}));
}

TEST_F(ShareBatchTest, EndsASliceWithinABatchOfVeryManyKeys) {
  Append(std::vector<Message>(kSliceSpansMax + 5, {"a"}));
  const LogSlice first = ScanSlice(Read(), {.hashes_keys = true}).slice;
  EXPECT_EQ(first.end, Offset(kSliceSpansMax));
  EXPECT_EQ(ScanSlice(Read(kSliceSpansMax), {first.end, true}).slice.spans.size(), 5u);
}

TEST_F(ShareBatchTest, CopiesARecordWithItsOwnHeadersIntoItsDeadLetter) {
  Append({{"a", "ok"},
          {"b", "bad", {{"trace", "7"}, {kDeadLetterGroupHeader, "earlier"}, {kDelayHeader, "9"}}}},
         Compression::kGzip);
  Append({{std::nullopt, "worse"}});
  EXPECT_EQ(DeadLetters({{Offset(1), Offset(2), RecordState::kRejected, 1},
                         {Offset(2), Offset(9), RecordState::kExhausted, 5}}),
            "b=bad trace:7 topic:jobs partition:3 offset:1 group:g delivery.count:1 "
            "message:Offset rejected by client.\n"
            "null=worse topic:jobs partition:3 offset:2 group:g delivery.count:5 "
            "message:Offset delivery count exceeded the threshold.\nto 3");
}

TEST_F(ShareBatchTest, SaysWhyADeadLetterLacksItsRecord) {
  Append({{"a", "x"}}, Compression::kNone, 0, 1);
  const std::vector<share::Run> dead = {{Offset(0), Offset(2), RecordState::kRejected, 1}};
  EXPECT_PRED2(Has, DeadLetters(dead), "null=null topic:jobs partition:3 offset:1");
  EXPECT_PRED2(Has, DeadLetters(dead),
               "omitted:the record was deleted by retention or compaction\nto 2");
  options_.copies_records = false;
  EXPECT_PRED2(Has, DeadLetters(dead),
               "omitted:errors.deadletterqueue.copy.record.enable is false");
}

TEST_F(ShareBatchTest, CompressesADeadLetterAsItsSourceOrAsItMustAndNeverEmptiesIt) {
  Append({{"a", std::string(600, 'x')}}, Compression::kLz4);
  Append({{"b", std::string(50'000, 'y')}, {"c", Incompressible(1000)}});
  const auto from = [this](int64_t first) {
    return DeadLetters({{Offset(first), Offset(3), RecordState::kRejected, 1}});
  };
  EXPECT_PRED2(Has, from(0), "client.\nto 1");
  EXPECT_EQ(compression_, Compression::kLz4);
  EXPECT_PRED2(Has, from(1), "b=yyyyyyyy");
  EXPECT_EQ(compression_, Compression::kZstd);
  EXPECT_PRED2(Has, from(2), "takes 1000; raise max.message.bytes of that topic to 3");
}

TEST_F(ShareBatchTest, HoldsTheRecordsOfAMalformedBatch) {
  log_ = {records::AssembleBatch({.last_offset_delta = 1, .count = 2}, "garbage")};
  end_ = Offset(2);
  EXPECT_PRED2(Has, DeadLetters({{Offset(0), Offset(1), RecordState::kRejected, 1}}),
               "it gets an empty dead letter to 2");
}

TEST_F(ShareBatchTest, TrimsBatchesToTheAcquiredRecordsInEveryCompression) {
  const std::string bytes = Incompressible(10'000);
  std::vector<Message> messages;
  for (size_t i = 0; i < 10; ++i)
    messages.push_back({"k", bytes.substr(i * 1000, 1000), {{"h", "v"}}});
  const std::vector<AcquiredRange> acquired = {{Offset(2), Offset(2)}, {Offset(8), Offset(28)}};
  for (const Compression compression : codec::kCompressions) {
    log_.clear();
    end_ = {};
    for (int i = 0; i < 3; ++i) Append(messages, compression);
    EXPECT_EQ(IsQuickToTrim(log_, acquired), compression == Compression::kNone);
    records::BatchRun run(Join(TrimBatches(log_, acquired)));
    const records::BatchRun::Batch first = run.Next().value().value();
    const records::Contents contents = records::Contents::Of(first.header, first.bytes).value();
    records::RecordReader reader = contents.Records();
    for (const int64_t offset : {2, 8, 9}) {
      const Message& sent = messages[static_cast<size_t>(offset)];
      EXPECT_EQ(reader.Next().value(),
                (records::Record{Offset(offset), kTimestamp, "k", sent.value, sent.headers}));
    }
    EXPECT_EQ(first.header.count, 3);
    // One is acquired whole, and trimming the last would save little.
    EXPECT_EQ(run.Next().value().value().bytes, Join({log_[2], log_[3]}));
    EXPECT_EQ(run.Next().value().value().bytes, Join({log_[4], log_[5]}));
  }
}

}  // namespace
}  // namespace weir::share
