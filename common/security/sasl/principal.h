// SPDX-License-Identifier: Apache-2.0
// The principals that a login may yield, and the words of one that fails. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error_code.h"

namespace weir::security {

// SASL_AUTHENTICATION_FAILED. `cause` is for the operator's log: a client never sees it.
std::unexpected<Refusal> RejectLogin(std::string cause);

// A peer's text in quotes, bounded and in printable ASCII.
std::string QuotedForLog(std::string_view text);

// "User:name" and "Group:name". Rejects a name that is empty, longer than 1024 bytes, not UTF-8,
// "*", or has control characters; and the user ANONYMOUS.
Answer<std::string> UserPrincipal(std::string_view name);
Answer<std::string> GroupPrincipal(std::string_view name);
// "User:idp/alice" of "User:alice" and "idp/". An error is passed on.
Answer<std::string> WithNamePrefix(Answer<std::string> user_principal, std::string_view prefix);

}  // namespace weir::security
