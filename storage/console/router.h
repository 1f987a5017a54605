// SPDX-License-Identifier: Apache-2.0
// Decides what serves a request of the console's listener: a static file, the logins under /auth/,
// or the API. It applies the checks of request_checks.h first, and adds the security headers to
// every response. One strand.
#pragma once

#include <functional>
#include <string_view>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/http/message.h"
#include "common/http/options.h"
#include "storage/console/config.h"

namespace weir::console {

class Router {
 public:
  struct Backends {
    // Paths under /auth/.
    http::Responder auth;
    std::function<void(const http::Request&, Callback<void(Answer<host::Caller>)>)> authenticate;
    // /api and the paths under it, with the caller that `authenticate` has returned.
    http::Responder api;
  };

  // `config` outlives it.
  Router(const Config& config, Backends backends)
      : config_(config), backends_(std::move(backends)) {}

  void Serve(http::Request request, http::Respond respond);

 private:
  void Route(http::Request request, http::Respond respond);
  void ServeApi(http::Request request, http::Respond respond);
  http::Response ServeFile(const http::Request& request) const;

  const Config& config_;
  const Backends backends_;
  Lifetime lifetime_;
};

// The limits of the console's listener, which docs/reference/http-api.md lists.
http::Options ServerOptions();

}  // namespace weir::console
