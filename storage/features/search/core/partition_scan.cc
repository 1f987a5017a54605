// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/partition_scan.h"

#include <algorithm>
#include <deque>
#include <ranges>
#include <string>
#include <utility>

#include "storage/features/search/core/merge.h"
#include "storage/internal_client/batch/batch_contents.h"

namespace weir::search {
namespace {

using Batch = records::BatchRun::Batch;

constexpr size_t kReadBytesMax = 1 << 20;
// As much as it may have decompressed. The budget is only looked at between batches.
constexpr size_t kBatchJsonBytesMax = 127 << 20;
constexpr int kHeadersMax = 100;
constexpr int kSkippedMax = 10;
// A window in which compaction left nothing grows by this factor.
constexpr double kWindowGrowthMax = 64;
constexpr double kWindowMax = 1e15;
// Enough to grow a window over any gap, and to bisect it.
constexpr int kGapReadsMax = 64;

// A record with only the headers that a response may show.
struct Match {
  records::Record record;
  int32_t header_count = 0;
  // It holds no JSON until the match is shown.
  schema::DecodedRecord decoded;
};

Match MatchOf(const records::Record& record, schema::FieldDecoder* decoder) {
  const auto shown = record.headers | std::views::take(kHeadersMax);
  return {{record.offset, record.timestamp, record.key, record.value, {shown.begin(), shown.end()}},
          static_cast<int32_t>(record.headers.size()),
          {record, decoder}};
}

int32_t SizeOrNull(std::optional<std::string_view> bytes) {
  return bytes ? static_cast<int32_t>(bytes->size()) : -1;
}

void AddHeaders(const records::Record& record, size_t bytes_left, admin::v1::Record& out) {
  for (const records::Header& header : record.headers) {
    // A truncated name could be taken for another one.
    if (header.key.size() > bytes_left) return;
    bytes_left -= header.key.size();
    admin::v1::RecordHeader& added = *out.add_headers();
    added.set_key(std::string(header.key));
    added.set_value_size(SizeOrNull(header.value));
    if (header.value) added.set_value(std::string(header.value->substr(0, bytes_left)));
    bytes_left -= added.value().size();
  }
}

admin::v1::Record Truncated(const records::BatchHeader& batch, const Match& match,
                            size_t field_bytes) {
  const records::Record& record = match.record;
  admin::v1::Record out;
  out.set_offset(record.offset.value());
  out.set_timestamp_ms(record.timestamp.ms);
  if (record.key) out.set_key(std::string(record.key->substr(0, field_bytes)));
  out.set_key_size(SizeOrNull(record.key));
  if (record.value) out.set_value(std::string(record.value->substr(0, field_bytes)));
  out.set_value_size(SizeOrNull(record.value));
  AddHeaders(record, field_bytes, out);
  out.set_header_count(match.header_count);
  out.set_compression(std::string(codec::NameOf(batch.compression())));
  out.set_transactional(batch.is_transactional());
  return out;
}

}  // namespace

PartitionScan::PartitionScan(const Search& search, const RecordFilter& filter, int32_t partition,
                             Range range, Offset position, int64_t budget_bytes)
    : search_(search),
      filter_(filter),
      range_(range),
      budget_bytes_(budget_bytes),
      position_(IsNewestFirst(search) ? std::min(position, range.end)
                                      : std::max(position, range.start)) {
  result_.set_partition(partition);
  result_.set_first_position(position_.value());
}

bool PartitionScan::is_at_end() const {
  return IsNewestFirst(search_) ? position_ <= range_.start : position_ >= range_.end;
}

bool PartitionScan::has_budget() const {
  if (totals_.scanned_bytes() < budget_bytes_) return true;
  // Every call starts with a window of one offset, so it would never get across a long gap.
  return budget_bytes_ > 0 && !has_seen_batch_ && reads_ < kGapReadsMax;
}

Offset PartitionScan::WindowStart() const {
  const Offset start = std::max(range_.start, position_ - window_);
  if (position_ <= short_read_end_) return start;
  return std::max(start, short_read_end_ + (position_ - short_read_end_) / 2);
}

std::optional<PartitionScan::Read> PartitionScan::NextRead() const {
  if (is_full() || is_at_end() || !has_budget()) return std::nullopt;
  return Read{IsNewestFirst(search_) ? WindowStart() : position_, read_bytes_};
}

void PartitionScan::SkipTo(Offset next) {
  position_ = std::max(position_, std::min(next, range_.end));
}

void PartitionScan::Consume(const Fetched& fetched, schema::FieldDecoder* decoder) {
  decoder_ = decoder;
  std::vector<Batch> batches;
  // The log has verified the checksums.
  records::BatchRun run(fetched.batches, records::BatchRun::Check::kHeaders);
  for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
    batches.push_back(std::move(**batch));
  }
  // Reads grow, but not far beyond what is left of the budget.
  const auto left =
      static_cast<size_t>(std::max<int64_t>(budget_bytes_ - totals_.scanned_bytes(), 0));
  read_bytes_ = std::max(read_bytes_, std::min({read_bytes_ * 2, kReadBytesMax, left}));
  if (IsNewestFirst(search_)) {
    ConsumeBackwards(batches, fetched.next);
  } else {
    ConsumeForwards(batches, fetched.next);
  }
  totals_.set_scanned_bytes(totals_.scanned_bytes() + static_cast<int64_t>(fetched.read_bytes));
  ++reads_;
  decoder_ = nullptr;
}

void PartitionScan::ConsumeForwards(const std::vector<Batch>& batches, Offset next) {
  for (const Batch& batch : batches) {
    ScanBatch(batch, {position_, range_.end});
    SkipTo(batch.header.end_offset());
    if (!NextRead()) return;
  }
  SkipTo(next);
}

void PartitionScan::ConsumeBackwards(const std::vector<Batch>& batches, Offset next) {
  const Offset from = WindowStart();
  const Offset to = position_;
  if (next < to) {
    short_read_end_ = next;
    return;
  }
  size_t window_bytes = 1;
  for (const Batch& batch : batches | std::views::reverse) {
    if (batch.header.base_offset >= to) continue;
    ScanBatch(batch, {range_.start, position_});
    position_ = std::max(batch.header.base_offset, range_.start);
    window_bytes += batch.bytes.size();
    if (!NextRead()) return;
  }
  position_ = std::min(position_, from);
  // The next window should fill half a read, if records there are as large as they were here.
  const double growth = static_cast<double>(read_bytes_) / 2 / static_cast<double>(window_bytes);
  const double window = static_cast<double>(to - position_) * std::min(growth, kWindowGrowthMax);
  window_ = static_cast<int64_t>(std::clamp(window, 1.0, kWindowMax));
}

void PartitionScan::ScanBatch(const Batch& batch, Range range) {
  has_seen_batch_ = true;
  if (batch.header.is_control() || batch.header.count == 0) return;
  if (IsBeforeTimeRange(search_, batch.header.max_timestamp.ms)) return;
  const auto contents = storage::BoundedContents(batch);
  if (!contents) return Skip(batch.header, contents.error());
  const int64_t growth = std::ssize(contents->bytes()) - std::ssize(batch.bytes);
  totals_.set_scanned_bytes(totals_.scanned_bytes() + std::max<int64_t>(growth, 0));

  // One match more than fits tells where the next page begins.
  const int wanted = search_.page_size() - result_.records_size() + 1;
  const bool is_newest_first = IsNewestFirst(search_);
  std::deque<Match> matches;
  size_t tested_bytes = 0;
  records::RecordReader reader = contents->Records();
  while (is_newest_first || std::ssize(matches) < wanted) {
    auto record = reader.Next();
    if (!record) Skip(batch.header, record.error());
    if (!record || !*record || (*record)->offset >= range.end) break;
    if ((*record)->offset < range.start) continue;
    totals_.set_scanned_records(totals_.scanned_records() + 1);
    if (!IsInTimeRange(search_, (*record)->timestamp.ms)) continue;
    schema::DecodedRecord decoded(**record, decoder_);
    if (filter_.Matches(**record, decoded)) matches.push_back(MatchOf(**record, decoder_));
    if (std::ssize(matches) > wanted) matches.pop_front();
    if (Count(decoded, tested_bytes)) continue;
    Skip(batch.header, {ErrorCode::kMessageTooLarge, "its records have more than 127 MiB as JSON"});
    break;
  }
  if (is_newest_first) std::ranges::reverse(matches);
  const auto field_bytes = static_cast<size_t>(search_.max_field_bytes());
  size_t shown_bytes = 0;
  for (; !matches.empty() && !is_full(); matches.pop_front()) {
    admin::v1::Record record = Truncated(batch.header, matches.front(), field_bytes);
    matches.front().decoded.Show(field_bytes, record);
    if (!Count(matches.front().decoded, shown_bytes)) return StopBefore(search_, record, result_);
    Add(std::move(record));
  }
}

bool PartitionScan::Count(const schema::DecodedRecord& decoded, size_t& decoded_bytes) {
  totals_.set_scanned_bytes(totals_.scanned_bytes() + static_cast<int64_t>(decoded.cost_bytes()));
  decoded_bytes += decoded.cost_bytes();
  return decoded_bytes <= kBatchJsonBytesMax;
}

void PartitionScan::Skip(const records::BatchHeader& header, const Refusal& why) {
  admin::v1::PartitionError& error = *totals_.add_skipped();
  error.set_partition(result_.partition());
  error.set_reason(std::string(NameOf(why.code)));
  error.set_message("offsets " + std::to_string(header.base_offset.value()) + " to " +
                    std::to_string(header.last_offset().value()) + ": " + why.message);
  // A failed attempt costs time too, and the budget bounds the list.
  totals_.set_scanned_bytes(totals_.scanned_bytes() + budget_bytes_ / kSkippedMax + 1);
}

void PartitionScan::Add(admin::v1::Record record) {
  record.set_partition(result_.partition());
  page_bytes_ += record.ByteSizeLong();
  const bool fits = result_.records_size() < search_.page_size() && page_bytes_ <= kPageBytesMax;
  if (fits || result_.records().empty()) {
    *result_.add_records() = std::move(record);
  } else {
    StopBefore(search_, record, result_);
  }
}

void PartitionScan::Finish(node::v1::ScanResponse& response) && {
  if (!is_full()) {
    result_.set_position(position_.value());
    result_.set_reached_end(is_at_end());
  }
  *response.add_partitions() = std::move(result_);
  response.mutable_skipped()->MergeFrom(totals_.skipped());
  response.set_scanned_bytes(response.scanned_bytes() + totals_.scanned_bytes());
  response.set_scanned_records(response.scanned_records() + totals_.scanned_records());
}

}  // namespace weir::search
