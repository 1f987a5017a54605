// SPDX-License-Identifier: Apache-2.0
// What the console's logins need to know of their node.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/http/url.h"

namespace weir::access {

class IdentityProviders;

inline constexpr std::string_view kConsoleListener = "console";

struct ConsoleLoginConfig {
  NodeId node_id;
  std::string version;
  std::string audit_topic;
  bool is_read_only = false;
  // Where users reach the console through a proxy.
  std::optional<http::BaseUrl> url;
  // Empty: no login by OpenID Connect.
  std::string oidc_client_id;
  // Empty: a public client.
  std::string oidc_client_secret;
  // May be null without a client id. It outlives the logins.
  IdentityProviders* identity_providers = nullptr;
  // Returns bootstrap.servers for each Kafka listener, by its name.
  std::function<std::map<std::string, std::string>()> bootstrap_servers = [] {
    return std::map<std::string, std::string>();
  };
  // Empty: the node serves no schema registry. Its host may be empty, or stand for all addresses.
  std::string schema_registry_url = {};
};

}  // namespace weir::access
