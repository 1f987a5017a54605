// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/partition_machine_log.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"

namespace weir::partition {
namespace {

// Folded in one turn of the strand.
constexpr size_t kReadBytes = 128 << 10;
// Beyond this size, a larger batch saves nothing and only keeps its entries waiting.
constexpr size_t kJoinedBytes = 64 << 10;
// What may wait to be committed, and for how long (offsets.commit.timeout.ms).
constexpr size_t kUncommittedBytes = 8 << 20;
constexpr Duration kCommitPatience = std::chrono::seconds(5);
constexpr Duration kReadAgainAfter = std::chrono::seconds(1);

}  // namespace

PartitionMachineLog::PartitionMachineLog(host::Host host, Partition* partition)
    : host_(host),
      partition_(partition),
      write_soon_(host.strand, [this] { WritePendingIfIdle(); }),
      review_(host.strand, [this] { Review(); }) {}

void PartitionMachineLog::Start(machine::LogEvents* events) {
  CHECK(!events_);
  events_ = events;
  review_.Set(host_.clock.Now());
}

void PartitionMachineLog::Review() {
  if (!events_) return;
  if (const log::Log* log = partition_->settled_log(); log != nullptr && next_ < log->start()) {
    next_ = log->start();
    // The deleted records that it was not told of may have outdated those that it was.
    if (!leads_) events_->OnSnapshot({.index = next_.value()}, {});
  }
  ReviewLeadership();
  if (!leads_) return ReadOn();
  TellOwn();
  if (!uncommitted_.empty()) review_.Set(uncommitted_.front().due);
  WritePendingIfIdle();
}

// The partition may have lost the lead, or lead anew, before its hooks tell.
bool PartitionMachineLog::StillLeads() const {
  return leads_ && !has_lost_entries_ && partition_->leading() == leads_ &&
         partition_->log()->end() == written_end_;
}

void PartitionMachineLog::ReviewLeadership() {
  const bool is_stalled = !uncommitted_.empty() && uncommitted_.front().due <= host_.clock.Now();
  if (leads_ && (is_stalled || !StillLeads())) {
    leads_.reset();
    uncommitted_.clear();
    uncommitted_bytes_ = 0;
    pending_ = {};
    has_lost_entries_ = false;
    events_->OnFollowing();
  }
  if (leads_ || !partition_->leads()) return;
  if (PLANTED_BUG("coordinator: leads before its log is folded")) next_ = partition_->log()->end();
  if (next_ != partition_->log()->end()) return;
  leads_ = partition_->leading();
  written_end_ = next_;
  events_->OnLeading(leads_->value());
}

std::optional<int64_t> PartitionMachineLog::Append(int64_t epoch, Bytes entry) {
  if (!StillLeads() || leads_->value() != epoch || is_under_min_isr()) return std::nullopt;
  if (uncommitted_bytes_ + entry.size() > kUncommittedBytes) return std::nullopt;
  const auto header = records::ParseHeader(entry.view());
  CHECK(header) << "an entry is not a batch: " << header.error();
  const Offset end = own_end() + header->count;
  if (!Accept(*header, entry)) return std::nullopt;
  uncommitted_bytes_ += entry.size();
  uncommitted_.push_back({end, std::move(entry), host_.clock.Now() + kCommitPatience});
  review_.Set(uncommitted_.front().due);
  return end.value();
}

size_t PartitionMachineLog::BatchBytesMax() const {
  const log::LogOptions& options = partition_->state().log;
  return std::min({kJoinedBytes, static_cast<size_t>(options.max_batch_bytes),
                   static_cast<size_t>(options.roll.bytes)});
}

bool PartitionMachineLog::Accept(const records::BatchHeader& header, const Bytes& entry) {
  const size_t bytes_max = BatchBytesMax();
  if (was_refused_ || !PendingBatch::IsPlain(header) ||
      PendingBatch::SizeBound(header) > bytes_max) {
    return WritePending() && Write(entry);
  }
  if (pending_.SizeWith(header) > bytes_max && !WritePending()) return false;
  pending_.Add(header, entry);
  if (next_ == written_end_) write_soon_.Ask();
  return true;
}

bool PartitionMachineLog::Write(Bytes batch) {
  const auto appended = partition_->AppendNow(std::move(batch), log::Origin::kCoordinator);
  was_refused_ = !appended;
  if (!appended) {
    LOG_EVERY_T(WARNING, 10) << partition_->id() << " took no entry: " << appended.error();
    return false;
  }
  CHECK_EQ(appended->first, written_end_);
  written_end_ = appended->last + 1;
  return true;
}

bool PartitionMachineLog::WritePending() {
  if (pending_.empty()) return true;
  if (Write(pending_.Take())) {
    CHECK_EQ(written_end_, own_end());
    return true;
  }
  has_lost_entries_ = true;
  review_.Set(host_.clock.Now());
  return false;
}

void PartitionMachineLog::WritePendingIfIdle() {
  if (StillLeads() && next_ == written_end_) WritePending();
}

// Nobody else has written to the log, so the leader need not read it back.
void PartitionMachineLog::TellOwn() {
  const Offset committed = partition_->high_watermark();
  while (!uncommitted_.empty() && uncommitted_.front().end <= committed) {
    Uncommitted first = std::move(uncommitted_.front());
    uncommitted_.pop_front();
    uncommitted_bytes_ -= first.entry.size();
    next_ = first.end;
    events_->OnCommitted({next_.value(), leads_->value()}, std::move(first.entry));
  }
}

void PartitionMachineLog::ReadOn() {
  const Offset limit = partition_->high_watermark();
  if (is_reading_ || !partition_->settled_log() || next_ >= limit) return;
  is_reading_ = true;
  partition_->ReadCommitted(next_, kReadBytes, lifetime_.Bind([this, limit](Result<Bytes> read) {
    HasRead(std::move(read), limit);
  }));
}

void PartitionMachineLog::HasRead(Result<Bytes> read, Offset limit) {
  is_reading_ = false;
  ReviewLeadership();
  if (!read) {
    // What is damaged is mended; a disk that fails for good ends the partition itself.
    LOG_EVERY_T(WARNING, 10) << "reading " << partition_->id() << " at " << next_ << ": "
                             << read.error();
    return review_.Set(host_.clock.Now() + kReadAgainAfter);
  }
  // Compaction has left nothing there.
  if (read->empty()) next_ = std::max(next_, limit);
  Tell(*read);
  Review();
}

void PartitionMachineLog::Tell(const Bytes& batches) {
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (true) {
    auto batch = run.Next();
    CHECK(batch) << partition_->id() << " has served what is no batch: " << batch.error();
    if (!*batch) return;
    const auto& [header, bytes] = **batch;
    if (header.end_offset() <= next_) continue;
    next_ = header.end_offset();
    events_->OnCommitted({next_.value(), header.leader_epoch.value()}, bytes);
  }
}

}  // namespace weir::partition
