// SPDX-License-Identifier: Apache-2.0
// How a node serves the web console and the HTTP API.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/endpoint.h"
#include "common/http/url.h"

namespace weir::console {

// The views point to memory that lives as long as the process.
struct StaticFile {
  // As in "/console.js".
  std::string_view path;
  std::string_view type;
  std::string_view etag;
  std::string_view content;
  std::string_view gzipped;
};

struct Config {
  // Empty: the console is off.
  host::Endpoint listen;
  // Where users reach it through a proxy.
  std::optional<http::BaseUrl> url;
  bool is_read_only = false;
  // Empty: no login by OpenID Connect.
  std::string oidc_client_id;
  std::string oidc_client_secret;
  std::vector<StaticFile> files;
};

}  // namespace weir::console
