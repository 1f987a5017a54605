// SPDX-License-Identifier: Apache-2.0
// Azure Storage's Shared Key authorization.
#pragma once

#include <map>
#include <string>

#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud::azure {

struct Resource {
  std::string account;
  // Encoded, as it is sent.
  std::string path;
  // Not encoded. Names are in lower case.
  std::map<std::string, std::string> query = {};
};

// The value of the Authorization header. `key` is in Base64.
std::string SharedKeyAuthorization(const HttpRequest& request, const Resource& resource,
                                   const std::string& key);

}  // namespace weir::cloud::azure
