// SPDX-License-Identifier: Apache-2.0
// How an HTTP server accepts connections, and its limits. The defaults are the metrics port's.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"
#include "common/http/message.h"
#include "common/security/settings.h"

namespace weir::http {

struct Transport {
  bool accepts_plaintext = true;
  bool accepts_tls = false;
  security::ClientAuth client_auth = security::ClientAuth::kRequested;
  // Becomes Caller::listener.
  std::string listener{security::kHttpListener};
  // This process's names, for the check of the Host header.
  std::vector<std::string> host_names = {};

  static Transport Of(const security::Settings& settings,
                      std::string_view listener = security::kHttpListener);
};

struct Options {
  // Without keep-alive a connection carries one request, and at the connection limit the oldest
  // is closed, so that a probe always gets in. With it, connections that are working are spared.
  bool keeps_alive = false;
  size_t connections_max = 32;
  // A connection that it does not admit is closed unread. Null admits all.
  std::function<bool(const host::Endpoint& peer)> admits = {};
  // A request for an untrusted host (host_check.h) gets status 403, unless this is set and no
  // browser has sent it. Scrapers and clients can then use any DNS alias.
  bool serves_programs_at_any_host = true;

  size_t head_bytes_max = 16 << 10;
  size_t body_bytes_max = 16 << 10;
  // Over all connections. Small bodies do not count, so that large ones cannot crowd them out.
  size_t total_request_bytes_max = SIZE_MAX;
  size_t total_response_bytes_max = SIZE_MAX;
  size_t small_request_bytes = 64 << 10;
  size_t small_response_bytes = 512 << 10;

  // From a connection's arrival to its end, whatever it does.
  std::optional<Duration> connection_timeout = std::chrono::seconds(30);
  // Between two requests.
  Duration idle_timeout = std::chrono::seconds(30);
  // For each step of a request. That of the first head includes the TLS handshake.
  Duration head_timeout = std::chrono::seconds(30);
  Duration body_timeout = std::chrono::seconds(30);
  Duration responder_timeout = std::chrono::seconds(30);
  // In this time a client must take the response, or kWriteProgressBytes more of it.
  Duration write_timeout = std::chrono::seconds(30);

  // Formats the errors that the server finds by itself.
  std::function<Response(int status, const std::string& message)> error_response = Words;
};

inline constexpr size_t kWriteProgressBytes = 256 << 10;

}  // namespace weir::http
