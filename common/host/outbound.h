// SPDX-License-Identifier: Apache-2.0
// Connections to servers outside the cluster, which have their own certificate authorities and
// must never see this process's certificates. One strand; callbacks never come within a call.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/sockets.h"

namespace weir::host {

// All are PEM texts.
struct TlsClientConfig {
  // Empty: the system's.
  std::string authorities;
  // Both or neither.
  std::string certificate = {};
  std::string private_key = {};
};

class TlsConnector {
 public:
  virtual ~TlsConnector() = default;
  // As Tls::Connect. The socket may outlive the connector.
  virtual std::shared_ptr<Socket> Connect(const Endpoint& to,
                                          std::shared_ptr<SocketEvents> events) = 0;
};

struct OutboundRequest {
  // http or https. Redirects are not followed.
  std::string url;
  // As "Name: value".
  std::vector<std::string> headers = {};
  // A request with a body is a POST, and any other a GET.
  std::optional<std::string> body = {};
  TlsClientConfig tls = {};
  Duration timeout = std::chrono::seconds(10);
  size_t response_bytes_max = 16 << 20;
};

struct OutboundResponse {
  int status = 0;
  std::string body;
};

class Outbound {
 public:
  virtual ~Outbound() = default;

  // kInvalid says which of the texts is wrong, without quoting it.
  virtual Result<std::unique_ptr<TlsConnector>> NewTlsConnector(const TlsClientConfig& config) = 0;
  // Any HTTP status is a response.
  virtual void Send(OutboundRequest request, Callback<void(Result<OutboundResponse>)> done) = 0;
};

}  // namespace weir::host
