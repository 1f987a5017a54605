// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/clients.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "common/access/authentication/authenticator.h"
#include "common/access/authorization/access_control.h"
#include "common/base/planted_bug.h"
#include "common/host/tls.h"
#include "storage/kafka/connection/connection.h"

namespace weir::kafka {
namespace {

constexpr int32_t kLightBytesMax = 128 << 10;
// What a connection may have in flight, however much the others have.
constexpr int64_t kProduceWindowMin = 1 << 20;
constexpr Duration kStalledAppendsCheckedEvery = std::chrono::milliseconds(10);

}  // namespace

// Beyond its first request, a connection may hold as much as it leaves to the others.
Clients::Clients(Broker broker, int64_t memory_bytes)
    : broker_(std::move(broker)),
      bounds_(metadata::ClientBoundsOf(broker_.catalog->image(), broker_.self)),
      light_room_(broker_.host.strand, memory_bytes / 6, 1),
      heavy_room_(broker_.host.strand, memory_bytes / 3, 1),
      parked_budget_(broker_.host.strand, memory_bytes / 2, 1),
      produce_window_(memory_bytes / 2) {}

bool Clients::MayPipelineBehind(int64_t produce_bytes) const {
  return produce_bytes < std::max(kProduceWindowMin, produce_window_ - produce_in_flight_);
}

void Clients::WatchForStalledAppends() {
  if (!heavy_room_.has_line() || std::exchange(is_watching_appends_, true)) return;
  broker_.host.strand.RunAt(broker_.host.clock.Now() + kStalledAppendsCheckedEvery,
                            [weak = weak_from_this()] {
                              if (auto self = weak.lock()) self->RefuseStalledAppends();
                            });
}

void Clients::RefuseStalledAppends() {
  is_watching_appends_ = false;
  if (!heavy_room_.has_line() || PLANTED_BUG("isolation: stalled appends keep their memory"))
    return;
  broker_.records->RefuseStalledAppends();
  WatchForStalledAppends();
}

broker::WaitingRoom& Clients::RoomFor(int32_t bytes, bool has_records) {
  return has_records || bytes > kLightBytesMax ? heavy_room_ : light_room_;
}

void Clients::Welcome(Arrived arrived) {
  host::Caller caller{.address = arrived.connection->peer(),
                      .client_id = {},
                      .listener = std::move(arrived.listener)};
  const uint32_t number = ++welcomed_;
  const std::string listener = caller.listener;
  const security::Protocol protocol = broker_.security->ProtocolOf(listener);
  const bool is_secured = protocol != security::Protocol::kPlaintext;
  if (is_secured && !AdmitPendingLogin(number, caller, arrived.pending_logins_max)) return;
  auto connection = std::make_shared<Connection>(shared_from_this(), number, std::move(caller),
                                                 std::move(arrived.place));
  connections_[number] = connection;
  if (security::UsesSasl(protocol)) WatchForRevocations();
  connection->Begin(OpenSocket(std::move(arrived.connection), listener, connection), protocol);
}

void Clients::CloseBeyond(size_t count) {
  while (connections_.size() > count) {
    const auto newest = connections_.extract(std::prev(connections_.end())).mapped().lock();
    if (!newest) continue;
    newest->Terminate({ErrorCode::kBrokerNotAvailable,
                       "replication needs its file descriptor; raise the limit on open files "
                       "(ulimit -Hn, or LimitNOFILE of the unit)"});
  }
}

bool Clients::AdmitPendingLogin(uint32_t number, const host::Caller& caller, size_t limit) {
  const auto admission = pending_logins_.Add(number, std::string(access::HostOf(caller)), limit,
                                             broker_.host.clock.Now());
  if (!admission.is_admitted) {
    LOG_EVERY_T(WARNING, 10) << "a connection from " << caller.address
                             << " is closed: too many others have not authenticated yet";
    return false;
  }
  if (const auto displaced =
          admission.displaced ? connections_.at(*admission.displaced).lock() : nullptr) {
    displaced->Terminate(
        {ErrorCode::kRequestTimedOut, "it has not authenticated, and others need its place"});
  }
  return true;
}

std::shared_ptr<host::Socket> Clients::OpenSocket(std::unique_ptr<host::Arrival> arrival,
                                                  const std::string& listener,
                                                  std::shared_ptr<Connection> connection) const {
  const security::Protocol protocol = broker_.security->ProtocolOf(listener);
  if (!security::UsesTls(protocol)) {
    return broker_.host.sockets->Take(std::move(arrival), std::move(connection));
  }
  CHECK(broker_.host.tls != nullptr) << "a listener uses TLS, and the process has no certificate";
  const security::TlsSettings& tls = broker_.security->tls;
  const security::ClientAuth client_auth = tls.ClientAuthOf(
      listener, security::UsesSasl(protocol) ? security::ClientAuth::kNone : tls.client_auth);
  return broker_.host.tls->Accept(std::move(arrival), client_auth, std::move(connection));
}

void Clients::Forget(uint32_t number) {
  connections_.erase(number);
  pending_logins_.Remove(number);
}

// One subscription for the shard keeps an idle connection small. The closing is posted, because it
// cancels requests that subscribe too.
void Clients::WatchForRevocations() {
  if (revocation_watch_) return;
  revocation_watch_ = broker_.access->WhenChanged([this] {
    broker_.host.strand.Post([weak = weak_from_this()] {
      if (auto self = weak.lock()) self->CloseRevoked();
    });
  });
}

void Clients::CloseRevoked() {
  if (PLANTED_BUG("login: a deleted user stays connected")) return;
  std::vector<std::shared_ptr<Connection>> revoked;
  for (const auto& [number, weak] : connections_) {
    auto connection = weak.lock();
    if (!connection || !connection->caller().identity) continue;
    if (broker_.authenticator->IsCurrent(*connection->caller().identity)) continue;
    revoked.push_back(std::move(connection));
  }
  for (const auto& connection : revoked) {
    connection->Terminate({ErrorCode::kSaslAuthenticationFailed,
                           "the credentials of " + connection->caller().identity->principal +
                               " are no longer valid"});
  }
}

}  // namespace weir::kafka
