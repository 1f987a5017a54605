// SPDX-License-Identifier: Apache-2.0
// How a mirror remembers which ACLs, role members and quotas follow its source. Pure.
#pragma once

#include <cstdint>

#include <string_view>
#include "common/security/state.h"

namespace weir::mirror {

// Fingerprints are stored, so every version must compute the same one. It is the beginning of a
// SHA-256, so that a source cannot choose an ACL with the fingerprint of a local one.
uint64_t AclFingerprintOf(const security::Acl& acl);
// The empty member stands for the role itself.
uint64_t MemberFingerprintOf(std::string_view role, std::string_view member);
uint64_t QuotaFingerprintOf(const security::QuotaEntity& entity, security::QuotaType type,
                            double value);

}  // namespace weir::mirror
