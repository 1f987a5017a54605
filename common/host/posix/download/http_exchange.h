// SPDX-License-Identifier: Apache-2.0
// One HTTP request and its response, over libcurl. It blocks, so no event loop may call it.
#pragma once

#include <cstddef>
#include <stop_token>
#include <string>

#include "common/base/error.h"
#include "common/host/posix/curl/http_client.h"
#include "common/host/posix/download/download.h"

namespace weir::host {

struct HttpReply {
  int status = 0;
  std::string body;
};

// Returns the response whatever its status. It uses no proxy and follows no redirect, and an https
// server's certificate must name the host. Every error is kUnavailable.
Result<HttpReply> ExchangeHttp(const Url& url, const DownloadOptions& options,
                               const std::stop_token& stop = {});

// The same for many requests, which share a connection if the server keeps it open. All of them
// must name the same authority. One thread at a time may use it.
class HttpSession {
 public:
  Result<HttpReply> Exchange(const Url& url, const DownloadOptions& options,
                             const std::stop_token& stop = {});

 private:
  HttpClient client_{/*idle_connections_max=*/4};
};

std::unexpected<Error> DocumentTooLarge(size_t bytes_max);

}  // namespace weir::host
