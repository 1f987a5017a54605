// SPDX-License-Identifier: Apache-2.0
// Recognizes names that can be stored, but that their author hardly meant: a list in place of one
// name, a pasted prefix, a wildcard where there is none. Pure.
//
// Each function returns the cause, as the rest of a sentence that begins with the name, or nothing
// for a usual name. Only new names are judged, never those that are already stored.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::security {

using NameMistake = std::optional<std::string>;

// For a name of any kind, such as a group id.
NameMistake MistakeInName(std::string_view name);
// For a name that is compared as a whole, such as the client id of a quota.
NameMistake MistakeInExactName(std::string_view name);
// For the name of a user, group or role, without its "User:".
NameMistake MistakeInPrincipalName(std::string_view name);
// For "User:alice".
NameMistake MistakeInPrincipal(std::string_view principal);

}  // namespace weir::security
