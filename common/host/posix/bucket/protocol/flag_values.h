// SPDX-License-Identifier: Apache-2.0
// Reads the parts of the --bucket flags that are the same for every API.
#pragma once

#include <string>
#include <string_view>

#include "common/host/posix/bucket/protocol/config.h"

namespace weir::cloud {

std::unexpected<Error> BadFlag(std::string message);
bool IsAlphanumericOr(std::string_view text, std::string_view others);

Result<void> ReadPrefix(std::string_view text, BucketConfig& config);
Result<void> ReadEndpoint(const BucketFlags& flags, const std::string& default_url,
                          BucketConfig& config);
// `text` is the value of that environment variable.
Result<std::string> UrlIn(const char* variable, const std::string& text);
// Reads file:PATH#PROFILE. An error lists the other `sources`.
Result<CredentialsFile> CredentialsFileIn(const std::string& text, std::string_view sources);

}  // namespace weir::cloud
