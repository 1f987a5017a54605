// SPDX-License-Identifier: Apache-2.0
// The requests for an identity's OAuth token, and their responses.
#pragma once

#include <string>

#include "common/host/posix/bucket/protocol/config.h"
#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud::azure {

// It is the same in all of Azure's clouds.
inline constexpr const char* kStorageResource = "https://storage.azure.com/";

HttpRequest TokenRequest(const ManagedIdentity& identity);
// `assertion` is the content of the identity's token file.
HttpRequest TokenRequest(const WorkloadIdentity& identity, const std::string& assertion);

// `secret` is what the request carried, which no error quotes.
Result<Credentials> ParseTokenResponse(const HttpResponse& response, const std::string& secret,
                                       WallTime now);

}  // namespace weir::cloud::azure
