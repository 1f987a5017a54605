// SPDX-License-Identifier: Apache-2.0
// Keeps other web sites from using the console through a visitor's browser. A console without a
// login, on loopback or a private network, has no other protection from them. Pure.
#pragma once

#include <optional>
#include <string>

#include "common/http/message.h"
#include "storage/console/config.h"

namespace weir::console {

// The response to a request whose Host header the server has refused (common/http/host_check.h).
http::Response UnknownHost(const std::string& message);

// Each returns the response that refuses the request, or nothing.

// Refuses what a browser sends on behalf of another origin.
std::optional<http::Response> CheckOrigin(const Config& config, const http::Request& request);

// A POST must be JSON, which a form cannot send, and a script only with the server's consent.
std::optional<http::Response> CheckContentType(const http::Request& request);

}  // namespace weir::console
