// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/claim/claim_monitor.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <tuple>
#include <utility>

#include "common/metadata/tiering.h"
#include "storage/features/tiering/claim/ownership.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

// Far longer than an attempt takes, unless its process has died.
constexpr Duration kCandidateLifetime = std::chrono::minutes(2);
constexpr Duration kFirstClaimRetry = std::chrono::milliseconds(200);
constexpr Duration kClaimRetryMax = std::chrono::seconds(10);

Duration ClaimCheckInterval(const metadata::Image& image) {
  return std::clamp<Duration>(metadata::LossWindowOf(image) / 4, std::chrono::milliseconds(500),
                              std::chrono::minutes(5));
}

}  // namespace

ClaimMonitor::ClaimMonitor(host::Host host, Status* status, CommitClaim commit,
                           std::function<void()> changed)
    : host_(host),
      status_(*status),
      commit_(std::move(commit)),
      changed_(std::move(changed)),
      timer_(host.strand, [this] { Check(); }),
      scope_(host) {}

void ClaimMonitor::Apply(const metadata::Image& image) {
  const bool is_new_claim = cluster_ != image.cluster_id || claim_ != image.bucket;
  if (!is_new_claim && configs_ == image.configs) return;
  configs_ = image.configs;
  const Duration interval = ClaimCheckInterval(image);
  if (std::exchange(interval_, interval) == interval && !is_new_claim) return;
  if (is_new_claim) {
    cluster_ = image.cluster_id;
    claim_ = image.bucket;
    Publish({});
  }
  failure_count_ = 0;
  timer_.Set(host_.clock.Now());
}

Error ClaimMonitor::WhyNotOwned() const {
  if (claim_.is_restoring) return {Error::Kind::kUnavailable, "a restore has not finished"};
  return claim_status_.error.value_or(
      Error{Error::Kind::kUnavailable, "the claim to the bucket has not been checked yet"});
}

host::Task<Result<void>> ClaimMonitor::Verify(host::ObjectStore& store) {
  const metadata::BucketClaim claim = claim_;
  auto owners = co_await ListOwners(store);
  if (!owners) co_return std::unexpected(owners.error().While("checking the claim to the bucket"));
  if (claim == claim_) Judge(*owners);
  if (!is_owned()) co_return std::unexpected(WhyNotOwned());
  co_return Result<void>();
}

void ClaimMonitor::Check() {
  // A restore writes its marker after it has begun, and Apply checks when it has ended.
  if (claim_.is_restoring || std::exchange(is_checking_, true)) return;
  host::Spawn<Result<void>>(CheckOrClaim(), [this, claim = claim_](Result<void> checked) {
    is_checking_ = false;
    if (claim != claim_) return timer_.Set(host_.clock.Now());
    if (claim_status_.state == ClaimState::kSuperseded) return;
    const bool is_refused = claim_status_.state == ClaimState::kForeign ||
                            claim_status_.state == ClaimState::kMarkerMissing;
    if (!checked && !is_refused) {
      Publish({claim_status_.state, checked.error().While("checking the claim to the bucket")});
    }
    timer_.Set(host_.clock.Now() + NextDelay(!checked));
  });
}

// Retries are randomized, so that two clusters that have collided do not collide again.
Duration ClaimMonitor::NextDelay(bool has_failed) {
  failure_count_ = has_failed ? std::min(failure_count_ + 1, 8) : 0;
  if (!has_failed) return interval_;
  const Duration limit = std::min(kFirstClaimRetry * (1 << failure_count_), kClaimRetryMax);
  return Duration(static_cast<int64_t>(host_.random.Next() % static_cast<uint64_t>(limit.count())));
}

host::Task<Result<void>> ClaimMonitor::CheckOrClaim() {
  const metadata::BucketClaim claim = claim_;
  auto owners = co_await ListOwners(scope_.store());
  if (!owners) co_return std::unexpected(owners.error());
  // The listing may be older than the marker of a claim that has just arrived.
  if (claim != claim_) co_return Result<void>();
  Judge(*owners);
  if (!commit_) co_return Result<void>();
  if (claim.origin.is_nil()) co_await DeleteAbandonedCandidates(*owners);
  if (claim != claim_) co_return Result<void>();
  if (claim_status_.state == ClaimState::kUnknown) co_return co_await Claim(std::move(*owners));
  if (!is_owned()) co_return Result<void>();
  const OwnerMarker owner{claim.restore_count, claim.origin, cluster_};
  for (std::string& key : LeftoverOwnerKeys(*owners, owner)) {
    std::ignore = co_await DeleteObject(scope_.store(), std::move(key));
  }
  co_return Result<void>();
}

host::Task<Result<void>> ClaimMonitor::Claim(Owners owners) {
  // Without a rival, every marker is this cluster's own, from another node or an earlier attempt.
  if (!owners.markers.empty()) proposed_origin_ = owners.markers.front().origin;
  if (!proposed_origin_) proposed_origin_ = ClusterId(host_.random.NextUuid());
  const ClusterId origin = *proposed_origin_;
  auto acquired = co_await AcquirePrefix(scope_.host(), {.origin = origin, .cluster = cluster_});
  if (!acquired) co_return acquired;
  co_return co_await scope_.Await<Result<void>>(
      [&](auto done) { commit_(origin, std::move(done)); });
}

host::Task<void> ClaimMonitor::DeleteAbandonedCandidates(Owners owners) {
  std::erase_if(candidates_, [&](const auto& seen) {
    return std::ranges::count(owners.candidates, seen.first) == 0;
  });
  for (const OwnerCandidate& candidate : owners.candidates) {
    const Instant seen_at = candidates_.emplace(candidate, host_.clock.Now()).first->second;
    if (host_.clock.Now() - seen_at < kCandidateLifetime) continue;
    std::ignore = co_await DeleteObject(scope_.store(), OwnerKey(candidate));
  }
}

void ClaimMonitor::Judge(const Owners& owners) {
  // The restored cluster deletes what this one references, so there is no way back.
  if (claim_status_.state == ClaimState::kSuperseded) return;
  Publish(JudgeClaim(owners, cluster_, claim_, host_.objects->location()));
}

void ClaimMonitor::Publish(ClaimStatus status) {
  if (status.state != claim_status_.state) {
    if (status.error && commit_) LOG(ERROR) << *status.error;
    host_.strand.Post(lifetime_.Bind([this] { changed_(); }));
  }
  claim_status_ = std::move(status);
  status_.claim = claim_status_;
}

}  // namespace weir::tier
