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
// What may wait to be committed, and for how long (offsets.commit.timeout.ms).
constexpr size_t kUncommittedBytes = 8 << 20;
constexpr Duration kCommitPatience = std::chrono::seconds(5);
constexpr Duration kReadAgainAfter = std::chrono::seconds(1);

}  // namespace

PartitionMachineLog::PartitionMachineLog(host::Host host, Partition* partition)
    : host_(host), partition_(partition), review_(host.strand, [this] { Review(); }) {}

void PartitionMachineLog::Start(machine::LogEvents* events) {
  CHECK(!events_);
  events_ = events;
  review_.Set(host_.clock.Now());
}

void PartitionMachineLog::Review() {
  if (!events_) return;
  if (const log::Log* log = partition_->settled_log()) next_ = std::max(next_, log->start());
  ReviewLeadership();
  ReadOn();
  if (!uncommitted_.empty()) review_.Set(uncommitted_.front().due);
}

// The partition may have lost the lead, or lead anew, before its hooks tell.
bool PartitionMachineLog::StillLeads() const {
  return leads_ && partition_->leading() == leads_ && partition_->log()->end() == own_end();
}

void PartitionMachineLog::ReviewLeadership() {
  const bool is_stalled = !uncommitted_.empty() && uncommitted_.front().due <= host_.clock.Now();
  if (leads_ && (is_stalled || !StillLeads())) {
    leads_.reset();
    uncommitted_.clear();
    uncommitted_bytes_ = 0;
    events_->OnFollowing();
  }
  if (leads_ || !partition_->leads()) return;
  if (PLANTED_BUG("coordinator: leads before its log is folded")) next_ = partition_->log()->end();
  if (next_ != partition_->log()->end()) return;
  leads_ = partition_->leading();
  events_->OnLeading(leads_->value());
}

std::optional<int64_t> PartitionMachineLog::Append(int64_t epoch, Bytes entry) {
  if (!StillLeads() || leads_->value() != epoch || is_under_min_isr()) return std::nullopt;
  const size_t bytes = entry.size();
  if (uncommitted_bytes_ + bytes > kUncommittedBytes) return std::nullopt;
  auto appended = partition_->AppendNow(std::move(entry), log::Origin::kCoordinator);
  if (!appended) {
    LOG_EVERY_T(WARNING, 10) << partition_->id() << " took no entry: " << appended.error();
    return std::nullopt;
  }
  uncommitted_.push_back({appended->last + 1, bytes, host_.clock.Now() + kCommitPatience});
  uncommitted_bytes_ += bytes;
  review_.Set(uncommitted_.front().due);
  return own_end().value();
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
    if (!uncommitted_.empty()) {
      uncommitted_bytes_ -= uncommitted_.front().bytes;
      uncommitted_.pop_front();
    }
    events_->OnCommitted({next_.value(), header.leader_epoch.value()}, bytes);
  }
}

}  // namespace weir::partition
