// SPDX-License-Identifier: Apache-2.0
// What authorizes a bucket's requests, and how to read text that may contain it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::cloud {

// Azure needs only one of three: its account key as the secret, an OAuth token as the session
// token, or a shared access signature.
struct Credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token = {};
  std::optional<WallTime> expiration = {};
  // An encoded query, without the question mark.
  std::string sas = {};
  bool operator==(const Credentials&) const = default;
};

using NamedValues = std::vector<std::pair<std::string, std::string>>;

inline constexpr size_t kQuotedBytesMax = 300;

std::string_view WithoutPrefix(std::string_view text, std::string_view prefix);
// Without comments, empty lines and surrounding quotes.
std::vector<std::string> LinesOf(std::string_view text);
// Only its letters and digits, in lower case.
std::string PlainName(std::string_view name);

// Whether the text fits into an HTTP header as one word.
bool IsPrintableWord(std::string_view text);

// A server's text, fit for a message: short, on one line, and without any of the secrets.
std::string Sanitized(std::string text, const std::vector<std::string>& secrets);

}  // namespace weir::cloud
