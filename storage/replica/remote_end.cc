// SPDX-License-Identifier: Apache-2.0
#include "storage/replica/remote_end.h"

#include <cstdint>

#include "common/base/planted_bug.h"

namespace weir::replica {
namespace {

// A follower that was away briefly keeps its log if it holds this many times the uploaded records
// that it lacks. Otherwise a rolling restart would empty every disk.
constexpr int64_t kHeldPerLacking = 10;

}  // namespace

bool LacksRemoteEnd(const RemoteEnd& remote, Offset log_end, const LeaderEpochs& epochs) {
  if (log_end < remote.end) return true;
  if (remote.last_epoch == kNoLeaderEpoch) return false;
  if (PLANTED_BUG("tier: a log that differs from the bucket leads")) return false;
  // A log that starts at the remote end was compared with it before it lost its front.
  return epochs.EpochAt(remote.end - int64_t{1}).value_or(remote.last_epoch) != remote.last_epoch;
}

bool ShouldRestart(const RemoteEnd& remote, const LeaderLog& leader,
                   const FollowRequest& follower) {
  // Only then can the leader's epochs show where the two logs diverge.
  const bool is_comparable = leader.epochs.EndOf(follower.last_epoch, Offset::Max()).has_value();
  if (follower.offset < remote.end) {
    const int64_t held = follower.offset.value() - follower.start.value();
    return !is_comparable || remote.end - follower.offset > held / kHeldPerLacking;
  }
  if (is_comparable || follower.last_epoch == kNoLeaderEpoch || leader.start > remote.end) {
    return false;
  }
  if (PLANTED_BUG("tier: a follower that differs from the bucket is accepted")) return false;
  return follower.offset > remote.end || follower.last_epoch != remote.last_epoch;
}

}  // namespace weir::replica
