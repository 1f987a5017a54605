// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/shared_port.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "common/host/deadline_timer.h"
#include "common/host/posix/direct_stream.h"
#include "common/host/posix/first_byte.h"
#include "common/host/posix/tls/failure_log.h"
#include "common/host/posix/tls/tls_socket.h"

namespace weir::host {
namespace {

// For whoever connects and says nothing.
constexpr Duration kSilenceMax = std::chrono::minutes(1);
// As long as a TLS handshake may take.
constexpr Duration kSilenceBeforeLoginMax = std::chrono::seconds(10);

// Hears a connection during its handshake, when nothing is readable.
class HandshakeEvents final : public SocketEvents {
 public:
  explicit HandshakeEvents(Callback<void(const Result<void>&)> ended) : ended_(std::move(ended)) {}
  void OnReadable() override {}
  void OnEnd(const Result<void>& how) override { ended_(how); }

 private:
  Callback<void(const Result<void>&)> ended_;
};

}  // namespace

class SharedPort::Newcomer {
 public:
  Newcomer(SharedPort& port, uint64_t number, std::unique_ptr<Arrival> arrival)
      : port_(port),
        number_(number),
        peer_(arrival->peer()),
        silence_(port.loop_, [this] { OnSilence(); }) {
    if (port_.security_.requires_tls) {
      BeginHandshake(std::move(arrival));
      return;
    }
    silence_.Set(SystemClock().Now() +
                 (port_.security_.requires_login ? kSilenceBeforeLoginMax : kSilenceMax));
    first_byte_ = std::make_unique<FirstByte>(port_.loop_, std::move(arrival),
                                              std::bind_front(&Newcomer::OnFirstByte, this));
  }

  const Endpoint& peer() const { return peer_; }
  std::string_view host() const { return HostOf(peer_); }

 private:
  void OnSilence() {
    if (port_.security_.requires_login) LogConnectionFailure("from " + peer_, "it sent nothing");
    Leave();
  }

  void OnFirstByte(std::unique_ptr<TcpArrival> arrival, char first) {
    if (!arrival) return Leave();
    if (first == kTlsHandshakeByte) {
      if (port_.security_.tls != nullptr) return BeginHandshake(std::move(arrival));
      LogConnectionFailure("from " + peer_, "the client uses TLS, and this port has none");
      return Leave();
    }
    SharedPort& port = port_;
    Leave();
    const bool is_direct = first == DirectStreams::kGreeting[0];
    (is_direct ? port.direct_ : port.grpc_)(std::move(arrival));
  }

  void BeginHandshake(std::unique_ptr<Arrival> arrival) {
    silence_.Set(Instant::Never());
    auto ended = lifetime_.Bind([this](const Result<void>& how) {
      if (!how && IsTlsFailure(how.error())) {
        LogConnectionFailure("from " + peer_, how.error().message);
      }
      Leave();
    });
    socket_ = port_.security_.tls->AcceptCalls(port_.security_.port, std::move(arrival),
                                               std::make_shared<HandshakeEvents>(std::move(ended)));
    socket_->WhenEstablished([this] {
      port_.secured_(std::move(socket_), peer_);
      Leave();
    });
  }

  // This is gone then.
  void Leave() { port_.newcomers_.erase(uint64_t{number_}); }

  SharedPort& port_;
  const uint64_t number_;
  const Endpoint peer_;
  DeadlineTimer silence_;
  std::unique_ptr<FirstByte> first_byte_;
  std::shared_ptr<TlsSocket> socket_;
  Lifetime lifetime_;
};

SharedPort::SharedPort(EventLoop& loop, const std::vector<int>& sockets, PortSecurity security,
                       Serve direct, Serve grpc, ServeSecured secured)
    : loop_(loop),
      security_(security),
      direct_(std::move(direct)),
      grpc_(std::move(grpc)),
      secured_(std::move(secured)) {
  for (int socket : sockets) {
    acceptors_.push_back(std::make_unique<Acceptor>(
        loop_, socket, [this](std::unique_ptr<Arrival> arrival) { Arrived(std::move(arrival)); }));
  }
}

SharedPort::~SharedPort() = default;

void SharedPort::Arrived(std::unique_ptr<Arrival> arrival) {
  const bool is_limited = security_.tls != nullptr || security_.requires_login;
  if (is_limited && newcomers_.size() >= kNewcomersMax) EvictNewcomer();
  const uint64_t number = ++arrivals_;
  newcomers_.emplace(number, std::make_unique<Newcomer>(*this, number, std::move(arrival)));
}

void SharedPort::EvictNewcomer() {
  std::unordered_map<std::string_view, size_t> counts;
  for (const auto& [number, newcomer] : newcomers_) ++counts[newcomer->host()];
  // Of equals, this is the first, and so the oldest.
  const auto evicted = std::ranges::max_element(
      newcomers_, {}, [&](const auto& each) { return counts[each.second->host()]; });
  LogConnectionFailure("from " + evicted->second->peer(),
                       "too many connections are silent or have not completed their TLS handshake");
  newcomers_.erase(evicted);
}

}  // namespace weir::host
