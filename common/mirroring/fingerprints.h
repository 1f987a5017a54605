// SPDX-License-Identifier: Apache-2.0
// How a mirror remembers which ACLs, role members and quotas follow its source. Pure.
#pragma once

#include <cstdint>

#include <set>
#include <string_view>
#include <vector>
#include "common/security/state.h"

namespace weir::mirror {

// This echo stands for the source's mirror itself, which may not have copied anything yet.
inline constexpr uint64_t kEchoOfMirror = 0;
// In each of a mirror's two lists.
inline constexpr size_t kEchoesMax = 10'000;

// Fingerprints are stored, so every version must compute the same one. It is the beginning of a
// SHA-256, so that a source cannot choose an ACL with the fingerprint of a local one.
uint64_t AclFingerprintOf(const security::Acl& acl);
// The empty member stands for the role itself.
uint64_t MemberFingerprintOf(std::string_view role, std::string_view member);
uint64_t QuotaFingerprintOf(const security::QuotaEntity& entity, security::QuotaType type,
                            double value);

// `list` stays ascending, and grows to at most `size_max`.
template <class Range>
void AddFingerprints(const Range& added, size_t size_max, std::vector<uint64_t>& list) {
  std::set<uint64_t> all(list.begin(), list.end());
  for (const uint64_t fingerprint : added) {
    if (all.size() < size_max) all.insert(fingerprint);
  }
  list.assign(all.begin(), all.end());
}

}  // namespace weir::mirror
