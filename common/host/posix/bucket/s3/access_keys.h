// SPDX-License-Identifier: Apache-2.0
// Access keys, and the formats in which files and services provide them. No error quotes its input.
#pragma once

#include <string>
#include <string_view>

#include "common/host/posix/bucket/protocol/credentials.h"

namespace weir::cloud::s3 {

// Whether CredentialsFrom uses a value of this name. Case, punctuation and a leading "aws" do not
// matter, so AWS_ACCESS_KEY_ID and AccessKeyId are the same.
bool IsCredentialName(std::string_view name);
Result<Credentials> CredentialsFrom(const NamedValues& values);

// Reads an AWS credentials file, NAME=value lines, the CSV file of the AWS console, or JSON.
// Without a `profile`, it takes the default profile, or else the only one.
Result<Credentials> ParseCredentials(std::string_view text, const std::string& profile = "");

// Reads the response to AssumeRoleWithWebIdentity.
Result<Credentials> ParseStsResponse(std::string_view xml);

}  // namespace weir::cloud::s3
