// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/disk_monitor.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/metadata/cluster_config.h"

namespace weir::failover {
namespace {

// It is the lowest value of weir.self.healing.disk.latency.ms.
constexpr Duration kNoticeable = std::chrono::milliseconds(10);
constexpr Duration kProbeOldAfter = std::chrono::seconds(1);
constexpr Duration kHangMin = std::chrono::seconds(2);

int64_t Milliseconds(Duration duration) { return duration / std::chrono::milliseconds(1); }

Duration DelayOf(const host::DiskActivity& activity) {
  return std::max(activity.latency.value_or(Duration()), activity.stall);
}

}  // namespace

void DiskReading::AddTo(node::v1::Disk& disk) const {
  node::v1::DiskActivity& out = *disk.mutable_activity();
  if (activity.latency) out.set_latency_ms(Milliseconds(*activity.latency));
  if (probe) out.set_probe_ms(Milliseconds(*probe));
  out.set_is_probe_old(is_probe_old);
  out.set_stall_ms(Milliseconds(activity.stall));
  out.set_pending_bytes(static_cast<int64_t>(activity.pending_bytes));
  out.set_bytes_per_second(static_cast<int64_t>(activity.bytes_per_second));
}

DiskReading DiskMonitor::Read(const metadata::Image& image) {
  const host::DiskActivity activity = sensor_.Activity();
  const Duration delay = DelayOf(activity);
  const auto config =
      delay < kNoticeable ? std::nullopt : std::optional(metadata::SelfHealingConfigOf(image));
  if (!config || delay < config->disk_latency) {
    // A slow disk that is only idle for a moment keeps its pause between probes.
    if (activity.latency) episode_.reset();
    return {activity, std::nullopt};
  }
  if (!episode_) episode_ = Episode{.probe_at = clock_.Now() + kProbeAfter};
  // The controller counts only a probe that it could compare with the peers when it was taken, and
  // those are idle during a hang.
  const bool has_resumed =
      !is_probing_ && delay < kHangMin && std::exchange(episode_->has_hung, false);
  episode_->has_hung = episode_->has_hung || activity.stall >= kHangMin;
  if (std::exchange(controller_term_, image.opened_term) != image.opened_term || has_resumed) {
    episode_->probe_at = std::min(episode_->probe_at, clock_.Now() + kProbeAfter);
    episode_->pause = kProbePauseMin;
  }
  if (!is_probing_ && clock_.Now() >= episode_->probe_at) {
    is_probing_ = true;
    sensor_.Probe(config->disk_latency,
                  lifetime_.Bind([this, slow = config->disk_latency](const Result<Duration>& took) {
                    Probed(took, slow);
                  }));
  }
  const bool is_old = episode_->probe && clock_.Now() - episode_->probed_at > kProbeOldAfter;
  return {activity, episode_->probe, is_old};
}

void DiskMonitor::Probed(const Result<Duration>& took, Duration slow) {
  is_probing_ = false;
  if (!episode_) return;
  // Writeback comes in bursts, and says nothing against the previous result.
  const bool has_met_writeback = !took && took.error().kind == Error::Kind::kInUse;
  if (!has_met_writeback) episode_->probe = took ? std::optional(*took) : std::nullopt;
  if (took) episode_->probed_at = clock_.Now();
  const bool was_cheap = has_met_writeback || (took && *took < slow);
  episode_->pause = was_cheap ? kProbePauseMin : std::min(2 * episode_->pause, kProbePauseMax);
  episode_->probe_at = clock_.Now() + episode_->pause;
}

}  // namespace weir::failover
