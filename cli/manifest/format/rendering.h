// SPDX-License-Identifier: Apache-2.0
// Writes objects as a manifest, which the parser reads as the same objects. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

// It begins the comments that say what an export lacks.
inline constexpr std::string_view kIncompleteMark = "# Incomplete export: ";

std::string Rendered(const Objects& objects, const std::vector<std::string>& gaps = {});

// Whether a manifest can say this. Kafka's tools store some that `weir acl` and `weir quota`
// refuse.
bool CanExpress(const security::Acl& acl);
bool CanExpress(const admin::QuotaEntity& entity, const admin::QuotaValue& limit);

}  // namespace weir::cli::manifest
