// SPDX-License-Identifier: Apache-2.0
// Takes out what is named like a secret: a password, a token, a key of access. Pure.
#pragma once

#include <string>

#include "cli/output/listing.h"

namespace weir::cli {

// The rest of the line after "password=" or "password:", the login and the query of a URL, and
// JSON Web Tokens.
std::string RedactedText(const std::string& text);

// The same in each string; and the value of a setting or a flag that has such a name.
Json Redacted(Json value);

}  // namespace weir::cli
