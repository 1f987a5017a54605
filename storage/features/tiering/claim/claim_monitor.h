// SPDX-License-Identifier: Apache-2.0
// Knows whether the cluster owns the prefix of the bucket: it checks at the start and periodically.
// If the cluster has no claim yet, it tries to get one. One per shard, on the shard's strand.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "storage/features/tiering/claim/markers.h"
#include "storage/features/tiering/status/status.h"
#include "storage/features/tiering/tasks/task_scope.h"

namespace weir::tier {

class ClaimMonitor {
 public:
  // Sends a claim to the active controller, which keeps the first one that it gets.
  using CommitClaim = std::function<void(const ClusterId& origin, Callback<void(Result<void>)>)>;

  // `host` has an object store, and `status` outlives this. With an empty `commit` it only checks.
  // `changed` is called when is_owned() may have changed, never within a call.
  ClaimMonitor(host::Host host, Status* status, CommitClaim commit, std::function<void()> changed);

  // With each new image.
  void Apply(const metadata::Image& image);

  // Whether the cluster may write to the bucket and commit. It stays true while the bucket cannot
  // be reached, and is false during a restore.
  bool is_owned() const {
    return claim_status_.state == ClaimState::kOwned && !claim_.is_restoring;
  }
  Error WhyNotOwned() const;

  // Lists the markers through `store`, and succeeds if the cluster owned the prefix at some moment
  // during the call.
  host::Task<Result<void>> Verify(host::ObjectStore& store);

 private:
  void Check();
  host::Task<Result<void>> CheckOrClaim();
  host::Task<Result<void>> Claim(Owners owners);
  host::Task<void> DeleteAbandonedCandidates(Owners owners);
  void Judge(const Owners& owners);
  void Publish(ClaimStatus status);
  Duration NextDelay(bool has_failed);

  const host::Host host_;
  Status& status_;
  const CommitClaim commit_;
  const std::function<void()> changed_;
  // Nil until the cluster exists.
  ClusterId cluster_;
  metadata::BucketClaim claim_;
  // The settings from which interval_ was computed.
  PersistentMap<metadata::ConfigKey, std::string> configs_;
  Duration interval_{};
  ClaimStatus claim_status_;
  bool is_checking_ = false;
  int failure_count_ = 0;
  // The origin that this node proposes. It is random, so that a node with another bucket does not
  // find the marker of the claim that is committed, even if it wrote a marker of its own.
  std::optional<ClusterId> proposed_origin_;
  // When each candidate was first listed.
  std::map<OwnerCandidate, Instant> candidates_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
  TaskScope scope_;
};

}  // namespace weir::tier
