// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/gate/disk_gate.h"

#include <optional>

#include "common/host/posix/system_clock.h"

namespace weir::host {
namespace {

constexpr Duration kStallWorthALook = std::chrono::milliseconds(100);
constexpr Duration kProbeSharedFor = std::chrono::milliseconds(500);

}  // namespace

DiskGate::Turn::Turn(DiskGate& gate, DiskOperation operation) : gate_(gate) {
  std::unique_lock lock(gate_.mutex_);
  const Instant now = SystemClock().Now();
  ticket_ = gate_.scheduler_.Add(operation, now);
  std::optional<uint64_t> bytes = gate_.scheduler_.TryStart(ticket_, now);
  while (!bytes) {
    gate_.changed_.wait_for(lock, DiskScheduler::kRetryEvery);
    bytes = gate_.scheduler_.TryStart(ticket_, SystemClock().Now());
    // The next in line may fit too.
    if (bytes) gate_.changed_.notify_all();
  }
  bytes_ = *bytes;
}

DiskGate::Turn::~Turn() {
  std::unique_lock lock(gate_.mutex_);
  const bool frees_device = ticket_->operation.uses_device();
  gate_.scheduler_.End(ticket_, SystemClock().Now());
  lock.unlock();
  if (frees_device) gate_.changed_.notify_all();
}

Result<Duration> DiskGate::ShareProbe(const std::function<Result<Duration>()>& probe) {
  const Instant asked_at = SystemClock().Now();
  const std::lock_guard lock(probe_mutex_);
  if (asked_at >= last_probe_counts_until_) {
    last_probe_ = probe();
    last_probe_counts_until_ = SystemClock().Now() + kProbeSharedFor;
  }
  return last_probe_;
}

bool DiskGate::IsPacing() {
  const std::lock_guard lock(mutex_);
  return scheduler_.IsPacing(SystemClock().Now());
}

bool DiskGate::MayBeWritingBack() {
  const std::lock_guard lock(mutex_);
  return scheduler_.MayBeWritingBack(SystemClock().Now());
}

DiskActivity DiskGate::Activity() {
  const std::lock_guard lock(mutex_);
  const Instant now = SystemClock().Now();
  const Duration stall = scheduler_.Activity(now).stall;
  // Writeback that has delayed a sync explains that delay also after it has ended.
  if (stall >= kStallWorthALook && is_writing_back_()) writeback_seen_at_ = now;
  const bool counts_writeback = stall < kStallWorthALook || writeback_seen_at_ + stall >= now;
  return scheduler_.Activity(now, counts_writeback);
}

}  // namespace weir::host
