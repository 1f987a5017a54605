// SPDX-License-Identifier: Apache-2.0
// The HTTP requests that a bucket's client sends, and their responses.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/host/posix/curl/http_message.h"

namespace weir::cloud {

// Names are in lower case.
using Headers = host::HttpHeaders;
using HttpRequest = host::HttpRequest;
using HttpResponse = host::HttpResponse;

// These return the canonical forms, which are also what is sent.
std::string EncodePath(std::string_view path);
std::string EncodeQuery(const std::map<std::string, std::string>& parameters);

}  // namespace weir::cloud
