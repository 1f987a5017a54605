// SPDX-License-Identifier: Apache-2.0
// The decision about mirrors (proto/node/mirror_changes.proto). Pure.
#pragma once

#include <cstddef>
#include <cstdint>

#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/restoration.h"
#include "controller/features/mirroring/core/commands.h"

namespace weir::decide {

// Every process keeps all mirrors in memory, and a mirror with its ACLs must fit in one entry.
inline constexpr size_t kClusterMirrorsMax = 100;
inline constexpr size_t kMirrorDefinitionBytesMax = 512 << 10;
inline constexpr size_t kMirrorAclsMax = 100'000;
// Of role members, and of quota values. All fingerprints are in the mirror's one record.
inline constexpr size_t kMirrorMembersMax = 20'000;
inline constexpr size_t kMirrorQuotasMax = 20'000;
// In one response.
inline constexpr size_t kOmissionsMax = 1'000;

// A change of many topics may take several entries, but each topic changes in one.
Decision Decide(const metadata::Image& tip, const ChangeMirror& command, Now now);

Answer<void> RestoreMirroring(Restoration& entry, metadata::v1::Record record);

// A FeatureMigration: a mirror that could not copy roles and quotas does not begin to.
bool MigrateMirrors(Draft& draft, int32_t level);

}  // namespace weir::decide
