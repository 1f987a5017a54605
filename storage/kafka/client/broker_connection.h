// SPDX-License-Identifier: Apache-2.0
// A connection to one broker, which knows the versions that both sides speak. Each call holds it,
// so it closes when its last user and its last call are gone. One strand.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "storage/kafka/client/channel.h"
#include "storage/kafka/client/client.h"

namespace weir::kafka::client {

// For the requests with which a connection begins.
inline CallOptions HandshakeOptions(int version_min = 0) {
  return {.timeout = std::chrono::seconds(10),
          .version_min = version_min,
          .response_bytes_max = 1 << 20};
}

class BrokerConnection final : public Connection,
                               public std::enable_shared_from_this<BrokerConnection> {
 public:
  // It begins to connect. Without `tls` it speaks plaintext.
  BrokerConnection(const host::Host& host, host::TlsConnector* tls, host::Endpoint address,
                   std::string client_id);
  ~BrokerConnection() override { Close(); }
  BrokerConnection(const BrokerConnection&) = delete;
  BrokerConnection& operator=(const BrokerConnection&) = delete;

  // Asks for the broker's versions. It comes before any call, and the caller holds the connection.
  host::Task<Answer<void>> Negotiate();
  void UseUntil(Instant until) { usable_until_ = until; }
  const host::Endpoint& address() const { return address_; }

  std::optional<int> VersionOf(const Message& request) const override;
  bool is_usable() const override;
  void Close() override;

 private:
  host::Task<Answer<Frame>> Exchange(const Message& request, const void* value,
                                     const Message& response, CallOptions options) override;

  Versions CommonVersions(const Message& request) const;
  Answer<Channel::Request> Prepare(const Message& request, const void* value, CallOptions options);
  Answer<Channel::Request> EncodeIn(const Part& body, CallOptions options);
  static host::Task<Answer<Frame>> Send(std::shared_ptr<BrokerConnection> self,
                                        Answer<Channel::Request> request);

  const host::Host host_;
  const host::Endpoint address_;
  const std::string client_id_;
  const Channel::Failure failure_ = std::make_shared<std::optional<Refusal>>();
  const std::weak_ptr<Channel> channel_;
  // The broker's, by API key.
  std::map<int16_t, Versions> versions_;
  int32_t correlation_id_ = 0;
  Instant usable_until_ = Instant::Never();
};

}  // namespace weir::kafka::client
