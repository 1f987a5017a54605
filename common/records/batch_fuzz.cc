// SPDX-License-Identifier: Apache-2.0
// Any bytes as record batches: from a producer, from a leader, from a disk.
#include <glog/logging.h>

#include <optional>
#include <string>
#include <vector>

#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/batch_rewriter.h"
#include "common/records/contents.h"
#include "common/records/record_reader.h"
#include "common/records/record_scanner.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr size_t kContentsMax = size_t{64} << 10;

std::string Batch(int records, bool idempotent) {
  records::BatchBuilder builder;
  for (int i = 0; i < records; ++i) {
    records::Header headers[] = {{"header", "value"}};
    builder.Add({1000 + i}, i % 2 == 0 ? std::nullopt : std::optional<std::string_view>("key"),
                std::string(static_cast<size_t>(i) * 3, 'v'),
                std::span<const records::Header>(headers, static_cast<size_t>(i % 2)));
  }
  if (idempotent) builder.SetProducer(ProducerId(7), ProducerEpoch(0), 5);
  return builder.Build().ToString();
}

std::string Packed(records::Compression compression) {
  std::string plain = Batch(6, true);
  auto header = records::ParseHeader(plain);
  return records::Repacked(*header, std::string_view(plain).substr(records::kHeaderBytes),
                           compression, codec::kUsualLevel)
      .ToString();
}

// What could be read, compressed or not, can be packed otherwise and reads the same.
void Repack(const records::BatchHeader& header, std::string_view batch) {
  auto contents =
      records::Contents::Of(header, Bytes::FromString(std::string(batch)), kContentsMax);
  if (!contents) return;
  records::RecordReader reader = contents->Records();
  while (true) {
    auto record = reader.Next();
    if (!record || !*record) break;
  }
  Bytes again = records::Repacked(header, contents->bytes().view(), records::Compression::kLz4,
                                  codec::kUsualLevel);
  auto repacked = records::ParseBatch(again.view());
  CHECK(repacked) << repacked.error();
  auto same = records::Contents::Of(*repacked, again, kContentsMax);
  CHECK(same) << same.error();
  CHECK(same->bytes() == contents->bytes());
}

std::optional<std::vector<records::Record>> RecordsIn(const Answer<records::Contents>& contents) {
  if (!contents) return std::nullopt;
  std::vector<records::Record> all;
  records::RecordReader reader = contents->Records();
  auto record = reader.Next();
  for (; record && *record; record = reader.Next()) all.push_back(std::move(**record));
  return record ? std::optional(std::move(all)) : std::nullopt;
}

// One step sees what two do, and ends with the same error.
void CompareScans(const records::BatchHeader& header, std::string_view batch) {
  constexpr auto kIncreasing = records::RecordScanner::OffsetDeltas::kIncreasing;
  records::RecordScanner fast(header, batch, kIncreasing, kContentsMax);
  records::RecordScanner slow(header, batch, kIncreasing, kContentsMax);
  for (records::ScannedRecord seen; fast.ScanNext(&seen);) {
    const records::RecordPrefix prefix = slow.Next().value();
    const records::RecordBody body = slow.ScanBody().value();
    CHECK(seen == (records::ScannedRecord{prefix, body}));
  }
  CHECK(!slow.Next() || !slow.ScanBody());
  CHECK_EQ(fast.error().has_value(), slow.error().has_value());
  if (fast.error()) CHECK_EQ(fast.error()->message, slow.error()->message);
}

// The scanner accepts exactly what the reader does, and the rewriter keeps every record.
void Stream(records::BatchHeader header, std::string_view batch) {
  CompareScans(header, batch);
  if (header.count == 0) return;
  const auto contents =
      records::Contents::Of(header, Bytes::FromString(std::string(batch)), kContentsMax);
  const auto expected = RecordsIn(contents);
  constexpr auto kIncreasing = records::RecordScanner::OffsetDeltas::kIncreasing;
  records::RecordScanner scanner(header, batch, kIncreasing, kContentsMax);
  std::string keys;
  while (scanner.Next()) scanner.ScanBody(&keys);
  CHECK_EQ(!scanner.error(), expected.has_value());
  if (!expected) return;
  std::string expected_keys;
  for (const records::Record& record : *expected) expected_keys += record.key.value_or("");
  CHECK(keys == expected_keys);

  records::RecordScanner source(header, batch);
  header.base_timestamp = {12'345};
  records::BatchRewriter rewriter(header, codec::kUsualLevel, records::kBatchBytesMax);
  while (const auto record = source.Next()) CHECK(rewriter.Add(*record, source));
  const Bytes rewritten = rewriter.Finish().value();
  const auto again =
      records::Contents::Of(records::ParseBatch(rewritten.view()).value(), rewritten);
  CHECK(RecordsIn(again) == expected);
}

void ReadAll(std::string_view bytes) {
  auto header = records::ParseHeader(bytes);
  if (!header || header->size() > bytes.size()) return;
  std::string_view batch = bytes.substr(0, header->size());
  Repack(*header, batch);
  Stream(*header, batch);
  // Few mutations of a compressed stream get as far as its records.
  if (header->compression() == records::Compression::kNone) {
    const Bytes packed = records::Repacked(*header, batch.substr(records::kHeaderBytes),
                                           records::Compression::kSnappy, codec::kUsualLevel);
    Stream(records::ParseHeader(packed.view()).value(), packed.view());
  }
  bool is_right = records::CheckRecords(*header, batch).has_value();
  records::RecordReader reader(*header, batch);
  int count = 0;
  auto record = reader.Next();
  for (; record && *record; record = reader.Next()) ++count;
  // What was found right is read to its end.
  if (is_right && header->compression() == records::Compression::kNone) {
    CHECK(record) << record.error();
    CHECK_EQ(count, header->count);
  }
}

void Feed(std::string_view bytes) {
  for (auto check : {records::BatchRun::Check::kHeaders, records::BatchRun::Check::kChecksums}) {
    records::BatchRun run(Bytes::FromString(std::string(bytes)), check);
    for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
      ReadAll((*batch)->bytes.view());
    }
  }
  ReadAll(bytes);
  // And as if whoever made it had also made the checksum.
  if (bytes.size() <= records::kChecksumCoversFrom) return;
  std::string sealed(bytes);
  codec::StoreBigEndian<uint32_t>(
      codec::Crc32c(std::string_view(sealed).substr(records::kChecksumCoversFrom)),
      sealed.data() + records::kChecksumCoversFrom - 4);
  if (records::ParseBatch(sealed)) ReadAll(sealed);
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {Batch(1, false), Batch(5, true), Batch(3, false) + Batch(2, true),
                    Packed(records::Compression::kGzip), Packed(records::Compression::kSnappy),
                    Packed(records::Compression::kLz4), Packed(records::Compression::kZstd)},
          .feed = Feed};
}

}  // namespace weir::fuzz
