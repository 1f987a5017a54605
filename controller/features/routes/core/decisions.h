// SPDX-License-Identifier: Apache-2.0
// The decision about routes. Pure.
#pragma once

#include <cstddef>

#include "controller/decide/decisions.h"
#include "controller/decide/restoration.h"
#include "controller/features/routes/core/commands.h"

namespace weir::decide {

// Every process keeps all routes in memory, and nodes keep their compiled patterns too.
inline constexpr size_t kClusterRoutesMax = 1'000;
inline constexpr size_t kClusterRuleBytesMax = 4 << 20;

Decision Decide(const metadata::Image& tip, const ChangeRoute& command, Now now);

Answer<void> RestoreRoute(Restoration& entry, metadata::v1::Record record);

}  // namespace weir::decide
