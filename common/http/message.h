// SPDX-License-Identifier: Apache-2.0
// An HTTP request, its response, and the function that turns the one into the other.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/host/network.h"

namespace weir::http {

// Names and values, in order. A name may repeat.
using Headers = std::vector<std::pair<std::string, std::string>>;

// Shared between a connection and its requests, on the server's strand.
struct ConnectionStatus {
  bool is_open = true;
  bool is_authenticated = false;
};

struct Request {
  // In upper case. A HEAD request arrives as GET, and the server omits the response's body.
  std::string method;
  // Both as they were sent, still percent-encoded. The query is without its question mark.
  std::string path;
  std::string query = {};
  // Names are in lower case. The Authorization header is in `caller` instead.
  Headers headers = {};
  Bytes body = {};
  host::Caller caller = {};
  // Null in a request that no server has read.
  std::shared_ptr<ConnectionStatus> connection = {};

  // The first header with this lower-case name; empty if there is none.
  std::string_view Header(std::string_view name) const {
    for (const auto& [key, value] : headers) {
      if (key == name) return value;
    }
    return {};
  }

  // The client has disconnected.
  bool is_cancelled() const { return connection && !connection->is_open; }

  // At the connection limit, the server then closes other connections first.
  void MarkAuthenticated() const {
    if (connection) connection->is_authenticated = true;
  }
};

struct Response {
  int status = 200;
  Bytes body;
  std::string type = "text/plain; charset=utf-8";
  // Further headers. The server replaces control characters in their values with blanks.
  Headers headers = {};
};

inline Response Words(int status, const std::string& line) {
  return {status, Bytes::FromString(line + "\n")};
}

// Called once, on the server's strand. It may be called before the Responder returns.
using Respond = Callback<void(Response)>;
using Responder = std::function<void(Request, Respond)>;

}  // namespace weir::http
