// SPDX-License-Identifier: Apache-2.0
// The console's listener, whole: the HTTP server, the router, the logins and the gateway to the
// node's admin methods. On the strand of the node's first shard.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/access/grpc/guard.h"
#include "common/access/security_config.h"
#include "common/access/security_services.h"
#include "common/access/session/console_login.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/gateway/gateway.h"
#include "common/host/host.h"
#include "common/http/server.h"
#include "common/metadata/image.h"
#include "storage/console/config.h"
#include "storage/console/router.h"

namespace weir::console {

class Listener {
 public:
  struct Node {
    NodeId id;
    std::string version;
    const access::SecurityConfig& security_config;
    access::SecurityServices& security;
    access::Guard& guard;
    // Those of the client port, not yet protected by the guard.
    const host::Methods& methods;
    std::function<const metadata::Image&()> image;
    // As in ConsoleLoginConfig.
    std::string schema_registry_url;
  };

  // `config`, and what `node` refers to, outlive the listener.
  static Result<std::unique_ptr<Listener>> Open(host::Host host, const Config& config,
                                                const Node& node);

  // Where it is bound.
  const host::Endpoint& endpoint() const { return endpoint_; }

 private:
  Listener(host::Host host, const Config& config, const Node& node);

  access::ConsoleLogin login_;
  gateway::Gateway gateway_;
  Router router_;
  http::Server server_;
  host::Endpoint endpoint_;
};

}  // namespace weir::console
