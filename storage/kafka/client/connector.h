// SPDX-License-Identifier: Apache-2.0
// Opens the connections of one client: TLS, version negotiation, the login, and the check of the
// cluster id. One strand; it outlives its tasks.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/kafka/client/broker_connection.h"
#include "storage/kafka/client/client.h"
#include "storage/kafka/client/sasl_login.h"

namespace weir::kafka::client {

// Without `topics`, of all topics. Unless `cluster_id` is empty, the response must have it.
host::Task<Answer<ClusterMetadata>> RequestMetadata(ConnectionPtr connection,
                                                    std::optional<std::vector<std::string>> topics,
                                                    std::string cluster_id, CallOptions options);

class Connector {
 public:
  Connector(const host::Host& host, Config config);

  const Config& config() const { return config_; }

  // It waits at least once.
  host::Task<Answer<ConnectionPtr>> Connect(host::Endpoint to);
  // Closes the connections, and refuses new ones.
  void Close();

 private:
  // Checks the configuration and loads its certificates, unless that was done before.
  Answer<void> Prepare();
  host::Task<Answer<std::shared_ptr<BrokerConnection>>> Open(host::Endpoint to);
  host::Task<Refusal> ExplainDisconnect(host::Endpoint to, Refusal cause);

  const host::Host host_;
  const Config config_;
  std::unique_ptr<host::TlsConnector> tls_;
  std::optional<SaslLogin> login_;
  std::vector<std::weak_ptr<BrokerConnection>> connections_;
  bool is_closed_ = false;
};

}  // namespace weir::kafka::client
