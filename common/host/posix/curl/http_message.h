// SPDX-License-Identifier: Apache-2.0
// The HTTP requests that Weir sends, and their responses.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "common/base/bytes.h"

namespace weir::host {

// The names in a response are in lower case. An empty value removes a header of libcurl's own.
using HttpHeaders = std::map<std::string, std::string>;

struct HttpRequest {
  std::string method;
  std::string url;
  HttpHeaders headers = {};
  Pieces body = {};
  size_t response_bytes_max = 64 << 10;
};

struct HttpResponse {
  int status = 0;
  HttpHeaders headers = {};
  std::string body = {};
  // The body exceeds HttpRequest::response_bytes_max, and is incomplete.
  bool is_too_large = false;

  // Empty if there is none.
  std::string Header(const std::string& name) const {
    const auto header = headers.find(name);
    return header == headers.end() ? "" : header->second;
  }
};

}  // namespace weir::host
