// SPDX-License-Identifier: Apache-2.0
// How a mirror remembers which ACLs it has created. Pure.
#pragma once

#include <cstdint>

#include "common/security/acl.h"

namespace weir::mirror {

// Fingerprints are stored, so every version must compute the same one. It is the beginning of a
// SHA-256, so that a source cannot choose an ACL with the fingerprint of a local one.
uint64_t AclFingerprintOf(const security::Acl& acl);

}  // namespace weir::mirror
