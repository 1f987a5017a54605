// SPDX-License-Identifier: Apache-2.0
// Checks what an administrator says about a mirror, and brings it into the form that is stored. An
// error never quotes a secret, or a text that may contain one. Pure.
#pragma once

#include <optional>

#include "common/base/error_code.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

// In one list of a request.
inline constexpr int kFiltersMax = 1000;

struct Definition {
  admin::v1::MirrorSpec spec;
  admin::v1::MirrorSecrets secrets;
};

// The result has one "host:port" for each address, and PEM texts with plain line ends.
Answer<Definition> ValidDefinition(Definition definition);

// As UpdateMirrorRequest describes it. A stored secret that is no longer used is dropped.
Answer<Definition> UpdatedDefinition(const Definition& stored,
                                     const std::optional<admin::v1::MirrorSpec>& spec,
                                     const admin::v1::MirrorSecrets& secrets);

// Whether both reach the same brokers with the same login.
bool HasSameLogin(const Definition& a, const Definition& b);
// The same for the schema registry.
bool HasSameRegistryLogin(const Definition& a, const Definition& b);

}  // namespace weir::mirror
