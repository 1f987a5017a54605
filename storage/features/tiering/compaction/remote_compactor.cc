// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/compaction/remote_compactor.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/metadata/tiering.h"
#include "storage/features/tiering/compaction/core/plan.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {
namespace {

constexpr int kPartitionsPerTurn = 500;
// In pauses: how long a partition waits at most after a passing obstacle, and after damage.
constexpr int kPausesBeforeRetry = 8;
constexpr int kPausesAfterDamage = 256;

}  // namespace

RemoteCompactor::RemoteCompactor(Parts parts)
    : parts_(std::move(parts)),
      throttle_(parts_.bytes_per_second),
      timer_(parts_.host.strand, [this] { Search(); }) {}

void RemoteCompactor::ImageChanged() {
  const metadata::Image& image = parts_.image();
  if (!image.remote_logs.empty() && !std::exchange(is_started_, true)) ContinueSearch();
  if (!running_) return;
  const metadata::RemoteLog* remote = image.remote_logs.Find(running_->id);
  const auto led = parts_.find(running_->id);
  if (remote != nullptr && remote->is_active && led && led->epoch == running_->epoch) return;
  running_.reset();
  ContinueSearch();
}

Duration RemoteCompactor::Pause() const {
  return std::min(parts_.pause, metadata::LossWindowOf(parts_.image()) / 4);
}

void RemoteCompactor::ContinueSearch() { timer_.Set(parts_.host.clock.Now()); }

void RemoteCompactor::Search() {
  const auto& logs = parts_.image().remote_logs;
  auto at = searched_ ? logs.LowerBound({searched_->topic, searched_->index + 1}) : logs.begin();
  for (int i = 0; at != logs.end(); ++at, ++i) {
    if (i == kPartitionsPerTurn) return ContinueSearch();
    searched_ = at->first;
    if (!MayBeDue(at->first, at->second)) continue;
    auto begin = lifetime_.Bind(std::bind_front(&RemoteCompactor::Begin, this, at->first));
    if (!turns_) return begin(nullptr);
    return turns_->Request(parts_.host.strand, std::move(begin));
  }
  searched_.reset();
  std::erase_if(parts_.status.compaction_failures,
                [this](const auto& entry) { return !WillRetry(entry.first); });
  std::erase_if(postponed_, [this](const auto& entry) { return !parts_.find(entry.first); });
  timer_.Set(parts_.host.clock.Now() + Pause());
}

// From the metadata alone, so that an idle partition costs no request.
bool RemoteCompactor::MayBeDue(const PartitionId& id, const metadata::RemoteLog& remote) const {
  if (!remote.is_active || remote.is_empty()) return false;
  const auto led = parts_.find(id);
  if (!led) return false;
  const auto found = postponed_.find(id);
  const Postponement postponement = found == postponed_.end() ? Postponement() : found->second;
  if (found != postponed_.end() && parts_.host.clock.Now() < postponement.not_before) return false;
  const auto root = DecodeRoot(remote.root);
  if (!root) return false;
  const std::optional<WallTime> now = parts_.clock.AgreedNow();
  if (EstimateCleanable(remote, *root, led->config, now).is_due(led->config)) return true;
  return root->tombstone_deadline && root->tombstone_deadline <= now &&
         TombstoneLimit(remote, led->clean_everywhere) >= postponement.awaited_limit;
}

bool RemoteCompactor::WillRetry(const PartitionId& id) const {
  const metadata::RemoteLog* remote = parts_.image().remote_logs.Find(id);
  const auto found = postponed_.find(id);
  if (remote == nullptr || found == postponed_.end() || !parts_.find(id)) return false;
  return parts_.host.clock.Now() < found->second.not_before || MayBeDue(id, *remote);
}

void RemoteCompactor::Begin(const PartitionId& id, sharding::TurnQueue::Turn turn) {
  const metadata::RemoteLog* remote = parts_.image().remote_logs.Find(id);
  if (remote == nullptr || !MayBeDue(id, *remote)) return ContinueSearch();
  const Led led = *parts_.find(id);
  running_ = std::make_unique<Running>(parts_.host);
  running_->id = id;
  running_->epoch = led.epoch;
  running_->turn = std::move(turn);
  const auto current_remote_log = [this, id] {
    const metadata::RemoteLog* current = parts_.image().remote_logs.Find(id);
    return current == nullptr ? metadata::RemoteLog() : *current;
  };
  CompactionJob job{.scope = running_->scope,
                    .keys = {parts_.image().bucket.origin, id},
                    .remote = current_remote_log,
                    .rewrite = running_->rewrite,
                    .writer = parts_.writer,
                    .throttle = throttle_,
                    .config = led.config,
                    .map_bytes = parts_.map_bytes,
                    .object_bytes = parts_.object_bytes,
                    .now = parts_.clock.AgreedNow(),
                    .clean_everywhere = led.clean_everywhere,
                    .report = parts_.status.damage_found};
  host::Spawn<Result<CompactionReport>>(CompactRemoteLog(std::move(job)),
                                        std::bind_front(&RemoteCompactor::Ended, this));
}

void RemoteCompactor::Ended(const Result<CompactionReport>& report) {
  const PartitionId id = running_->id;
  running_.reset();
  ContinueSearch();
  if (report) parts_.status.compaction_failures.erase(id);
  if (report && report->has_run) {
    postponed_.erase(id);
    VLOG(1) << "compacted the objects of " << id << " up to offset " << report->clean_end << ": "
            << report->replaced_bytes << " bytes became " << report->written_bytes;
  } else if (report) {
    postponed_[id].awaited_limit = report->awaited_limit;
    Postpone(id, Pause() * kPausesBeforeRetry);
  } else if (report.error().kind == Error::Kind::kUnavailable ||
             report.error().kind == Error::Kind::kReadOnly) {
    // Health reports a bucket that fails, so each partition need not.
    VLOG(1) << "compaction of the objects of " << id << " is postponed: " << report.error();
    Postpone(id, Pause() * kPausesBeforeRetry);
  } else {
    LOG(ERROR) << "cannot compact the objects of " << id << ": " << report.error();
    parts_.status.compaction_failures.insert_or_assign(
        id, report.error().While("compacting in the bucket"));
    Postpone(id, Pause() * kPausesAfterDamage);
  }
}

void RemoteCompactor::Postpone(const PartitionId& id, Duration longest) {
  Postponement& postponement = postponed_[id];
  postponement.backoff = std::clamp(postponement.backoff * 2, Pause(), longest);
  postponement.not_before = parts_.host.clock.Now() + postponement.backoff;
}

}  // namespace weir::tier
