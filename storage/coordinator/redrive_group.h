// SPDX-License-Identifier: Apache-2.0
// A queue's redrive stores its position as the offsets of a consumer group. No application owns
// such a group, so the admin API does not list it. Pure.
#pragma once

#include <string_view>

namespace weir::coordinator {

// The queue's id follows.
inline constexpr std::string_view kRedriveGroupPrefix = "__redrive.";

}  // namespace weir::coordinator
