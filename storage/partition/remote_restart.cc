// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/remote_restart.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/era/era.h"
#include "storage/replica/remote_end.h"

namespace weir::partition {
namespace {

constexpr Duration kLoadRetryDelay = std::chrono::seconds(1);
constexpr Duration kExtendEvery = std::chrono::milliseconds(10);
constexpr size_t kExtendBytes = 1 << 20;
// An object that is missing or damaged this often will stay so.
constexpr int kDamagedLoadsMax = 30;

}  // namespace

RemoteRestart::RemoteRestart(LocalReplica& replica, std::function<void()> changed)
    : replica_(replica), changed_(std::move(changed)), retry_timer_(replica.host.strand, [this] {
        is_waiting_ = false;
        changed_();
      }) {}

bool RemoteRestart::IsNeeded() const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  if (remote == nullptr || replica_.wanted.assignment.leader != replica_.self) return false;
  if (PLANTED_BUG("tier: a leader behind the bucket does not restart")) return false;
  return LacksRemoteEnd() || MustSearch();
}

bool RemoteRestart::LacksRemoteEnd() const {
  const log::Log& log = *replica_.log;
  return replica::LacksRemoteEnd(replica_.remote_end(), log.end(), log.epochs());
}

bool RemoteRestart::MustSearch() const {
  const PartitionState& state = replica_.wanted;
  const LeaderEpoch epoch = state.assignment.leader_epoch;
  if (!state.is_remote_log_recovered || state.is_mirrored || replica_.leading ||
      replica_.searched_in == epoch || replica_.home.tier == nullptr) {
    return false;
  }
  // A batch of this era comes from a leader that lacked nothing.
  return era::Of(replica_.log->epochs().latest().value_or(LeaderEpoch(0))) < era::Of(epoch);
}

void RemoteRestart::Searched(LeaderEpoch epoch, Result<LaterUploads> found) {
  if (!found) return AwaitBucket(found.error());
  is_waiting_ = false;
  if (replica_.stands() && replica_.wanted.assignment.leader_epoch == epoch) {
    // A log with a later epoch is that of an unclean election, which has given those records up.
    const log::Log& log = *replica_.log;
    const std::optional<LeaderEpoch> latest = log.epochs().latest();
    const bool has_diverged = latest && *latest < found->intact_epoch;
    const bool is_behind = has_diverged || (log.end() < found->end && latest <= found->last_epoch);
    replica_.searched_in = epoch;
    replica_.found_uploads =
        is_behind ? std::make_unique<LaterUploads>(*std::move(found)) : nullptr;
  }
  changed_();
}

void RemoteRestart::AwaitBucket(const Error& error) {
  LOG_EVERY_T(WARNING, 10) << replica_.id << " waits for the bucket before it leads: " << error;
  retry_timer_.Set(replica_.Now() + kLoadRetryDelay);
}

bool RemoteRestart::Prepare() {
  const metadata::RemoteLog& remote = *replica_.remote_log();
  if (MustSearch()) {
    if (std::exchange(is_waiting_, true)) return false;
    auto done = [this, epoch = replica_.wanted.assignment.leader_epoch](
                    Result<LaterUploads> found) { Searched(epoch, std::move(found)); };
    replica_.home.tier->FindLaterUploads(replica_.id, remote, lifetime_.Bind(done));
    return false;
  }
  if (const LaterUploads* later = replica_.later_uploads()) {
    producers_ = later->producers;
    return true;
  }
  const bool is_loading = is_waiting_ || producers_;
  if (!is_loading && replica_.HoldsDamaged() && Extend()) return false;
  if (remote.is_empty()) {
    producers_ = OwnRoutes();
    loaded_end_ = remote.end;
  }
  if (producers_ && loaded_end_ == remote.end) return true;
  if (replica_.home.tier == nullptr) {
    LOG(ERROR) << replica_.id << " cannot lead: " << replica_.BucketUnavailable().message;
  } else if (!std::exchange(is_waiting_, true)) {
    replica_.home.tier->LoadProducers(
        replica_.id, remote,
        lifetime_.Bind([this, end = remote.end](Result<log::Producers> producers) {
          Loaded(end, std::move(producers));
        }));
  }
  return false;
}

std::optional<bool> RemoteRestart::IsFrontOfRemoteLog(RemoteReader& reader) const {
  const metadata::RemoteLog& remote = *replica_.remote_log();
  const log::Log& log = *replica_.log;
  const LeaderEpoch last = log.epochs().latest().value_or(kNoLeaderEpoch);
  if (log.end() >= remote.end || last > remote.last_epoch) return false;
  if (last == remote.last_epoch) return true;
  const auto found = reader.KnownEndOf(last);
  if (!found || (!*found && !found->error().is_missing_or_corrupt())) return std::nullopt;
  return *found && **found && (**found)->epoch == last && (**found)->end >= log.end();
}

bool RemoteRestart::Extend() {
  RemoteReader* reader = replica_.remote_reader();
  const std::optional<bool> is_front = reader != nullptr ? IsFrontOfRemoteLog(*reader) : false;
  if (is_front == false) return false;
  log::Log& log = *replica_.log;
  retry_timer_.Set(replica_.Now() + kExtendEvery);
  if (!is_front || log.written() < log.end() || !reader->Prepare(log.end())) return true;
  const auto read = reader->Read(log.end(), replica_.remote_log()->end, kExtendBytes);
  if (!read && !read.error().is_missing_or_corrupt()) {
    AwaitBucket(read.error());
    return true;
  }
  if (read && !read->batches.records.empty() &&
      log.AppendAsFollower(Join(read->batches.records), replica_.wanted.assignment.leader_epoch)) {
    replica_.LocalMoved();
    return true;
  }
  retry_timer_.Set(Instant::Never());
  return false;
}

void RemoteRestart::Loaded(Offset end, Result<log::Producers> producers) {
  if (!producers) {
    const Error& error = producers.error();
    if (!error.is_missing_or_corrupt() || ++damaged_loads_ < kDamagedLoadsMax) {
      return AwaitBucket(error);
    }
    LOG(ERROR) << replica_.id << " leads without the producer state at offset " << end
               << ", and may store a retried batch twice: " << error;
    producers = OwnRoutes();
  }
  is_waiting_ = false;
  damaged_loads_ = 0;
  producers_ = *std::move(producers);
  loaded_end_ = end;
  changed_();
}

// Outdated sequences would reject a producer's next batch. A route would only repeat records.
log::Producers RemoteRestart::OwnRoutes() const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  if (remote == nullptr || !replica_.log) return {};
  const Offset committed = std::min(remote->end, replica_.rules->high_watermark());
  return replica_.log->producers().RoutesBefore(committed);
}

log::Producers RemoteRestart::TakeProducers() {
  if (PLANTED_BUG("tier: a restarted leader forgets producers")) producers_.reset();
  return std::exchange(producers_, std::nullopt).value_or(log::Producers());
}

}  // namespace weir::partition
