// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/batch/dead_letter_batch.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/limits.h"
#include "storage/features/queues/share/core/headers.h"
#include "storage/internal_client/batch/fitted_batch.h"

namespace weir::share {
namespace {

// Kafka's words, because applications match them.
constexpr std::string_view kRejectedMessage = "Offset rejected by client.";
constexpr std::string_view kExhaustedMessage = "Offset delivery count exceeded the threshold.";

constexpr std::string_view kCopyingIsOff = "errors.deadletterqueue.copy.record.enable is false";
constexpr std::string_view kRecordIsGone = "the record was deleted by retention or compaction";
constexpr std::string_view kRecordIsUnreadable =
    "its batch is malformed or decompresses to over 127 MiB; with the group's "
    "errors.deadletterqueue.copy.record.enable=false it gets an empty dead letter";

// Only a single dead letter makes a larger batch.
constexpr size_t kDeadLetterBatchBytes = 1 << 20;

// The record, or why it cannot be copied.
using Original = std::expected<records::Record, std::string_view>;

// Finds records by ascending offset, and decompresses only the batches that hold them.
class RecordFinder {
 public:
  explicit RecordFinder(const BatchList& batches) : batches_(batches) {}

  // The record is valid until the next call.
  Original Find(Offset offset) {
    for (; index_ < batches_.size() && batches_.header(index_).end_offset() <= offset; ++index_) {
      reader_.reset();
    }
    if (index_ == batches_.size() || offset < batches_.header(index_).base_offset) {
      return std::unexpected(kRecordIsGone);
    }
    if (!reader_) Open();
    while (current_ && *current_ && (*current_)->offset < offset) current_ = reader_->Next();
    if (!current_) return std::unexpected(kRecordIsUnreadable);
    if (!*current_ || (*current_)->offset != offset) return std::unexpected(kRecordIsGone);
    return **current_;
  }

  // Of the record that was found last, or found to be unreadable.
  const records::BatchHeader& header() const { return batches_.header(index_); }

 private:
  void Open() {
    const records::BatchHeader& header = batches_.header(index_);
    const auto contents =
        records::Contents::Of(header, batches_.BatchAt(index_), records::kBatchBytesMax);
    contents_ = contents ? contents->bytes() : Bytes();
    reader_ = records::RecordReader::OfContents(header, contents_.view());
    current_ = reader_->Next();
  }

  const BatchList& batches_;
  size_t index_ = 0;
  Bytes contents_;
  std::optional<records::RecordReader> reader_;
  Answer<std::optional<records::Record>> current_;
};

class DeadLetterBuilder {
 public:
  explicit DeadLetterBuilder(const DeadLetterOptions& options)
      : options_(options), partition_(std::to_string(options.partition.value())) {}

  // False if it belongs in the next batch.
  bool Add(const Run& run, Offset offset, const Original& original) {
    const std::string offset_text = std::to_string(offset.value());
    const std::string count_text = std::to_string(run.attempts);
    records::Record letter = original.value_or(records::Record());
    std::erase_if(letter.headers, [](const records::Header& each) { return !IsCopied(each.key); });
    const bool was_rejected = run.state == RecordState::kRejected;
    letter.headers.insert(
        letter.headers.end(),
        {{kDeadLetterTopicHeader, options_.topic},
         {kDeadLetterPartitionHeader, partition_},
         {kDeadLetterOffsetHeader, offset_text},
         {kDeadLetterGroupHeader, options_.group},
         {kDeadLetterCountHeader, count_text},
         {kDeadLetterMessageHeader, was_rejected ? kRejectedMessage : kExhaustedMessage}});
    if (!original) letter.headers.push_back({kDeadLetterOmittedHeader, original.error()});

    const size_t size = batch_.SizeWith(letter.key, letter.value, letter.headers);
    if (!batch_.empty() && size > std::min(options_.batch_bytes_max, kDeadLetterBatchBytes)) {
      return false;
    }
    batch_.Add(options_.now, letter.key, letter.value, letter.headers);
    return true;
  }

  bool empty() const { return batch_.empty(); }
  void CompressWith(records::Compression compression) { compression_ = compression; }

  // It can be too large only if it has a single dead letter.
  std::expected<Bytes, std::string> Build() {
    Bytes batch = storage::FitBatch(batch_.Build(), compression_, options_.batch_bytes_max);
    if (batch.size() <= options_.batch_bytes_max) return batch;
    return std::unexpected("its dead letter has " + std::to_string(batch.size()) +
                           " bytes when compressed, and the dead-letter topic takes " +
                           std::to_string(options_.batch_bytes_max) +
                           "; raise max.message.bytes of that topic");
  }

 private:
  const DeadLetterOptions& options_;
  const std::string partition_;
  records::BatchBuilder batch_;
  records::Compression compression_ = records::Compression::kNone;
};

}  // namespace

DeadLetterBatch BuildDeadLetters(std::span<const Run> dead, const BatchList& source,
                                 const DeadLetterOptions& options) {
  CHECK(!dead.empty());
  CHECK_LT(dead.front().first, source.end());
  RecordFinder finder(source);
  DeadLetterBuilder builder(options);
  const auto find = [&](Offset offset) {
    return options.copies_records ? finder.Find(offset) : std::unexpected(kCopyingIsOff);
  };
  for (const Run& run : dead) {
    for (Offset offset = run.first; offset < run.end; ++offset) {
      if (offset >= source.end()) return {builder.Build(), offset};
      const Original original = find(offset);
      const bool is_unreadable = !original && original.error() == kRecordIsUnreadable;
      if (is_unreadable && builder.empty()) {
        return {std::unexpected(std::string(kRecordIsUnreadable)), finder.header().end_offset()};
      }
      if (is_unreadable || !builder.Add(run, offset, original)) return {builder.Build(), offset};
      if (original) builder.CompressWith(finder.header().compression());
    }
  }
  return {builder.Build(), dead.back().end};
}

}  // namespace weir::share
