// SPDX-License-Identifier: Apache-2.0
// One HTTP request and its response, over libcurl. It blocks, so no event loop may call it.
#pragma once

#include <cstddef>
#include <stop_token>
#include <string>

#include "common/base/error.h"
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

std::unexpected<Error> DocumentTooLarge(size_t bytes_max);

}  // namespace weir::host
