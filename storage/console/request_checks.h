// SPDX-License-Identifier: Apache-2.0
// Keeps other web sites from using the console through a visitor's browser. A console without a
// login, on loopback or a private network, has no other protection from them. Pure.
#pragma once

#include <optional>

#include "common/http/message.h"
#include "storage/console/config.h"

namespace weir::console {

// Each returns the response that refuses the request, or nothing.

// A site can point its own name at this node (DNS rebinding), so the name must be a known one.
std::optional<http::Response> CheckHost(const Config& config, const http::Request& request);

// Refuses what a browser sends on behalf of another origin.
std::optional<http::Response> CheckOrigin(const Config& config, const http::Request& request);

// A POST must be JSON, which a form cannot send, and a script only with the server's consent.
std::optional<http::Response> CheckContentType(const http::Request& request);

}  // namespace weir::console
