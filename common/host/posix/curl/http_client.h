// SPDX-License-Identifier: Apache-2.0
// All of Weir's outgoing HTTP: concurrent HTTP/1.1 requests over libcurl's multi interface, which
// reuses connections. It needs TLS 1.2 or later, and follows no redirect. One thread at a time
// drives it, and only Wake may come from another.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/posix/curl/http_message.h"

struct ssl_ctx_st;

namespace weir::host {

struct HttpOptions {
  // A PEM file of the authorities to trust. Empty: the system's.
  std::string ca_file = {};
  // The flag that sets `ca_file`, if an error should name it.
  std::string ca_flag = {};
  // If set, it replaces `ca_file` and libcurl's check of the host's name, and must make OpenSSL's
  // context verify both.
  std::function<bool(ssl_ctx_st*)> require_certificate = nullptr;
  // Whether https_proxy, http_proxy and no_proxy apply. They never apply to loopback.
  bool uses_proxy = true;
  // Whether a compressed response is decoded. The request never asks for one.
  bool decompresses = false;
  // It includes the DNS lookup. libcurl tries a host's next address after half of it.
  Duration connect_timeout = std::chrono::seconds(5);
  // After the DNS lookup, a request fails if no byte has moved for this long.
  Duration stall_timeout = std::chrono::seconds(15);
  // A transfer may take this long, and longer by its size at the slowest tolerated rate.
  std::optional<Duration> transfer_timeout = std::chrono::seconds(60);
};

class HttpClient {
 public:
  // An error is kUnavailable, and means that no complete response arrived.
  using Done = Callback<void(Result<HttpResponse>)>;

  explicit HttpClient(size_t idle_connections_max);
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;
  // Abandons the requests in progress.
  ~HttpClient();

  // `done` runs within a later Poll, when the request's body has been released.
  void Start(HttpRequest request, HttpOptions options, Done done);
  // Waits for the network, for Wake or for at most `timeout`, and then advances every request.
  void Poll(Duration timeout);
  void Wake();

  // Blocks for one request, and returns nothing if it gives up. No other may be in progress.
  std::optional<Result<HttpResponse>> Exchange(HttpRequest request, HttpOptions options,
                                               const std::function<bool()>& should_give_up);

 private:
  class Transfer;

  void Finish(void* handle, int code);

  // A CURLM, and the transfers by their CURL handles.
  void* multi_ = nullptr;
  std::map<void*, std::unique_ptr<Transfer>> transfers_;
};

}  // namespace weir::host
