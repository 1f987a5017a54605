// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/local_replica.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/planted_bug.h"
#include "storage/partition/words.h"

namespace weir::partition {

std::optional<LeaderEpoch> LocalReplica::shared_epoch() const {
  if (!stands() || !rules->SharesLeadersLog()) return std::nullopt;
  return rules->assignment().leader_epoch;
}

replica::Positions LocalReplica::positions() const {
  return {.start = log->start(),
          .end = log->end(),
          .written = log->written(),
          .durable = log->durable(),
          .last_epoch = log->epochs().latest().value_or(kNoLeaderEpoch)};
}

Offset LocalReplica::log_start() const {
  const metadata::RemoteLog* remote = remote_log();
  if (remote == nullptr) return log->start();
  // Records may have been deleted while the first commit was under way.
  const bool may_lag = leading && remote->is_empty() && !wanted.is_remote_log_recovered;
  return may_lag ? std::max(remote->start, log->start()) : remote->start;
}

const LaterUploads* LocalReplica::later_uploads() const {
  const bool is_current = found_uploads && searched_in == wanted.assignment.leader_epoch &&
                          remote_log() != nullptr && remote_log()->end < found_uploads->end;
  return is_current ? found_uploads.get() : nullptr;
}

replica::RemoteEnd LocalReplica::remote_end() const {
  if (const LaterUploads* later = later_uploads()) return {later->end, later->last_epoch};
  return {remote_log()->end, remote_log()->last_epoch};
}

bool LocalReplica::HoldsDamaged() const {
  const metadata::RemoteLog* remote = remote_log();
  if (remote == nullptr || !log) return false;
  return std::max({log->start(), remote->start, wanted.damaged_start}) <
         std::min(log->end(), wanted.damaged_end);
}

Offset LocalReplica::KeptFrom() const {
  // The objects that recovered metadata lists may have been deleted since.
  const bool is_unverified = remote_log() != nullptr && wanted.is_remote_log_recovered;
  if (is_draining() || is_unverified) return remote_log()->start;
  if (!HoldsDamaged() || PLANTED_BUG("tier: the last good copy is deleted")) return Offset::Max();
  return std::max(remote_log()->start, wanted.damaged_start);
}

RemoteReader* LocalReplica::remote_reader() const {
  if (remote_log() == nullptr || home.tier == nullptr) return nullptr;
  if (!opened_reader) {
    opened_reader = home.tier->OpenReader(id, remote_changed);
    opened_reader->SetRemoteLog(wanted.remote_log);
  }
  return opened_reader.get();
}

// Every Kafka client retries this code, and none resets its position for it.
Refusal LocalReplica::BucketUnavailable(const Error* error) const {
  const ErrorCode code = PLANTED_BUG("tier: a failed remote read is out of range")
                             ? ErrorCode::kOffsetOutOfRange
                             : ErrorCode::kKafkaStorageError;
  if (error != nullptr) {
    // It names the store's endpoint and keys, which permission to read a topic does not cover.
    LOG_EVERY_T(WARNING, 10) << "cannot read " << id << " from the bucket: " << *error;
    return {code, Text("node ", self, " cannot read these records from the bucket now; try again. ",
                       "Its log has the cause")};
  }
  return {code, Text("these records of ", id, " are only in the bucket, and node ", self,
                     " was started without --bucket")};
}

Refusal LocalReplica::NotLeader() const {
  if (failure) {
    return {ErrorCode::kKafkaStorageError,
            "the disk under this replica failed: " + failure->message};
  }
  if (is_handing_over)
    return {ErrorCode::kNotLeaderOrFollower, Text(id, " is changing its leader")};
  const NodeId leader = wanted.assignment.leader;
  if (leader == kNoNode) return {ErrorCode::kNotLeaderOrFollower, Text(id, " has no leader now")};
  if (leader == self && rules && !rules->is_sure()) {
    return {ErrorCode::kNotLeaderOrFollower,
            Text("node ", self, " has crashed, and compares its log of ", id,
                 " with another replica's before it leads; start the other replicas")};
  }
  if (leader == self) {
    return {ErrorCode::kNotLeaderOrFollower, Text("node ", self, " is about to lead ", id)};
  }
  return {ErrorCode::kNotLeaderOrFollower,
          Text("node ", self, " does not lead ", id, "; node ", leader, " does")};
}

}  // namespace weir::partition
