// SPDX-License-Identifier: Apache-2.0
// GetTelemetrySubscriptions and PushTelemetry (KIP-714). As in Kafka, they need no ACL.
#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "common/access/authorization/access_control.h"
#include "common/host/task.h"
#include "common/host/work.h"
#include "common/security/identity.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/schema/get_telemetry_subscriptions.h"
#include "storage/kafka/schema/push_telemetry.h"
#include "storage/kafka/telemetry/telemetry_clients.h"

namespace weir::kafka {
namespace {

using codec::Compression;

TelemetryClients& TelemetryOf(Broker& broker) {
  if (!broker.telemetry_clients) {
    broker.telemetry_clients =
        std::make_shared<TelemetryClients>(kClientSeriesMax / broker.shard_count);
  }
  return *broker.telemetry_clients;
}

metadata::ClientTraits TraitsOf(const Uuid& instance, Peer& peer) {
  const host::Caller& caller = peer.caller();
  return {.instance_id = instance.ToString(),
          .client_id = caller.client_id,
          .software_name = peer.software().name,
          .software_version = peer.software().version,
          .source_address = std::string(access::HostOf(caller)),
          .source_port = caller.address.substr(caller.address.rfind(':') + 1)};
}

Answer<void> AdmitPush(const TelemetryClients& clients, const PushTelemetryRequest& request,
                       const TelemetryPush& push) {
  if (request.client_instance_id.is_nil()) {
    return Refuse(ErrorCode::kInvalidRequest, "get a client instance id first");
  }
  RETURN_IF_ERROR(clients.Admit(push, request.subscription_id));
  if (std::ranges::count(codec::kCompressions, Compression{request.compression_type}) == 0) {
    return Refuse(ErrorCode::kUnsupportedCompressionType, "use an accepted compression type");
  }
  if (request.metrics.size() > kTelemetryBytesMax) {
    return Refuse(ErrorCode::kTelemetryTooLarge, "subscribe to fewer metrics");
  }
  return {};
}

host::Task<Answer<void>> TakePush(Broker& broker, std::shared_ptr<Call<PushTelemetryApi>> call) {
  const PushTelemetryRequest& request = call->request();
  const auto& identity = call->caller().identity;
  TelemetryPush push{
      .client = TraitsOf(request.client_instance_id, *call->peer()),
      .principal = identity ? identity->principal : std::string(security::kAnonymous),
      .at = broker.host.clock.Now(),
      .is_last = request.terminating};
  TelemetryClients& clients = TelemetryOf(broker);
  push.subscription = clients.SubscriptionOf(broker.catalog->image(), push.client);
  Answer<void> admitted = AdmitPush(clients, request, push);
  if (!admitted || push.subscription.prefixes.empty()) co_return admitted;
  if (!request.metrics.empty()) {
    // The job has its own copies, because it can outlive the shard's requests.
    auto decode = [compression = Compression{request.compression_type},
                   bytes = std::string(request.metrics), prefixes = push.subscription.prefixes] {
      return DecodeReport(compression, bytes, prefixes);
    };
    auto report = co_await host::Computed(broker.host.work, std::move(decode));
    if (!report) co_return std::unexpected(std::move(report.error()));
    push.report = std::move(*report);
  }
  clients.Store(std::move(push));
  co_return admitted;
}

}  // namespace

void GetTelemetrySubscriptionsApi::Serve(Broker& broker,
                                         std::shared_ptr<Call<GetTelemetrySubscriptionsApi>> call) {
  const Uuid& known = call->request().client_instance_id;
  const Uuid instance = known.is_nil() ? broker.host.random.NextUuid() : known;
  const ClientSubscription subscription = TelemetryOf(broker).SubscriptionOf(
      broker.catalog->image(), TraitsOf(instance, *call->peer()));
  // Prometheus wants totals, and a total loses nothing with a lost push.
  Response response{.client_instance_id = instance,
                    .subscription_id = subscription.id,
                    .push_interval_ms =
                        static_cast<int32_t>(subscription.interval / std::chrono::milliseconds(1)),
                    .telemetry_max_bytes = kTelemetryBytesMax,
                    .delta_temporality = false};
  for (const Compression preferred :
       {Compression::kZstd, Compression::kLz4, Compression::kGzip, Compression::kSnappy}) {
    response.accepted_compression_types.push_back(static_cast<int8_t>(preferred));
  }
  // librdkafka prints a notice when it gets an id, and asks again for as long as it has none.
  const std::string& software = call->peer()->software().name;
  const bool is_librdkafka =
      software.starts_with("librdkafka") || software.starts_with("confluent-kafka");
  if (is_librdkafka && known.is_nil() && subscription.prefixes.empty())
    response.client_instance_id = {};
  for (const std::string_view prefix : subscription.prefixes) {
    response.requested_metrics.push_back(prefix.empty() ? "*" : prefix);
  }
  call->Answer(response);
}

void PushTelemetryApi::Serve(Broker& broker, std::shared_ptr<Call<PushTelemetryApi>> call) {
  host::Spawn<Answer<void>>(TakePush(broker, call), [&broker, call](Answer<void> taken) {
    // Every client gets this once when a subscription changes.
    if (!taken && taken.error().code != ErrorCode::kUnknownSubscriptionId) {
      TelemetryOf(broker).CountRejected();
      LOG_EVERY_T(WARNING, 60) << "the metrics of the client at " << call->caller().address << " ("
                               << call->caller().client_id << ") are rejected: " << taken.error();
    }
    Response response;
    Tell(taken, response);
    call->Answer(response);
  });
}

}  // namespace weir::kafka
