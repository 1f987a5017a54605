// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/outbox.h"

#include <glog/logging.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/codec/varint.h"
#include "common/records/batch_builder.h"
#include "common/records/routed_batch.h"

namespace weir::route {
namespace {

// Its length, attributes, timestamp and offset.
constexpr size_t kRecordPrefixBytesMax = 1 + codec::kVarlongBytesMax + (2 * codec::kVarintBytesMax);

// Higher levels gain little, and take seconds and much memory for a large record.
constexpr int kOversizedZstdLevel = 12;

void AppendRecord(const SelectedRecord& record, WallTime base_timestamp, int32_t index,
                  std::string& out) {
  // Unsigned, because producers choose the timestamps. Readers wrap in the same way.
  const auto timestamp_delta = static_cast<int64_t>(static_cast<uint64_t>(record.timestamp.ms) -
                                                    static_cast<uint64_t>(base_timestamp.ms));
  const size_t length =
      1 + codec::VarlongSize(timestamp_delta) + codec::VarlongSize(index) + record.body.size();
  codec::AppendVarint(static_cast<int32_t>(length), &out);
  out.push_back('\0');
  codec::AppendVarlong(timestamp_delta, &out);
  codec::AppendVarint(index, &out);
  out.append(record.body);
}

// Of the first records, as many as fit, and at least one.
Bytes BuildBatch(const std::deque<SelectedRecord>& queued, ProducerId producer, size_t bytes_max,
                 size_t& count) {
  size_t bytes = 0;
  count = 0;
  for (const SelectedRecord& record : queued) {
    const size_t with_it = bytes + kRecordPrefixBytesMax + record.body.size();
    if (count > 0 && records::kHeaderBytes + with_it > bytes_max) break;
    bytes = with_it;
    ++count;
  }
  records::BatchHeader header{.base_offset = queued.front().offset,
                              .leader_epoch = kNoLeaderEpoch,
                              .last_offset_delta = static_cast<int32_t>(count) - 1,
                              .base_timestamp = queued.front().timestamp,
                              .max_timestamp = queued.front().timestamp,
                              .producer_id = producer};
  records::SetSourceEnd(header, queued[count - 1].offset + 1);
  std::string encoded;
  encoded.reserve(bytes);
  for (auto record = queued.begin(); header.count <= header.last_offset_delta; ++record) {
    header.max_timestamp = std::max(header.max_timestamp, record->timestamp);
    AppendRecord(*record, header.base_timestamp, header.count++, encoded);
  }
  return records::AssembleBatch(header, encoded);
}

// As the producers chose, so a consumer that can read the source can read the target.
codec::Compression CompressionOf(const std::deque<SelectedRecord>& queued, size_t count) {
  for (const SelectedRecord& record : queued | std::views::take(count)) {
    if (record.compression != codec::Compression::kNone) return record.compression;
  }
  return codec::Compression::kNone;
}

}  // namespace

Counts Outbox::TakeCounts() { return std::exchange(counts_, {}); }

void Outbox::Add(Selection selection, std::shared_ptr<const void> reservation) {
  if (selection.hold) {
    HoldAt(*std::move(selection.hold));
    if (selection.end == read_end()) return;
  }
  CHECK_GT(selection.end, read_end());
  for (const auto& [target, copies] : selection.copies) {
    CHECK_GE(copies.front().offset, read_end());
    Queue& queue = queues_[target];
    const auto first = std::ranges::lower_bound(copies, queue.served, {}, &SelectedRecord::offset);
    queue.records.insert(queue.records.end(), first, copies.end());
  }
  bytes_ += selection.bytes;
  pending_.push_back({.end = selection.end,
                      .counts = std::move(selection.counts),
                      .bytes = selection.bytes,
                      .storage = std::move(selection.storage),
                      .reservation = std::move(reservation)});
  Advance();
}

void Outbox::SkipTo(Offset log_start) {
  Selection nothing{.end = log_start, .bytes = sizeof(Selection)};
  nothing.counts.set_expired(log_start - read_end());
  Add(std::move(nothing));
}

void Outbox::Rewind() {
  for (auto& [target, queue] : queues_) {
    queue.records.clear();
    if (queue.in_flight) queue.in_flight->count = 0;
  }
  pending_.clear();
  bytes_ = 0;
}

std::vector<PartitionId> Outbox::Ready() const {
  std::vector<PartitionId> ready;
  for (const auto& [target, queue] : queues_) {
    if (!queue.records.empty() && !queue.in_flight) ready.push_back(target);
  }
  return ready;
}

OutgoingBatch Outbox::TakeBatch(const PartitionId& target) {
  Queue& queue = queues_.at(target);
  CHECK(!queue.records.empty());
  CHECK(!queue.in_flight);
  const auto limit = batch_bytes_max_.find(target.topic);
  size_t count = 0;
  Bytes batch = BuildBatch(queue.records, producer_,
                           limit == batch_bytes_max_.end() ? kBatchBytesMax : limit->second, count);
  queue.in_flight = {
      .source_end = queue.records[count - 1].offset + 1, .count = count, .bytes = batch.size()};
  if (PLANTED_BUG("route: copies are not compressed")) return {std::move(batch)};
  if (queue.oversized == queue.records.front().offset) {
    return {std::move(batch), codec::Compression::kZstd, kOversizedZstdLevel};
  }
  return {std::move(batch), CompressionOf(queue.records, count)};
}

void Outbox::Appended(const PartitionId& target) {
  Queue& queue = queues_.at(target);
  Serve(queue, EndFlight(queue).source_end);
}

bool Outbox::AlreadyServed(const PartitionId& target, Offset source_end) {
  Queue& queue = queues_.at(target);
  const InFlight sent = EndFlight(queue);
  if (source_end > std::max(earlier_end_, queue.attempted)) return false;
  if (PLANTED_BUG("route: a batch that overlaps is dropped whole")) {
    source_end = std::max(source_end, sent.source_end);
  }
  Serve(queue, source_end);
  return true;
}

void Outbox::Failed(const PartitionId& target) {
  Queue& queue = queues_.at(target);
  queue.attempted = std::max(queue.attempted, EndFlight(queue).source_end);
}

bool Outbox::Refused(const PartitionId& target, std::span<const int32_t> invalid,
                     std::string reason) {
  static constexpr std::array<int32_t, 1> kOnlyRecord = {0};
  Queue& queue = queues_.at(target);
  const InFlight sent = EndFlight(queue);
  if (sent.count == 0 || (invalid.empty() && Shrink(target.topic, queue, sent))) return false;
  if (invalid.empty()) invalid = kOnlyRecord;
  const auto held = std::ranges::find_if(
      invalid, [&queue](int32_t index) { return !queue.records.at(index).may_skip; });
  // `reason` is about the first, so the others are sent again.
  if (held != invalid.begin()) {
    Skip(queue, sent.count, {invalid.begin(), held});
    return false;
  }
  HoldAt(
      {.offset = queue.records[*held].offset, .reason = std::move(reason), .refused_by = target});
  // It reads up to that record again, so that the position and the counts stop exactly there.
  Rewind();
  return true;
}

bool Outbox::Shrink(const TopicId& topic, Queue& queue, const InFlight& sent) {
  if (sent.count > 1) {
    batch_bytes_max_[topic] = sent.bytes / 2;
    return true;
  }
  const Offset offset = queue.records.front().offset;
  return std::exchange(queue.oversized, offset) != offset;
}

void Outbox::Skip(Queue& queue, size_t among, std::span<const int32_t> indexes) {
  int32_t kept = 0;
  for (int32_t i = 0; std::cmp_less(i, among); ++i) {
    const SelectedRecord record = queue.records[i];
    if (!std::ranges::binary_search(indexes, i)) {
      queue.records[kept++] = record;
    } else if (record.offset >= queue.skipped_end) {
      queue.skipped_end = record.offset + 1;
      counts_.set_rejected(counts_.rejected() + 1);
    }
  }
  const auto front = queue.records.begin();
  queue.records.erase(front + kept, front + static_cast<ptrdiff_t>(among));
  Advance();
}

void Outbox::HoldAt(Hold hold) {
  if (hold_ && hold_->offset < hold.offset) return;
  hold_ = std::move(hold);
  is_retrying_ = false;
}

Outbox::InFlight Outbox::EndFlight(Queue& queue) {
  const std::optional<InFlight> sent = std::exchange(queue.in_flight, std::nullopt);
  CHECK(sent);
  return sent.value_or(InFlight());
}

void Outbox::Serve(Queue& queue, Offset source_end) {
  queue.served = std::max(queue.served, source_end);
  auto& queued = queue.records;
  const Offset oldest = queued.empty() ? Offset::Max() : queued.front().offset;
  queued.erase(queued.begin(),
               std::ranges::lower_bound(queued, queue.served, {}, &SelectedRecord::offset));
  // Only a queue with a record of the oldest selection can have held the position back.
  if (!pending_.empty() && oldest < pending_.front().end) Advance();
}

void Outbox::Advance() {
  if (pending_.empty()) return;
  Offset oldest = Offset::Max();
  for (const auto& [target, queue] : queues_) {
    if (queue.records.empty()) continue;
    oldest = std::min(oldest, queue.records.front().offset);
    if (oldest < pending_.front().end) return;
  }
  while (!pending_.empty() && pending_.front().end <= oldest) {
    position_ = pending_.front().end;
    AddCounts(pending_.front().counts, counts_);
    bytes_ -= pending_.front().bytes;
    pending_.pop_front();
  }
  if (hold_ && hold_->offset < position_) hold_.reset();
  std::erase_if(queues_, [this](const auto& entry) {
    const Queue& queue = entry.second;
    return queue.records.empty() && !queue.in_flight &&
           std::max({queue.served, queue.attempted, queue.skipped_end}) <= position_;
  });
}

}  // namespace weir::route
