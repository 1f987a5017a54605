// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/claim/markers.h"

#include <algorithm>
#include <charconv>
#include <ranges>

#include "common/base/planted_bug.h"
#include "common/base/strings.h"

namespace weir::tier {
namespace {

constexpr size_t kRestoreCountDigits = 10;
constexpr std::string_view kCandidateInfix = ".candidate.";

template <class T>
T LeadingNumber(std::string_view text) {
  T value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

ClaimStatus NotOwned(ClaimState state, std::string message) {
  return {state, Error{Error::Kind::kInUse, std::move(message)}};
}

}  // namespace

std::string OwnerName(const OwnerMarker& marker) {
  if (!marker.cluster.is_nil()) return "cluster " + marker.cluster.ToString();
  return "the cluster that wrote its folder " + marker.origin.ToString();
}

std::string OwnerKey(const OwnerMarker& marker) {
  std::string count = std::to_string(marker.restore_count);
  count.insert(0, kRestoreCountDigits - std::min(kRestoreCountDigits, count.size()), '0');
  return std::string(kOwnersFolder) + count + "." + marker.origin.ToString() + "." +
         marker.cluster.ToString();
}

std::string OwnerKey(const OwnerCandidate& candidate) {
  return OwnerKey(candidate.marker) + std::string(kCandidateInfix) +
         std::to_string(candidate.nonce);
}

void Owners::Add(std::string_view key) {
  if (!key.starts_with(kOwnersFolder)) return;
  std::string_view rest = key.substr(kOwnersFolder.size());
  // Ids may contain '-' and '_', so a '.' separates the fields.
  const auto count = LeadingNumber<int32_t>(TakeField(rest, '.'));
  const auto origin = ClusterId::Parse(TakeField(rest, '.'));
  const auto cluster = ClusterId::Parse(TakeField(rest, '.'));
  if (count < 0 || !origin || !cluster) return;
  TakeField(rest, '.');
  const OwnerCandidate candidate{{count, *origin, *cluster}, LeadingNumber<uint64_t>(rest)};
  // Formatting the key again rejects every other spelling.
  if (key == OwnerKey(candidate.marker)) markers.push_back(candidate.marker);
  if (key == OwnerKey(candidate)) candidates.push_back(candidate);
}

bool IsRival(const OwnerMarker& other, const OwnerMarker& wanted) {
  return other.cluster != wanted.cluster && other.restore_count >= wanted.restore_count;
}

std::optional<OwnerMarker> FindRival(const Owners& owners, const OwnerMarker& wanted) {
  for (const OwnerMarker& marker : std::views::reverse(owners.markers)) {
    if (IsRival(marker, wanted)) return marker;
  }
  return std::nullopt;
}

ClaimStatus JudgeClaim(const Owners& owners, const ClusterId& cluster,
                       const metadata::BucketClaim& claim, std::string_view location) {
  const OwnerMarker own{claim.restore_count, claim.origin, cluster};
  const std::string prefix(location);
  if (claim.origin.is_nil()) {
    const auto rival = FindRival(owners, own);
    if (!rival) return {};
    return NotOwned(ClaimState::kForeign,
                    prefix + " belongs to " + OwnerName(*rival) +
                        "; give this cluster another prefix with --bucket, or take over that "
                        "cluster's data with `weir cluster restore`");
  }
  if (std::ranges::count(owners.markers, own) == 0) {
    return NotOwned(ClaimState::kMarkerMissing,
                    prefix + " is not this cluster's bucket, because it has no object " +
                        OwnerKey(own) +
                        "; start this node with the same --bucket and --bucket_endpoint as the "
                        "others, or create that object again if it was deleted");
  }
  for (const OwnerMarker& marker : std::views::reverse(owners.markers)) {
    if (marker.origin != own.origin || marker.restore_count <= own.restore_count) continue;
    if (PLANTED_BUG("tiering: a superseded cluster goes on")) break;
    return NotOwned(ClaimState::kSuperseded,
                    "cluster " + marker.cluster.ToString() + " was restored from " + prefix +
                        " and owns it, so this cluster does not upload or delete there; move its "
                        "clients to the restored cluster and shut it down");
  }
  return {.state = ClaimState::kOwned, .error = std::nullopt};
}

std::vector<std::string> LeftoverOwnerKeys(const Owners& owners, const OwnerMarker& owner) {
  std::vector<std::string> keys;
  for (const OwnerMarker& marker : owners.markers) {
    if (marker.cluster == owner.cluster && marker.origin != owner.origin) {
      keys.push_back(OwnerKey(marker));
    }
  }
  for (const OwnerCandidate& candidate : owners.candidates) {
    if (candidate.marker.restore_count <= owner.restore_count) keys.push_back(OwnerKey(candidate));
  }
  return keys;
}

}  // namespace weir::tier
