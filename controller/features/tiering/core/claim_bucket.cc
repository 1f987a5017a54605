// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "common/metadata/remote_log_records.h"
#include "common/metadata/tiering.h"
#include "controller/decide/draft.h"
#include "controller/features/tiering/core/decisions.h"

namespace weir::decide {
namespace {

Answer<void> CheckClaim(const metadata::Image& tip, const metadata::BucketClaim& claim) {
  if (claim.origin.is_nil() || claim.restore_count < (claim.is_restoring ? 1 : 0)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a claim needs an origin, and a restore a count of at least 1");
  }
  if (claim.is_restoring) return metadata::RequireRestorable(tip);
  const bool is_first = tip.bucket.origin.is_nil() && claim.restore_count == 0;
  const bool ends_restore =
      tip.bucket.origin == claim.origin && tip.bucket.restore_count == claim.restore_count;
  if (is_first || ends_restore) return {};
  return Refuse(ErrorCode::kPolicyViolation, "the cluster's claim to the bucket is another one");
}

}  // namespace

Decision Decide(const metadata::Image& tip, const ClaimBucket& command, Now) {
  if (!command.claim.origin.is_nil() && tip.bucket == command.claim) {
    return {std::nullopt, Decided{}};
  }
  if (auto valid = CheckClaim(tip, command.claim); !valid) {
    return {std::nullopt, std::unexpected(valid.error())};
  }
  Draft draft(tip);
  draft.Add(metadata::ToRecord(command.claim));
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
