// SPDX-License-Identifier: Apache-2.0
#include "common/host/scheduling/disk_scheduler.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::host {
namespace {

using Kind = DiskOperation::Kind;

constexpr uint64_t kWindowBytesMax = 64 << 20;
// Reads from the page cache are many and fast, and must not outvote the few that reach the device.
constexpr Duration kWindowGrowsEvery = std::chrono::milliseconds(20);

// A small operation still costs the device a seek or a round trip.
uint64_t CostOf(uint64_t bytes) { return std::max(bytes, DiskScheduler::kSliceBytes); }

}  // namespace

DiskScheduler::Ticket DiskScheduler::Add(DiskOperation operation, Instant now) {
  std::list<Entry>& list = operation.kind == Kind::kBackground ? line_ : entries_;
  const auto ticket = list.insert(list.end(), {operation});
  if (operation.kind == Kind::kProbe && !probe_ && !meter_.HasLargeOperation()) {
    probe_ = ticket;
    probe_holds_until_ = now + kProbeHoldMax;
  }
  return ticket;
}

std::optional<uint64_t> DiskScheduler::TryStart(Ticket ticket, Instant now) {
  CHECK(!ticket->running);
  const std::optional<uint64_t> bytes = BytesAllowed(ticket, now);
  DiskOperation& operation = ticket->operation;
  if (!bytes || (operation.kind == Kind::kProbe && *bytes == 0)) return bytes;
  operation.bytes = *bytes;
  ticket->running = meter_.Start(operation, now);
  device_operations_ += operation.uses_device() ? 1 : 0;
  if (operation.is_foreground()) {
    foreground_bytes_ += *bytes;
    foreground_until_ = now + kForegroundLasts;
  } else if (operation.kind == Kind::kBackground) {
    entries_.splice(entries_.end(), line_, ticket);
    background_bytes_ += CostOf(*bytes);
    background_started_ = now;
  } else if (operation.kind == Kind::kProbe) {
    probe_holds_until_ = now + kProbeHoldMax;
  }
  ticket->background_bytes = background_bytes_;
  return bytes;
}

void DiskScheduler::End(Ticket ticket, Instant now) {
  const DiskOperation& operation = ticket->operation;
  if (probe_ == ticket) probe_.reset();
  if (ticket->running) {
    device_operations_ -= operation.uses_device() ? 1 : 0;
    if (operation.is_foreground()) foreground_bytes_ -= operation.bytes;
    const Duration took = now - (*ticket->running)->started;
    if (operation.kind == Kind::kSync) NoteSync(ticket->background_bytes, took, now);
    if (operation.kind == Kind::kBackground) {
      background_bytes_ -= CostOf(operation.bytes);
      AdjustWindow(ticket->background_bytes, took, now);
    }
    meter_.End(*ticket->running, now);
  } else {
    CHECK(operation.kind == Kind::kProbe);
  }
  entries_.erase(ticket);
}

bool DiskScheduler::IsPacing(Instant now) const {
  return background_delay_ > Duration() && (foreground_bytes_ > 0 || now < foreground_until_);
}

std::optional<uint64_t> DiskScheduler::BytesAllowed(Ticket ticket, Instant now) {
  const DiskOperation& operation = ticket->operation;
  const bool is_held = probe_ && now < probe_holds_until_;
  if (operation.kind == Kind::kProbe) {
    if (probe_ != ticket || !is_held) return 0;
    return device_operations_ == 0 ? std::optional(operation.bytes) : std::nullopt;
  }
  if (is_held && operation.uses_device()) return std::nullopt;
  if (operation.kind != Kind::kBackground || !IsPacing(now)) return operation.bytes;
  if (ticket != line_.begin() || now < background_paused_until_) return std::nullopt;
  return SliceAllowed(operation.bytes, now);
}

// When producers saturate the disk, the background gets as much of the queue as they have. With
// less, a consumer or a replica that has fallen behind could never catch up.
std::optional<uint64_t> DiskScheduler::SliceAllowed(uint64_t bytes, Instant now) const {
  const uint64_t window = std::max(window_, foreground_bytes_);
  const uint64_t left = window - std::min(window, background_bytes_);
  if (left < kSliceBytes && now - background_started_ < kBackgroundWaitMax) return std::nullopt;
  return bytes <= left ? bytes : std::min(bytes, CostOf(left / kSliceBytes * kSliceBytes));
}

// A sync behind a full window would count that queue as the device's latency, and make it longer.
void DiskScheduler::NoteSync(uint64_t in_flight, Duration took, Instant now) {
  const bool is_due = now >= own_latency_until_ && in_flight <= kSliceBytes;
  if (!is_due && took > own_latency_) return;
  const bool has_shared_device = in_flight > 0 || background_started_ + took > now;
  if (is_due && has_shared_device) background_paused_until_ = now + kMeasuringPause;
  own_latency_ = took;
  own_latency_until_ = now + kOwnLatencyLasts;
}

// A sync that arrives behind the background's operations waits as long as the last of them does.
void DiskScheduler::AdjustWindow(uint64_t in_flight, Duration took, Instant now) {
  const Duration own = now < own_latency_until_ ? own_latency_ : Duration();
  const Duration allowed = std::max(background_delay_, own);
  const Duration queued = std::max(took - own, Duration(1));
  const double ratio = static_cast<double>(allowed.count()) / static_cast<double>(queued.count());
  const auto fitting = static_cast<uint64_t>(
      std::min(static_cast<double>(in_flight) * ratio, static_cast<double>(kWindowBytesMax)));
  // With steps of the same size in both directions, a latency that varies does not close it.
  if (queued > allowed && fitting < window_) {
    const uint64_t least = fitting < window_ / 4 ? window_ / 2 : window_ - (window_ / 5);
    window_ = std::max({fitting, least, kSliceBytes});
  } else if (fitting > window_ && (now >= window_grows_at_ || took >= allowed)) {
    window_ = std::min(fitting, window_ + (window_ / 4));
    window_grows_at_ = now + kWindowGrowsEvery;
  }
}

}  // namespace weir::host
