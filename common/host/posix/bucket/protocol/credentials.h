// SPDX-License-Identifier: Apache-2.0
// Access keys, and the formats in which files and services provide them. No error quotes its input.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::cloud {

struct Credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token = {};
  std::optional<WallTime> expiration = {};
  bool operator==(const Credentials&) const = default;
};

using NamedValues = std::vector<std::pair<std::string, std::string>>;

// Whether CredentialsFrom uses a value of this name. Case, punctuation and a leading "aws" do not
// matter, so AWS_ACCESS_KEY_ID and AccessKeyId are the same.
bool IsCredentialName(std::string_view name);
Result<Credentials> CredentialsFrom(const NamedValues& values);

// Reads an AWS credentials file, NAME=value lines, the CSV file of the AWS console, or JSON.
// Without a `profile`, it takes the default profile, or else the only one.
Result<Credentials> ParseCredentials(std::string_view text, const std::string& profile = "");

// Reads the response to AssumeRoleWithWebIdentity.
Result<Credentials> ParseStsResponse(std::string_view xml);

// Whether the text fits into an HTTP header as one word.
bool IsPrintableWord(std::string_view text);

// A server's text, fit for a message: short, on one line, and without any of the secrets.
std::string Sanitized(std::string text, const std::vector<std::string>& secrets);

}  // namespace weir::cloud
