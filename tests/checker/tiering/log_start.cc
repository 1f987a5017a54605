// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/log_start.h"

#include <cstdint>

#include "storage/features/tiering/core/root.h"

namespace weir::checker {
namespace {

// A batch with one of the workloads' largest records.
constexpr int64_t kRecordBytesMax = 320;

bool Deletes(const metadata::TopicConfig& config) {
  return !config.tiering.is_enabled && config.tiering.deletes_on_disable;
}

}  // namespace

void LogStart::Configured(const metadata::TopicConfig& config, LeaderEpoch epoch) {
  if (Deletes(config) && !Deletes(config_)) deleting_leader_ = epoch;
  config_ = config;
}

void LogStart::LeaderStartsAt(LeaderEpoch epoch, Offset start) {
  local_starts_[epoch] = std::max(local_starts_[epoch], start);
}

void LogStart::Committed(const metadata::RemoteLog& remote, WallTime now) {
  remote_ = remote;
  if (!remote.is_active) return deleting_leader_.reset();
  if (deleting_leader_ && tier::DecodeRoot(remote.root).value().is_draining &&
      remote.start <= local_starts_[*deleting_leader_]) {
    given_up_ = std::max(given_up_, remote.start);
  }
  if (remote.start > given_up_ && !IsBeyondRetention(remote.start, now)) {
    findings_.Add(Checker::kLogStart, log_.name(), ": the log starts at offset ", remote.start,
                  ", but records from ", given_up_, " on are within their retention");
  }
  given_up_ = std::max(given_up_, remote.start);
}

bool LogStart::IsBeyondRetention(Offset start, WallTime now) const {
  if (!config_.is_deleted_by_age) return false;
  const auto largest = log_.LargestTimestamp(given_up_, start);
  if (config_.retention_ms >= 0 && (!largest || now.ms - largest->ms >= config_.retention_ms)) {
    return true;
  }
  if (config_.retention_bytes < 0) return false;
  const auto left = log_.BytesFrom(start);
  // Retention by size also counts records that are not committed yet.
  const int64_t uncommitted = std::max<int64_t>(log_.log_end() - log_.end(), 0) * kRecordBytesMax;
  return !left || *left + uncommitted >= config_.retention_bytes;
}

void LogStart::CheckReadable(Offset offset, Offset confirmed) {
  if (offset >= confirmed) return;
  findings_.Add(Checker::kLogStart, log_.name(), ": offset ", offset,
                " is back, although DeleteRecords has confirmed a start of ", confirmed);
}

void LogStart::CheckUnreadable(Offset offset, WallTime now) {
  // Without a remote log, retention leaves no trace in the metadata.
  if (offset < given_up_ || (!remote_.is_active && IsBeyondRetention(offset + 1, now))) return;
  findings_.Add(Checker::kLogStart, log_.name(), ": offset ", offset,
                " is out of range, but the log may start at ", given_up_, " at the latest");
}

}  // namespace weir::checker
