// SPDX-License-Identifier: Apache-2.0
// The HTTP requests that a bucket's client sends, and their responses.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "common/base/bytes.h"

namespace weir::cloud {

// Names are in lower case.
using Headers = std::map<std::string, std::string>;

struct HttpRequest {
  std::string method;
  std::string url;
  Headers headers = {};
  Pieces body = {};
  size_t response_bytes_max = 64 << 10;
};

struct HttpResponse {
  int status = 0;
  Headers headers = {};
  std::string body = {};
  // The body exceeds HttpRequest::response_bytes_max, and is incomplete.
  bool is_too_large = false;

  // Empty if there is none.
  std::string Header(const std::string& name) const {
    const auto header = headers.find(name);
    return header == headers.end() ? "" : header->second;
  }
};

// These return the canonical forms, which are also what is sent.
std::string EncodePath(std::string_view path);
std::string EncodeQuery(const std::map<std::string, std::string>& parameters);

}  // namespace weir::cloud
