// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/posix_tls.h"

#include <sched.h>

#include <chrono>
#include <utility>

#include "common/host/posix/first_byte.h"
#include "common/host/posix/tls/credentials.h"
#include "common/host/posix/tls/tls_socket.h"

namespace weir::host {
namespace {

using security::ClientAuth;
using security::InternalTls;

// To connect and complete the handshake. A caller with other addresses to try, such as a node that
// looks for the active controller, must not wait long for a frozen process.
constexpr Duration kProcessCallTimeout = std::chrono::seconds(2);
constexpr Duration kClientCallTimeout = std::chrono::seconds(5);

// A thread of this class never preempts a shard when it wakes up, and keeps its share of the CPU.
void UseBatchScheduling() {
  static thread_local bool is_set = false;
  const sched_param none{};
  if (!std::exchange(is_set, true)) sched_setscheduler(0, SCHED_BATCH, &none);
}

}  // namespace

PosixTls::PosixTls(EventLoop& loop, Sockets& sockets, std::shared_ptr<TlsCredentials> credentials)
    : loop_(loop),
      sockets_(sockets),
      credentials_(std::move(credentials)),
      handshakes_(loop, 1, "weir-tls") {}

PosixTls::~PosixTls() { handshakes_.End(); }

void PosixTls::Run(Callback<void()> job, Callback<void()> done) {
  handshakes_.Submit(
      [job = std::move(job)]() mutable {
        UseBatchScheduling();
        job();
        return true;
      },
      [done = std::move(done)](bool) mutable { done(); });
}

std::shared_ptr<void> PosixTls::Detect(std::unique_ptr<Arrival> arrival, Detected done) {
  return std::make_shared<FirstByte>(
      loop_, std::move(arrival),
      [done = std::move(done)](std::unique_ptr<TcpArrival> seen, char first) mutable {
        done(std::move(seen), first == kTlsHandshakeByte);
      });
}

std::shared_ptr<Socket> PosixTls::Accept(std::unique_ptr<Arrival> arrival, ClientAuth client_auth,
                                         std::shared_ptr<SocketEvents> events) {
  return StartServer({.config = credentials_->external(), .peer = ExpectedClient{client_auth}},
                     std::move(arrival), std::move(events));
}

std::shared_ptr<Socket> PosixTls::Connect(const Endpoint& to,
                                          std::shared_ptr<SocketEvents> events) {
  HandshakePolicy policy{.config = credentials_->external()};
  ExpectedHost expected{.host = std::string(HostOf(to))};
  if (is_service()) {
    expected.own_listener = policy.config;
    policy.presents_certificate = policy.config->has_internal_authority;
    if (auto internal = credentials_->internal()) policy.config = std::move(internal);
  }
  policy.peer = std::move(expected);
  return StartClient(std::move(policy), to, std::move(events));
}

std::vector<CertificateStatus> PosixTls::Certificates() const { return credentials_->Statuses(); }

bool PosixTls::is_service() const { return credentials_->is_service(); }

bool PosixTls::AcceptsTlsAt(Port port) const {
  if (port == Port::kClient) return is_service();
  return credentials_->settings().internal_mode != InternalTls::kOff;
}

bool PosixTls::requires_internal_tls() const {
  return credentials_->settings().internal_mode == InternalTls::kRequire;
}

bool PosixTls::calls_with_tls() const {
  return !is_service() || credentials_->settings().internal_mode >= InternalTls::kConnect;
}

std::shared_ptr<TlsSocket> PosixTls::AcceptCalls(Port port, std::unique_ptr<Arrival> arrival,
                                                 std::shared_ptr<SocketEvents> events) {
  HandshakePolicy policy{.protocols = {kGrpcProtocol, kDirectProtocol}};
  if (port == Port::kInternal) {
    policy.config = credentials_->internal();
    policy.peer =
        ExpectedClient{requires_internal_tls() ? ClientAuth::kRequired : ClientAuth::kRequested};
  } else {
    policy.config = credentials_->external();
    policy.peer = ExpectedClient{credentials_->settings().ClientAuthOf(security::kClientListener),
                                 credentials_->internal()};
  }
  return StartServer(std::move(policy), std::move(arrival), std::move(events));
}

std::shared_ptr<TlsSocket> PosixTls::ConnectForCalls(const Endpoint& to, std::string_view method,
                                                     Use use,
                                                     std::shared_ptr<SocketEvents> events) {
  HandshakePolicy policy{.protocols = {use == Use::kGrpc ? kGrpcProtocol : kDirectProtocol}};
  if (is_service()) {
    policy.config = credentials_->internal();
    policy.peer = ExpectedProcess{RoleThatServes(method)};
  } else {
    policy.config = credentials_->external();
    // The cluster hands out the addresses of pods, which no certificate can name. Only an
    // authority that the user chose can vouch for a process, not one of the system's.
    const std::string host = std::string(HostOf(to));
    policy.peer = ExpectedHost{
        .host = host, .accepts_process = IsIpAddress(host) && policy.config->authority.has_value()};
  }
  if (use == Use::kGrpc) policy.timeout = is_service() ? kProcessCallTimeout : kClientCallTimeout;
  return StartClient(std::move(policy), to, std::move(events));
}

std::string_view PosixTls::SharingKeyOf(std::string_view method) const {
  const auto role = is_service() ? RoleThatServes(method) : std::nullopt;
  return role ? security::NameOf(*role) : "";
}

std::shared_ptr<TlsSocket> PosixTls::StartServer(HandshakePolicy policy,
                                                 std::unique_ptr<Arrival> arrival,
                                                 std::shared_ptr<SocketEvents> events) {
  auto take = [&](std::shared_ptr<SocketEvents> of_transport) {
    return sockets_.Take(std::move(arrival), std::move(of_transport));
  };
  return TlsSocket::Start({loop_, clock_, *this}, std::move(policy), take, std::move(events));
}

std::shared_ptr<TlsSocket> PosixTls::StartClient(HandshakePolicy policy, const Endpoint& to,
                                                 std::shared_ptr<SocketEvents> events) {
  auto connect = [&](std::shared_ptr<SocketEvents> of_transport) {
    return sockets_.Connect(to, std::move(of_transport));
  };
  return TlsSocket::Start({loop_, clock_, *this}, std::move(policy), connect, std::move(events));
}

}  // namespace weir::host
