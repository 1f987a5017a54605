// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/selection.h"

#include <glog/logging.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <string>

#include "common/base/planted_bug.h"
#include "common/codec/reader.h"
#include "common/records/key_partition.h"
#include "common/records/record_scanner.h"
#include "storage/features/routes/core/record_matcher.h"

namespace weir::route {
namespace {

using records::BatchHeader;
using records::RecordScanner;

// Copies of bodies, which never move.
class BodyArena {
 public:
  std::string_view Copy(std::string_view body) {
    if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < body.size()) {
      blocks_.emplace_back().reserve(
          std::max(body.size(), std::clamp(bytes_, kBlockBytesMin, kBlockBytesMax)));
      bytes_ += blocks_.back().capacity();
    }
    std::string& block = blocks_.back();
    block.append(body);
    return std::string_view(block).substr(block.size() - body.size());
  }
  size_t bytes() const { return bytes_; }

 private:
  static constexpr size_t kBlockBytesMin = 1 << 10;
  static constexpr size_t kBlockBytesMax = 64 << 10;

  std::deque<std::string> blocks_;
  size_t bytes_ = 0;
};

// Fills the key, the value and the headers of `record`.
bool ParseBody(std::string_view body, records::Record& record) {
  codec::Reader in(body);
  record.key = in.NullableRun();
  record.value = in.NullableRun();
  record.headers.clear();
  const int32_t count = in.Varint();
  if (count < 0 || count > kRecordHeadersMax) return false;
  for (int32_t i = 0; i < count; ++i) {
    const auto key = in.NullableRun();
    if (!key) return false;
    record.headers.push_back({.key = *key, .value = in.NullableRun()});
  }
  return !in.failed() && in.rest().empty();
}

class Selector {
 public:
  Selector(const Plan& plan, const Checkpoint& checkpoint, const SourceRun& run, size_t bytes_max,
           schema::FieldDecoder* decoder)
      : plan_(plan),
        checkpoint_(checkpoint),
        run_(run),
        bytes_max_(bytes_max),
        decoder_(decoder),
        matcher_(plan.rules, plan.version, plan.invalid_target.has_value()),
        by_target_(static_cast<size_t>(checkpoint.layouts_size())) {}

  // Returns the offset at which it stopped, if it did.
  std::optional<Offset> AddBatch(const BatchHeader& header, std::string_view batch);
  Selection Finish(const std::vector<Target>& targets, Offset end);

 private:
  struct TargetCopies {
    // Several rules may name one target.
    Offset last{-1};
    std::vector<std::vector<SelectedRecord>> by_partition;
  };

  // Valid until the scanner moves on.
  std::string_view BodyOf(RecordScanner& scanner, size_t bytes);
  // These two return false if the route must stop at `record_`.
  bool AddRecord(std::string_view body);
  bool SkipOrHold(std::string_view why, bool is_ambiguous = false);
  void AddCopy(size_t target, const SelectedRecord& selected);
  std::optional<Offset> AddUnreadable(Offset from, Offset end);
  bool MaySkip() const;
  pattern::JsonSupport JsonSupport() const;

  const Plan& plan_;
  const Checkpoint& checkpoint_;
  const SourceRun& run_;
  const size_t bytes_max_;
  schema::FieldDecoder* const decoder_;
  RecordMatcher matcher_;
  std::vector<TargetCopies> by_target_;
  std::shared_ptr<BodyArena> arena_ = std::make_shared<BodyArena>();
  Counts counts_;
  std::optional<Hold> hold_;
  bool needs_schemas_ = false;
  bool awaits_import_ = false;
  BatchHeader header_;
  records::Record record_;
  std::string joined_;
  size_t scanned_bytes_ = 0;
  size_t copies_ = 0;
  size_t copied_bytes_ = 0;
};

std::optional<Offset> Selector::AddBatch(const BatchHeader& header, std::string_view batch) {
  RecordScanner scanner(header, batch);
  header_ = header;
  int32_t seen = 0;
  Offset next = header.base_offset;
  for (auto prefix = scanner.Next(); prefix; prefix = scanner.Next()) {
    ++seen;
    record_.offset = header.base_offset + prefix->offset_delta;
    next = record_.offset + 1;
    if (record_.offset < run_.from) continue;
    if (record_.offset >= run_.end) return run_.end;
    if (scanned_bytes_ + (copies_ * sizeof(SelectedRecord)) >= bytes_max_) return record_.offset;
    scanned_bytes_ += sizeof(SelectedRecord) + prefix->body_bytes;
    record_.timestamp = header.has_append_time() ? header.max_timestamp : prefix->timestamp;
    const bool goes_on = prefix->body_bytes > kRecordBytesMax
                             ? SkipOrHold("has more than 64 MiB")
                             : AddRecord(BodyOf(scanner, prefix->body_bytes));
    if (!goes_on) return record_.offset;
  }
  // Logs from before batches were validated may hold some that nobody can read.
  return seen < header.count ? AddUnreadable(next, header.end_offset()) : std::nullopt;
}

std::optional<Offset> Selector::AddUnreadable(Offset from, Offset end) {
  end = std::min(end, run_.end);
  for (record_.offset = std::max(from, run_.from); record_.offset < end; ++record_.offset) {
    if (!SkipOrHold("is malformed")) return record_.offset;
  }
  return std::nullopt;
}

bool Selector::MaySkip() const {
  if (PLANTED_BUG("route: a record that cannot be copied is skipped")) return true;
  return run_.skip && record_.offset < run_.skip->end &&
         header_.leader_epoch <= run_.skip->leader_epoch;
}

bool Selector::SkipOrHold(std::string_view why, bool is_ambiguous) {
  if (MaySkip()) {
    counts_.set_rejected(counts_.rejected() + 1);
    return true;
  }
  hold_ = Hold{
      .offset = record_.offset, .reason = "it " + std::string(why), .is_ambiguous = is_ambiguous};
  return false;
}

pattern::JsonSupport Selector::JsonSupport() const {
  const bool reads_all =
      plan_.version != pattern::Version::kFirst ||
      (checkpoint_.has_all_json_from() && record_.offset >= Offset(checkpoint_.all_json_from()));
  return reads_all ? pattern::JsonSupport::kAll : pattern::JsonSupport::kCommon;
}

std::string_view Selector::BodyOf(RecordScanner& scanner, size_t bytes) {
  std::string_view piece = scanner.NextBodyPiece();
  if (piece.size() == bytes) return piece;
  joined_.clear();
  for (; !piece.empty(); piece = scanner.NextBodyPiece()) joined_.append(piece);
  return joined_;
}

bool Selector::AddRecord(std::string_view body) {
  if (!ParseBody(body, record_)) return SkipOrHold("has more than 10,000 headers, or is malformed");
  const int64_t misses = decoder_ != nullptr ? decoder_->miss_count() : 0;
  const int64_t foreign_misses = decoder_ != nullptr ? decoder_->foreign_miss_count() : 0;
  schema::DecodedRecord decoded(record_, decoder_);
  const auto [match, hold_reason, is_ambiguous] =
      matcher_.Evaluate(record_, decoded, JsonSupport());
  scanned_bytes_ += decoded.cost_bytes();
  needs_schemas_ = decoder_ != nullptr && decoder_->miss_count() > misses &&
                   record_.offset.value() >= checkpoint_.schemas().confirmed_end();
  awaits_import_ = decoder_ != nullptr && decoder_->foreign_miss_count() > foreign_misses &&
                   plan_.version >= pattern::Version::kTaggedUnions && !plan_.invalid_target &&
                   !MaySkip();
  needs_schemas_ |= awaits_import_;
  if (needs_schemas_) return false;
  if (!hold_reason.empty()) return SkipOrHold(hold_reason, is_ambiguous);
  if (match.is_invalid) {
    counts_.set_invalid(counts_.invalid() + 1);
  } else if (match.rules.empty()) {
    counts_.set_unmatched(counts_.unmatched() + 1);
  } else {
    counts_.set_matched(counts_.matched() + 1);
  }
  const std::optional<size_t> for_invalid = match.is_invalid ? plan_.invalid_target : std::nullopt;
  if (match.rules.empty() && !for_invalid) return true;
  const SelectedRecord selected{.offset = record_.offset,
                                .timestamp = record_.timestamp,
                                .body = arena_->Copy(body),
                                .compression = header_.compression(),
                                .may_skip = MaySkip()};
  for (const uint32_t rule : match.rules) AddCopy(plan_.target_of_rule[rule], selected);
  if (for_invalid) AddCopy(*for_invalid, selected);
  return true;
}

void Selector::AddCopy(size_t target, const SelectedRecord& selected) {
  TargetCopies& copies = by_target_[target];
  if (std::exchange(copies.last, selected.offset) == selected.offset) return;
  const int32_t count =
      PartitionCountAt(checkpoint_.layouts(static_cast<int>(target)), selected.offset);
  // Records without a key stay together, which keeps their order.
  const auto partition =
      static_cast<size_t>(record_.key ? records::PartitionOfKey(*record_.key, count).value()
                                      : run_.partition.value() % count);
  if (partition >= copies.by_partition.size()) copies.by_partition.resize(partition + 1);
  copies.by_partition[partition].push_back(selected);
  ++copies_;
  copied_bytes_ += selected.body.size();
}

Selection Selector::Finish(const std::vector<Target>& targets, Offset end) {
  Selection selection{.end = end,
                      .counts = counts_,
                      .storage = arena_,
                      .hold = hold_,
                      .needs_schemas = needs_schemas_,
                      .awaits_import = awaits_import_};
  // Batches are built a few at a time, so a record with many targets does not need all its copies.
  selection.bytes = sizeof(Selection) + arena_->bytes() + (copies_ * sizeof(SelectedRecord)) +
                    std::min(copied_bytes_, bytes_max_);
  for (size_t target = 0; target < targets.size(); ++target) {
    auto& by_partition = by_target_[target].by_partition;
    for (int32_t index = 0; index < std::ssize(by_partition); ++index) {
      if (by_partition[index].empty()) continue;
      selection.copies.emplace_back(PartitionId{targets[target].id, PartitionIndex(index)},
                                    std::move(by_partition[index]));
    }
  }
  return selection;
}

}  // namespace

Selection Select(const Plan& plan, const std::vector<Target>& targets, const Checkpoint& checkpoint,
                 const SourceRun& run, size_t bytes_max, schema::FieldDecoder* decoder) {
  CHECK_LE(std::ssize(targets), checkpoint.layouts_size());
  CHECK_GT(bytes_max, 0U);
  Selector selector(plan, checkpoint, run, bytes_max, decoder);
  records::BatchRun batches(run.batches, records::BatchRun::Check::kHeaders);
  while (true) {
    const auto next = batches.Next();
    CHECK(next) << "the log has served what is no batch: " << next.error();
    const auto& batch = *next;
    if (!batch) return selector.Finish(targets, run.end);
    if (batch->header.is_control()) continue;
    const auto stopped = selector.AddBatch(batch->header, batch->bytes.view());
    if (stopped) return selector.Finish(targets, *stopped);
  }
}

}  // namespace weir::route
