// SPDX-License-Identifier: Apache-2.0
// Pages for scrapers and probes: HTTP/1, GET and HEAD, one request a connection. Whoever says or
// takes nothing holds little, for a short time, and keeps nobody else out. One strand.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/sockets.h"
#include "common/http/message.h"
#include "common/security/settings.h"

namespace weir::http {

// `query`: what stands behind the question mark. The answer may come within the call. The
// caller has an address, and may have a certificate and the header Authorization.
using Page = std::function<void(const host::Caller& caller, std::string_view query,
                                Callback<void(Response)> answer)>;
// By their paths.
using Pages = std::map<std::string, Page, std::less<>>;

struct Transport {
  bool accepts_plaintext = true;
  bool accepts_tls = false;
  security::ClientAuth client_auth = security::ClientAuth::kRequested;

  // What the settings say of the HTTP port.
  static Transport Of(const security::Settings& settings);
};

class Server {
 public:
  // With one more, the oldest is dropped.
  static constexpr size_t kConnectionsMax = 32;
  // From a connection's arrival until all of its answer is taken.
  static constexpr Duration kPatience = std::chrono::seconds(30);

  Server(host::Host host, Pages pages) : host_(host), pages_(std::move(pages)) {}
  ~Server();

  // kInvalid if TLS is asked of a host without certificates.
  Result<host::Endpoint> Listen(const host::Endpoint& at, Transport transport = {});

 private:
  class Exchange;

  void Welcome(std::unique_ptr<host::Arrival> arrival);

  host::Host host_;
  const Pages pages_;
  Transport transport_;
  // The oldest first.
  std::deque<std::shared_ptr<Exchange>> open_;
  Lifetime lifetime_;
};

}  // namespace weir::http
