// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/serve.h"

#include <algorithm>
#include <array>
#include <type_traits>

#include "common/access/authorization/access_control.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/change_audit.h"
#include "storage/kafka/schema/every_api.h"

namespace weir::kafka {
namespace {

template <class Api>
void Begin(Broker& broker, Incoming incoming) {
  auto call = std::make_shared<Call<Api>>(std::move(incoming));
  if (!call->Read()) return;
  // An authorization error would be final for the client, and an empty listing would be wrong.
  if (!std::is_same_v<Api, ApiVersionsApi> && broker.access->is_enforcing() &&
      !broker.access->is_loaded()) {
    return call->HangUp({ErrorCode::kBrokerNotAvailable, "the ACLs are not loaded yet"});
  }
  AuditIfChange(broker, *call);
  Api::Serve(broker, call);
  // Records that wait for the append budget stay where they are: that is the producers'
  // backpressure.
  if constexpr (!std::is_same_v<Api, ProduceApi>) call->Park();
}

struct Entry {
  const Message* request;
  void (*begin)(Broker& broker, Incoming incoming);
};

template <class... Apis>
struct Entries {
  static constexpr std::array<Entry, sizeof...(Apis)> kAll = {
      Entry{&Apis::Request::kMessage, &Begin<Apis>}...};
};

}  // namespace

void Serve(Broker& broker, Incoming incoming) {
  if (!incoming.frame.is_version_served) {
    const ApiVersionsResponse known = UnsupportedApiVersions();
    auto answer = EncodeResponse(incoming.frame.correlation_id, PartOf(known, 0));
    CHECK(answer) << answer.error();
    return incoming.done({std::move(*answer), std::nullopt});
  }
  const auto& entries = EveryApi<Entries>::kAll;
  auto entry = std::ranges::find(entries, incoming.frame.api->request, &Entry::request);
  CHECK(entry != entries.end());
  const auto throttle =
      RequestThrottle::For(broker.host, *broker.quotas, incoming.frame, incoming.peer);
  incoming.throttle = throttle;
  if (throttle) throttle->StartTiming();
  entry->begin(broker, std::move(incoming));
  if (throttle) throttle->StopTiming();
}

}  // namespace weir::kafka
