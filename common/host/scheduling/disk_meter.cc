// SPDX-License-Identifier: Apache-2.0
#include "common/host/scheduling/disk_meter.h"

#include <algorithm>
#include <utility>

namespace weir::host {
namespace {

using Kind = DiskOperation::Kind;

constexpr size_t kSamplesMax = 3;
// Linux writes a dirty page back within about this many seconds.
constexpr int64_t kWritebackSeconds = 30;
// The kernel queues no more writeback than this ahead of another request.
constexpr uint64_t kQueuedWritebackBytesMax = 128 << 20;

// Devices reorder operations, but not for this long.
constexpr Duration kOvertakenMax = std::chrono::seconds(1);
// An operation may have to share the device with about this many others.
constexpr uint64_t kSharersMax = 8;

// No producer waits for a lazy sync, and one without data waits for the file system's journal.
bool MayBeStuck(const DiskOperation& operation) {
  return operation.bytes > 0 && (operation.is_write() || operation.kind == Kind::kSync ||
                                 operation.kind == Kind::kBackground);
}

bool IsTimed(const DiskOperation& operation) {
  return (operation.is_write() || operation.is_sync()) &&
         operation.bytes <= DiskOperation::kTimedBytesMax;
}

}  // namespace

DiskMeter::Ticket DiskMeter::Start(DiskOperation operation, Instant now) {
  return running_.insert(running_.end(), {operation, now, now});
}

void DiskMeter::NoteEnd(Ticket ticket, Instant now) {
  const DiskOperation& ended = ticket->operation;
  bool is_behind = false;
  for (Running& other : running_) {
    if (&other == &*ticket) {
      is_behind = true;
    } else if (is_behind) {
      other.advanced = now;
      other.overtaken_bytes = 0;
    } else if (ended.uses_device()) {
      other.overtaken_bytes += ended.bytes;
    }
  }
}

void DiskMeter::End(Ticket ticket, Instant now) {
  const DiskOperation operation = ticket->operation;
  const Instant started = ticket->started;
  NoteEnd(ticket, now);
  running_.erase(ticket);
  AdvanceTo(now);
  if (operation.uses_device()) bytes_this_second_ += operation.bytes;
  if (operation.kind == Kind::kLazyWrite) writeback_bytes_ += operation.bytes;
  // An operation without data also completes on a frozen file system.
  if (operation.bytes == 0) return;
  if (operation.is_write()) write_ended_ = now;
  if (!operation.is_sync()) return;
  sync_ended_ = now;
  if (operation.kind == Kind::kProbe) {
    // The probe has held back the syncs that would have replaced these.
    for (Sample& sample : samples_) sample.ended = now;
  } else if (IsTimed(operation)) {
    samples_.push_back({now, now - started});
    if (samples_.size() > kSamplesMax) samples_.pop_front();
  }
}

DiskActivity DiskMeter::Read(Instant now, bool counts_writeback) {
  DiskActivity activity;
  const uint64_t writeback = std::min(WritebackBytes(now), kQueuedWritebackBytesMax);
  activity.pending_bytes = counts_writeback ? writeback : 0;
  activity.bytes_per_second = bytes_last_second_;
  std::erase_if(samples_, [now](const Sample& each) { return now - each.ended >= kSampleLife; });
  if (!samples_.empty()) activity.latency = std::ranges::min(samples_, {}, &Sample::took).took;
  for (const auto& [operation, started, advanced, overtaken_bytes] : running_) {
    if (operation.uses_device()) activity.pending_bytes += operation.bytes;
    const Instant progress = operation.is_sync() ? sync_ended_ : write_ended_;
    const bool is_awaited = operation.is_write() || operation.is_sync();
    const Duration waited = is_awaited ? now - std::max(started, progress) : Duration();
    // The device is not hung while it works through what was queued earlier.
    activity.stall = std::max(activity.stall, std::min(waited, now - advanced));
    if (MayBeStuck(operation) && now - advanced > std::max(kOvertakenMax, waited)) {
      activity.stall = std::max(activity.stall, now - advanced);
      activity.pending_bytes += std::min(overtaken_bytes, kSharersMax * operation.bytes);
    }
    // A sync that has only just started would make a slow disk look fast.
    if (IsTimed(operation) && activity.latency) {
      activity.latency = std::max(*activity.latency, waited);
    }
  }
  return activity;
}

uint64_t DiskMeter::WritebackBytes(Instant now) {
  AdvanceTo(now);
  return writeback_bytes_;
}

bool DiskMeter::HasLargeOperation() const {
  return std::ranges::any_of(running_, [](const Running& each) {
    return each.operation.bytes > DiskOperation::kTimedBytesMax;
  });
}

void DiskMeter::AdvanceTo(Instant now) {
  const int64_t seconds = (now - second_began_) / std::chrono::seconds(1);
  if (seconds <= 0) return;
  second_began_ = second_began_ + std::chrono::seconds(seconds);
  const uint64_t bytes = std::exchange(bytes_this_second_, 0);
  bytes_last_second_ = seconds == 1 ? bytes : 0;
  for (int64_t i = 0; i < seconds && writeback_bytes_ > 0; ++i) {
    writeback_bytes_ -= (writeback_bytes_ + kWritebackSeconds - 1) / kWritebackSeconds;
  }
}

}  // namespace weir::host
