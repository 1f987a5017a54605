// SPDX-License-Identifier: Apache-2.0
// Reads and writes the console's cookies (RFC 6265). Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/access/session/console_login_config.h"
#include "common/http/message.h"
#include "common/http/url.h"

namespace weir::access {

// Browsers share cookies between the ports of a host, so the name has the node's id and the port.
std::string CookieName(std::string_view purpose, NodeId node, const http::Request& request);

// A name repeats if cookies of several paths apply. Empty values are left out.
std::vector<std::string> CookieValues(const http::Request& request, std::string_view name);

// The console's URL as the browser sees it: --console_url, unless the request has bypassed the
// proxy.
http::BaseUrl BrowserUrlOf(const http::Request& request, const ConsoleLoginConfig& config);

struct Cookie {
  std::string name;
  // Empty: the browser deletes the cookie.
  std::string value;
  // Whether the browser also sends it when another site navigates here.
  bool is_lax = false;
};

// It is HttpOnly, applies below `url`, and lasts until the browser is closed.
void SetCookie(const Cookie& cookie, const http::BaseUrl& url, http::Response& response);

}  // namespace weir::access
