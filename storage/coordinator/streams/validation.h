// SPDX-License-Identifier: Apache-2.0
// The checks of a heartbeat that need no group. Pure.
#pragma once

#include <string>

#include "common/base/error_code.h"
#include "storage/coordinator/streams/commands.h"

namespace weir::coordinator::streams {

Answer<void> Validate(const std::string& group, const Heartbeat& heartbeat);

}  // namespace weir::coordinator::streams
