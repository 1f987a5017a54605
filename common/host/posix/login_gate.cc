// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/login_gate.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/tls/failure_log.h"
#include "common/host/tls.h"

namespace weir::host {
namespace {

// For gRPC to send its answers, and to report calls that it has read already.
constexpr Duration kLastAnswersWithin = std::chrono::seconds(1);
constexpr char kTooManyPending[] = "too many connections have not logged in";

// In the whole process: one for each thread that serves the port.
std::atomic<size_t> login_gates = 0;

}  // namespace

class LoginGate::Connection {
 public:
  Connection(LoginGate& gate, uint32_t number, std::shared_ptr<Tunnel> tunnel, Caller peer)
      : limits_(gate.limits_),
        number_(number),
        tunnel_(std::move(tunnel)),
        peer_(std::move(peer)),
        deadline_(gate.loop_, [this] { OnDeadline(); }),
        hang_up_(gate.loop_, [this] { HangUp(); }) {
    deadline_.Set(SystemClock().Now() + limits_.timeout);
    tunnel_->LimitInput(limits_.bytes, lifetime_.Bind([this] { ScheduleHangUp(); }));
    tunnel_->WhenEnded(lifetime_.Bind([&gate, number] { gate.Remove(number); }));
  }

  uint32_t number() const { return number_; }
  Tunnel& tunnel() const { return *tunnel_; }
  const Caller& peer() const { return peer_; }

  void BeginCheck() {
    has_called_ = true;
    ++checks_;
    ScheduleHangUp();
  }
  void EndCheck() {
    --checks_;
    ScheduleHangUp();
  }

  void AddHealthCall(std::weak_ptr<void> call) {
    has_called_ = true;
    ScheduleHangUp();
    std::erase_if(health_calls_, [](const auto& each) { return each.expired(); });
    if (health_calls_.size() < limits_.health_calls)
      return health_calls_.push_back(std::move(call));
    Abort("it has more than " + std::to_string(limits_.health_calls) +
          " health checks under way and has not logged in");
  }

  void Abort(const std::string& cause) {
    LogConnectionFailure("from " + peer_.address, cause);
    tunnel_->Abort();
  }

 private:
  void OnDeadline() {
    Abort("it did not log in within " + std::to_string(limits_.timeout / std::chrono::seconds(1)) +
          " s");
  }

  // Once its bytes are used up and no check is under way, the connection can never log in. A client
  // that tries again must get a new one, not wait for the deadline.
  void ScheduleHangUp() {
    const bool is_stuck = has_called_ && checks_ == 0 && tunnel_->is_at_input_limit();
    hang_up_.Set(is_stuck ? SystemClock().Now() + kLastAnswersWithin : Instant::Never());
  }
  void HangUp() {
    LogConnectionFailure("from " + peer_.address,
                         "it sent " + std::to_string(limits_.bytes) + " bytes without logging in");
    tunnel_->Close();
  }

  const LoginLimits limits_;
  const uint32_t number_;
  const std::shared_ptr<Tunnel> tunnel_;
  const Caller peer_;
  bool has_called_ = false;
  // Under way.
  size_t checks_ = 0;
  std::vector<std::weak_ptr<void>> health_calls_;
  DeadlineTimer deadline_;
  DeadlineTimer hang_up_;
  Lifetime lifetime_;
};

LoginGate::LoginGate(EventLoop& loop, UnaryMethod check, LoginLimits limits)
    : loop_(loop), check_(std::move(check)), limits_(limits) {
  ++login_gates;
}

LoginGate::~LoginGate() { --login_gates; }

bool LoginGate::Admit(int fd, std::shared_ptr<Tunnel> tunnel, const Caller& peer) {
  by_descriptor_.erase(fd);
  // Strangers must not be able to displace the cluster's own processes.
  if (peer.certificate && peer.certificate->process) return true;
  const uint32_t number = ++last_number_;
  const std::string host(HostOf(peer.address));
  const auto admission = pending_.Add(number, host, ConnectionsMax(), SystemClock().Now());
  if (!admission.is_admitted) {
    LogConnectionFailure("from " + peer.address, kTooManyPending);
    return false;
  }
  if (admission.displaced) connections_.at(*admission.displaced)->Abort(kTooManyPending);
  auto connection = std::make_shared<Connection>(*this, number, std::move(tunnel), peer);
  by_descriptor_[fd] = connection;
  connections_[number] = std::move(connection);
  return true;
}

// All threads together get half as many as there may be logged-in clients.
size_t LoginGate::ConnectionsMax() const {
  return std::min(limits_.connections, Tunnel::CountedMax() / 2 / login_gates);
}

void LoginGate::Check(int fd, const Caller& caller, Reply done) {
  const std::shared_ptr<Connection> pending = Find(fd);
  if (!pending) return check_(caller, {}, std::move(done));
  pending->BeginCheck();
  check_(caller, {},
         [this, weak = std::weak_ptr(pending), done = std::move(done)](CallStatus status,
                                                                       const Pieces&) mutable {
           if (const auto connection = weak.lock()) {
             connection->EndCheck();
             if (status.ok()) status = Release(*connection);
           }
           done(std::move(status), {});
         });
}

CallStatus LoginGate::Release(Connection& connection) {
  if (!connection.peer().certificate && !connection.tunnel().Count()) {
    LogConnectionFailure("from " + connection.peer().address, Tunnel::kTooManyCounted);
    return {StatusCode::kUnavailable, "this node has too many connections; try again later", ""};
  }
  connection.tunnel().LiftInputLimit();
  Remove(connection.number());
  return CallStatus::Ok();
}

void LoginGate::AddHealthCall(int fd, std::weak_ptr<void> call) {
  if (const auto connection = Find(fd)) connection->AddHealthCall(std::move(call));
}

std::shared_ptr<LoginGate::Connection> LoginGate::Find(int fd) const {
  const auto found = by_descriptor_.find(fd);
  return found == by_descriptor_.end() ? nullptr : found->second.lock();
}

void LoginGate::Remove(uint32_t number) {
  pending_.Remove(number);
  connections_.erase(number);
}

}  // namespace weir::host
