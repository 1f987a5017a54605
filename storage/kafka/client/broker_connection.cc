// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/broker_connection.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"
#include "storage/kafka/client/responses.h"
#include "storage/kafka/frame.h"

namespace weir::kafka::client {
namespace {

// Kafka has it since 2.4, and later versions add nothing that this client uses.
constexpr int kUsualApiVersionsVersion = 3;

}  // namespace

BrokerConnection::BrokerConnection(const host::Host& host, host::TlsConnector* tls,
                                   host::Endpoint address, std::string client_id)
    : host_(host),
      address_(std::move(address)),
      client_id_(std::move(client_id)),
      channel_(Channel::Open(host, tls, address_, failure_)) {}

host::Task<Answer<void>> BrokerConnection::Negotiate() {
  const ApiVersionsRequest request{.client_software_name = "weir",
                                   .client_software_version = "unknown"};
  int version = kUsualApiVersionsVersion;
  for (int attempt = 0; attempt < 2; ++attempt) {
    const Answer<Frame> frame =
        co_await Send(shared_from_this(), EncodeIn(PartOf(request, version), HandshakeOptions()));
    if (!frame) co_return std::unexpected(frame.error());
    Answer<OfferedVersions> offered = ReadApiVersions(*frame);
    if (!offered) co_return std::unexpected(offered.error());
    versions_ = std::move(offered->by_api);
    if (offered->is_complete) co_return Answer<void>();
    version = VersionOf(ApiVersionsRequest::kMessage).value_or(0);
  }
  co_return Refuse(ErrorCode::kUnsupportedVersion,
                   address_ + " accepts no known version of ApiVersions");
}

Versions BrokerConnection::CommonVersions(const Message& request) const {
  const auto offered = versions_.find(request.api_key);
  return offered == versions_.end() ? kNever : Common(offered->second, request.versions);
}

std::optional<int> BrokerConnection::VersionOf(const Message& request) const {
  const Versions common = CommonVersions(request);
  if (common.is_empty()) return std::nullopt;
  return common.last;
}

bool BrokerConnection::is_usable() const { return !*failure_ && host_.clock.Now() < usable_until_; }

void BrokerConnection::Close() {
  if (const auto channel = channel_.lock()) {
    channel->Fail({ErrorCode::kNetworkException, "the connection to " + address_ + " is closed"});
  }
}

host::Task<Answer<Frame>> BrokerConnection::Exchange(const Message& request, const void* value,
                                                     const Message& /*response*/,
                                                     CallOptions options) {
  return Send(shared_from_this(), Prepare(request, value, std::move(options)));
}

Answer<Channel::Request> BrokerConnection::Prepare(const Message& request, const void* value,
                                                   CallOptions options) {
  const Versions common = CommonVersions(request);
  const int version = std::min<int>(common.last, options.version_max);
  if (version >= std::max<int>(common.first, options.version_min)) {
    return EncodeIn({&request, version, value}, std::move(options));
  }
  const int first = std::max<int>(request.versions.first, options.version_min);
  const int last = std::min<int>(request.versions.last, options.version_max);
  return Refuse(ErrorCode::kUnsupportedVersion, address_ + " does not serve " + request.name +
                                                    " in versions " + std::to_string(first) +
                                                    " to " + std::to_string(last));
}

Answer<Channel::Request> BrokerConnection::EncodeIn(const Part& body, CallOptions options) {
  correlation_id_ = (correlation_id_ % INT32_MAX) + 1;
  Answer<Pieces> frame = EncodeRequest(correlation_id_, client_id_, body);
  if (!frame) return Refuse(frame.error().code, address_ + ": " + frame.error().message);
  return Channel::Request{.api = ApiWithKey(body.message->api_key),
                          .version = body.version,
                          .correlation_id = correlation_id_,
                          .frame = *std::move(frame),
                          .options = std::move(options)};
}

host::Task<Answer<Frame>> BrokerConnection::Send(std::shared_ptr<BrokerConnection> self,
                                                 Answer<Channel::Request> request) {
  if (*self->failure_) {
    request = std::unexpected(**self->failure_);
  } else if (self->channel_.expired()) {
    request = Refuse(ErrorCode::kNetworkException, "this process is stopping");
  }
  if (!request) {
    co_await host::Yield(self->host_.strand);
    co_return std::unexpected(request.error());
  }
  co_return co_await host::Await<Answer<Frame>>(
      [&](auto done) { self->channel_.lock()->Send(*std::move(request), std::move(done)); });
}

}  // namespace weir::kafka::client
