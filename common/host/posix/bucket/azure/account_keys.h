// SPDX-License-Identifier: Apache-2.0
// Account keys and SAS tokens, as Azure's portal and CLI provide them. No error quotes its input.
#pragma once

#include <string>
#include <string_view>

#include "common/host/posix/bucket/protocol/credentials.h"

namespace weir::cloud::azure {

// Case, punctuation and a leading "azure storage" do not matter.
bool IsCredentialName(std::string_view name);
// Fails if the values name another storage account.
Result<Credentials> CredentialsFrom(const NamedValues& values, const std::string& account);

// Reads a key, a SAS token or URL, a connection string, NAME=value lines, or the CLI's JSON.
Result<Credentials> ParseCredentials(std::string_view text, const std::string& account);

}  // namespace weir::cloud::azure
