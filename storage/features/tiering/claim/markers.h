// SPDX-License-Identifier: Apache-2.0
// The objects under "owners/" that say which cluster a prefix belongs to, and what follows from
// them (docs/design/tiered-storage.md). A marker's key holds all of its content. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/status/status.h"

namespace weir::tier {

inline constexpr std::string_view kOwnersFolder = "owners/";

// `cluster` owns the objects under `origin`, unless a marker has a higher count. It is nil for a
// folder whose marker is lost.
struct OwnerMarker {
  int32_t restore_count = 0;
  ClusterId origin;
  ClusterId cluster;
  auto operator<=>(const OwnerMarker&) const = default;
};

// Announces a marker. Markers are permanent, so clusters that start at the same moment use
// candidates, which can be withdrawn, to keep from both writing one.
struct OwnerCandidate {
  OwnerMarker marker;
  uint64_t nonce = 0;
  auto operator<=>(const OwnerCandidate&) const = default;
};

// For messages, such as "cluster ID".
std::string OwnerName(const OwnerMarker& marker);

std::string OwnerKey(const OwnerMarker& marker);
std::string OwnerKey(const OwnerCandidate& candidate);

// The contents of the folder.
struct Owners {
  // Ignores a key that OwnerKey does not produce.
  void Add(std::string_view key);

  // In the order of their keys, and so by restore count.
  std::vector<OwnerMarker> markers;
  std::vector<OwnerCandidate> candidates;
};

// Whether `other` keeps the cluster of `wanted` from owning the prefix.
bool IsRival(const OwnerMarker& other, const OwnerMarker& wanted);
// The latest rival, if there is one.
std::optional<OwnerMarker> FindRival(const Owners& owners, const OwnerMarker& wanted);

// The state of `cluster`'s claim. Without a claim it is kForeign, or kUnknown if the cluster may
// claim the prefix. `location` names the prefix in messages.
ClaimStatus JudgeClaim(const Owners& owners, const ClusterId& cluster,
                       const metadata::BucketClaim& claim, std::string_view location);

// The keys that attempts to claim the prefix have left, and that its owner may delete.
std::vector<std::string> LeftoverOwnerKeys(const Owners& owners, const OwnerMarker& owner);

}  // namespace weir::tier
