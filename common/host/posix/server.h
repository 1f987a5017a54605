// SPDX-License-Identifier: Apache-2.0
// The serving half of the network: a server of gRPC's core, whose methods are looked up by name as
// calls arrive, with health, reflection and channelz. All on the loop's thread.
//
// One strand only.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/host/network.h"
#include "common/host/posix/event_loop.h"
#include "common/host/posix/keepalive.h"
#include "common/host/posix/login_limits.h"
#include "common/host/posix/mailbox.h"
#include "common/host/posix/shared_port.h"
#include "common/host/posix/standard_methods.h"

struct grpc_call;
struct grpc_server;

namespace weir::host {

class CallQueue;
class CallTag;
class DirectStreams;
class LoginGate;
class PosixSockets;
class ServerCall;
class Tunnel;

// Whether other networks of the process may listen where one does.
enum class Ports { kOwn, kShared };

// Where a server's calls are heard.
struct ServerWiring {
  EventLoop& loop;
  std::shared_ptr<CallQueue> events;
  std::shared_ptr<Mailbox> mailbox;
  // Serves streams that come right over TCP.
  DirectStreams* direct = nullptr;
  Keepalive keepalive = {};
  Ports ports = Ports::kOwn;
  PortSecurity security = {};
  // For the socket pairs through which gRPC serves TLS connections and ports with logins.
  PosixSockets* sockets = nullptr;
  // May be empty.
  Interceptor of_built_in_methods = {};
  LoginLimits login_limits = {};
};

// The calls that are under way, so that they can be ended. Shared with each of them.
struct ServerCalls {
  explicit ServerCalls(ServerWiring with) : wiring(std::move(with)) {}

  const ServerWiring wiring;
  // Until gRPC has handed every operation of theirs back.
  std::set<std::shared_ptr<ServerCall>> under_way;
  // Who is at the other end of a descriptor that gRPC was given; it knows no more than its number.
  // An entry is replaced when its number is reused. That cannot mislead a call: gRPC 1.51 closes a
  // descriptor only when it frees the transport, of which every call holds a reference.
  std::unordered_map<int, Caller> peers;
};

class Server {
 public:
  // Whether nobody may listen there yet, or another network of this process does.
  enum class Place { kFree, kShared };

  // Fails with kInUse, kInvalid or kReadOnly, in words for an operator.
  static Result<std::unique_ptr<Server>> Start(ServerWiring wiring, const Endpoint& at,
                                               Methods methods, Place place = Place::kFree);
  // After a shutdown.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  const Endpoint& address() const { return address_; }
  void SetServing(bool serving) { health_->SetServing(serving); }
  void SetReady(bool ready) { health_->SetReady(ready); }

  // Accepts no more calls, gives those under way `grace`, then cancels them. `done` comes once, on
  // the strand, when gRPC has let go of them all.
  void Shutdown(Duration grace, Callback<void()> done);
  bool is_shutting_down() const { return is_shutting_down_; }
  bool shut_down() const { return shut_down_; }
  // Shut down, and all operations were handed back.
  bool is_over() const;
  // From here on nobody hears of a call. Once it shuts down.
  void Drop();

 private:
  struct Arrival;

  Server(ServerWiring wiring, Methods methods);

  Result<void> Listen(const Endpoint& at, Place place);
  void InterceptBuiltInMethods();
  void TakeDirect(std::unique_ptr<TcpArrival> connection);
  void TakePlaintext(std::unique_ptr<TcpArrival> connection);
  void TakeSecured(std::shared_ptr<TlsSocket> socket, const Endpoint& peer);
  void TakeTunnel(const std::shared_ptr<Tunnel>& tunnel, int fd, Caller peer);
  void Take(int fd, Caller peer);
  void Accept(Arrival& arrival);
  void Arrived(Arrival& arrival, bool ok);
  void StartCall(Arrival& arrival);
  std::weak_ptr<ServerCall> Dispatch(const std::string& name, grpc_call* call, Caller caller);

  const std::shared_ptr<ServerCalls> calls_;
  Methods methods_;
  std::shared_ptr<Health> health_;
  // Null unless the port requires a login.
  std::unique_ptr<LoginGate> gate_;
  Endpoint address_;
  grpc_server* server_ = nullptr;
  std::unique_ptr<SharedPort> port_;
  std::vector<std::unique_ptr<Arrival>> arrivals_;
  const std::unique_ptr<CallTag> let_go_;
  Strand::TimerId grace_over_ = 0;
  Callback<void()> done_;
  bool is_shutting_down_ = false;
  bool shut_down_ = false;
};

}  // namespace weir::host
