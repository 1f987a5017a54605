// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/connector.h"

#include <utility>

#include "common/host/sleep.h"
#include "storage/kafka/client/responses.h"

namespace weir::kafka::client {
namespace {

// From this version on, a request can forbid the creation of topics.
constexpr int kMetadataVersionMin = 4;

MetadataRequest MetadataRequestFor(const std::optional<std::vector<std::string>>& topics) {
  MetadataRequest request{.topics = std::nullopt, .allow_auto_topic_creation = false};
  if (!topics) return request;
  request.topics = std::vector<MetadataRequest::Topic>();
  for (const std::string& name : *topics) request.topics->push_back({.name = name});
  return request;
}

}  // namespace

host::Task<Answer<ClusterMetadata>> RequestMetadata(ConnectionPtr connection,
                                                    std::optional<std::vector<std::string>> topics,
                                                    std::string cluster_id, CallOptions options) {
  options.version_min = kMetadataVersionMin;
  const auto response =
      co_await connection->Call<MetadataApi>(MetadataRequestFor(topics), std::move(options));
  if (!response) co_return std::unexpected(response.error());
  auto cluster = ReadMetadata(*response, std::move(topics).value_or(std::vector<std::string>()));
  if (!cluster || cluster_id.empty() || cluster->cluster_id == cluster_id) co_return cluster;
  co_return Refuse(ErrorCode::kInconsistentClusterId,
                   response->frame.from + " belongs to the cluster \"" + cluster->cluster_id +
                       "\", and \"" + cluster_id + "\" was expected");
}

Connector::Connector(const host::Host& host, Config config)
    : host_(host), config_(std::move(config)) {
  if (config_.login) login_.emplace(host_, *config_.login);
}

host::Task<Answer<ConnectionPtr>> Connector::Connect(host::Endpoint to) {
  const auto opened = co_await Open(to);
  if (!opened) co_return std::unexpected(opened.error());
  const std::shared_ptr<BrokerConnection>& connection = *opened;
  if (login_) {
    const Answer<void> logged_in = co_await login_->LogIn(connection);
    if (!logged_in) co_return std::unexpected(logged_in.error());
  }
  // Even without a cluster id to compare, this shows that the broker serves the connection.
  const auto cluster = co_await RequestMetadata(connection, std::vector<std::string>(),
                                                config_.cluster_id, HandshakeOptions());
  if (cluster) co_return connection;
  if (login_ || cluster.error().code != ErrorCode::kNetworkException) {
    co_return std::unexpected(cluster.error());
  }
  co_return std::unexpected(co_await ExplainDisconnect(to, cluster.error()));
}

void Connector::Close() {
  is_closed_ = true;
  for (const auto& each : std::exchange(connections_, {})) {
    if (const auto connection = each.lock()) connection->Close();
  }
}

Answer<void> Connector::Prepare() {
  if (is_closed_) return Refuse(ErrorCode::kNetworkException, "the client is closed");
  if (host_.sockets == nullptr || host_.outbound == nullptr) {
    return Refuse(ErrorCode::kNetworkException, "this process cannot connect to other clusters");
  }
  if (config_.login) {
    RETURN_IF_ERROR(ValidateLogin(*config_.login));
  }
  if (!config_.tls || tls_) return {};
  auto tls = host_.outbound->NewTlsConnector(*config_.tls);
  if (!tls) return Refuse(ErrorCode::kSaslAuthenticationFailed, tls.error().message);
  tls_ = *std::move(tls);
  return {};
}

host::Task<Answer<std::shared_ptr<BrokerConnection>>> Connector::Open(host::Endpoint to) {
  if (const Answer<void> prepared = Prepare(); !prepared) {
    co_await host::Yield(host_.strand);
    co_return std::unexpected(prepared.error());
  }
  auto connection = std::make_shared<BrokerConnection>(host_, tls_.get(), to, config_.client_id);
  std::erase_if(connections_, [](const auto& each) { return each.expired(); });
  connections_.push_back(connection);
  const Answer<void> negotiated = co_await connection->Negotiate();
  if (!negotiated) co_return std::unexpected(negotiated.error());
  co_return connection;
}

// A SASL listener disconnects a client that skips the login, without saying why.
host::Task<Refusal> Connector::ExplainDisconnect(host::Endpoint to, Refusal cause) {
  const auto probe = co_await Open(to);
  if (!probe) co_return cause;
  const std::string mechanisms = co_await MechanismsOf(*probe);
  if (mechanisms.empty()) co_return cause;
  co_return Refusal{ErrorCode::kSaslAuthenticationFailed,
                    to + " requires a login: give one for " + mechanisms};
}

}  // namespace weir::kafka::client
