// SPDX-License-Identifier: Apache-2.0
// Concurrent HTTP/1.1 requests over libcurl's multi interface, which reuses connections. One thread
// drives it, and only Wake may come from another. Redirects are not followed.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <string>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud {

class HttpClient {
 public:
  struct Options {
    // A PEM file of the authorities to trust. Empty: the system's.
    std::string ca_file = {};
    // Whether https_proxy, http_proxy and no_proxy apply. They never apply to loopback.
    bool uses_proxy = true;
    // A request fails if no byte has moved for this long.
    Duration stall_timeout = std::chrono::seconds(15);
    size_t idle_connections_max = 1;
  };
  // An error is kUnavailable, and means that no complete response arrived.
  using Done = Callback<void(Result<HttpResponse>)>;

  explicit HttpClient(Options options);
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;
  // Abandons the requests in progress.
  ~HttpClient();

  // `done` runs within a later Poll, when the request's body has been released.
  void Start(HttpRequest request, Done done);
  // Waits for the network, for Wake or for at most `timeout`, and then advances every request.
  void Poll(Duration timeout);
  void Wake();

 private:
  class Transfer;

  void Finish(void* handle, int code);

  const Options options_;
  // A CURLM, and the transfers by their CURL handles.
  void* multi_ = nullptr;
  std::map<void*, std::unique_ptr<Transfer>> transfers_;
};

}  // namespace weir::cloud
