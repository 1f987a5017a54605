// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/server.h"

#include <glog/logging.h>
#include <grpc/grpc.h>
#include <grpc/grpc_posix.h>
#include <grpc/grpc_security.h>
#include <grpc/slice.h>
#include <grpc/support/alloc.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

#include "common/host/login_check.h"
#include "common/host/posix/call_queue.h"
#include "common/host/posix/direct_stream.h"
#include "common/host/posix/grpc_message.h"
#include "common/host/posix/listen_address.h"
#include "common/host/posix/login_gate.h"
#include "common/host/posix/server_call.h"
#include "common/host/posix/tls/failure_log.h"
#include "common/host/posix/tls/tls_socket.h"
#include "common/host/posix/tls/tunnel.h"

namespace weir::host {

namespace {

constexpr size_t kMemoryMax = 1 << 30;
// Calls that may arrive before one of them was taken.
constexpr int kArrivals = 8;
constexpr char kHealthService[] = "/grpc.health.v1.Health/";
constexpr char kDirectStreamRefused[] =
    "this port requires a login, and a direct stream has no headers to carry one";

grpc_arg NumberArg(const char* key, int value) {
  grpc_arg arg{.type = GRPC_ARG_INTEGER, .key = const_cast<char*>(key), .value = {}};
  arg.value.integer = value;
  return arg;
}

grpc_server* MakeServer(const ServerWiring& wiring) {
  grpc_resource_quota* quota = grpc_resource_quota_create("weir");
  grpc_resource_quota_resize(quota, kMemoryMax);
  grpc_arg memory{
      .type = GRPC_ARG_POINTER, .key = const_cast<char*>(GRPC_ARG_RESOURCE_QUOTA), .value = {}};
  memory.value.pointer = {.p = quota, .vtable = grpc_resource_quota_arg_vtable()};
  grpc_arg args[] = {NumberArg(GRPC_ARG_MAX_RECEIVE_MESSAGE_LENGTH, kMessageBytesMax),
                     NumberArg(GRPC_ARG_MAX_SEND_MESSAGE_LENGTH, kMessageBytesMax),
                     NumberArg(GRPC_ARG_MAX_METADATA_SIZE, kMetadataBytesMax),
                     NumberArg(GRPC_ARG_ENABLE_CHANNELZ, 1),
                     NumberArg(GRPC_ARG_KEEPALIVE_TIME_MS, wiring.keepalive.silence_ms),
                     NumberArg(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, wiring.keepalive.patience_ms),
                     // Clients may ping as often as they like: a ping costs less than any call.
                     NumberArg(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0), memory};
  grpc_channel_args all{.num_args = std::size(args), .args = args};
  grpc_server* server = grpc_server_create(&all, nullptr);
  grpc_resource_quota_unref(quota);
  return server;
}

std::string TextOf(const grpc_slice& slice) {
  return {reinterpret_cast<const char*>(GRPC_SLICE_START_PTR(slice)), GRPC_SLICE_LENGTH(slice)};
}

// gRPC writes "fd:17".
int DescriptorOf(grpc_call* call) {
  char* text = grpc_call_get_peer(call);
  const std::string_view peer = text;
  int fd = -1;
  const size_t colon = std::min(peer.find(':') + 1, peer.size());
  std::from_chars(peer.data() + colon, peer.data() + peer.size(), fd);
  gpr_free(text);
  return fd;
}

Caller CallerOf(int fd, const grpc_metadata_array& metadata, const ServerCalls& calls) {
  const auto known = calls.peers.find(fd);
  Caller caller = known == calls.peers.end() ? Caller() : known->second;
  for (size_t i = 0; i < metadata.count; ++i) {
    const grpc_metadata& header = metadata.metadata[i];
    if (grpc_slice_str_cmp(header.key, kClientIdKey) == 0) caller.client_id = TextOf(header.value);
    if (grpc_slice_str_cmp(header.key, kAuthorizationKey) == 0) {
      caller.authorization = TextOf(header.value);
    }
  }
  return caller;
}

Callback<void(const Error&)> TunnelFailureLog(const Endpoint& peer) {
  return [peer](const Error& error) {
    if (error.kind != Error::Kind::kIo) LogConnectionFailure("from " + peer, error.message);
  };
}

}  // namespace

// A place for the next call.
struct Server::Arrival {
  explicit Arrival(Callback<void(bool)> arrived) : tag(std::move(arrived)) {
    grpc_call_details_init(&details);
    grpc_metadata_array_init(&metadata);
  }
  ~Arrival() {
    grpc_metadata_array_destroy(&metadata);
    grpc_call_details_destroy(&details);
  }
  Arrival(const Arrival&) = delete;
  Arrival& operator=(const Arrival&) = delete;

  CallTag tag;
  bool is_waiting = false;
  grpc_call* call = nullptr;
  grpc_call_details details;
  grpc_metadata_array metadata;
};

Server::Server(ServerWiring wiring, Methods methods)
    : calls_(std::make_shared<ServerCalls>(std::move(wiring))),
      methods_(std::move(methods)),
      let_go_(std::make_unique<CallTag>([this](bool) {
        shut_down_ = true;
        calls_->wiring.loop.Cancel(grace_over_);
        if (auto done = std::exchange(done_, nullptr)) done();
      })) {
  health_ = AddStandardMethods(&methods_);
  if (calls_->wiring.of_built_in_methods) InterceptBuiltInMethods();
}

void Server::InterceptBuiltInMethods() {
  Methods built_in;
  for (auto method = methods_.lower_bound("/grpc.");
       method != methods_.end() && method->first.starts_with("/grpc.");) {
    built_in.insert(methods_.extract(method++));
  }
  const bool is_client_port = calls_->wiring.security.port == PosixTls::Port::kClient;
  methods_.merge(calls_->wiring.of_built_in_methods(std::move(built_in), is_client_port));
  if (auto check = methods_.extract(kLoginCheck)) {
    gate_ = std::make_unique<LoginGate>(calls_->wiring.loop,
                                        std::get<UnaryMethod>(std::move(check.mapped())),
                                        calls_->wiring.login_limits);
  }
}

Server::~Server() {
  if (server_ == nullptr) return;
  CHECK(shut_down_) << "not shut down";
  grpc_server_destroy(server_);
}

Result<std::unique_ptr<Server>> Server::Start(ServerWiring wiring, const Endpoint& at,
                                              Methods methods, Place place) {
  for (const auto& [name, method] : methods) {
    CHECK(name.starts_with('/')) << "a method is \"/package.Service/Method\": " << name;
    CHECK(name.find('/', 1) != std::string::npos)
        << "a method is \"/package.Service/Method\": " << name;
  }
  std::unique_ptr<Server> server(new Server(std::move(wiring), std::move(methods)));
  Result<void> listening = server->Listen(at, place);
  if (!listening) return std::unexpected(listening.error());
  return server;
}

Result<void> Server::Listen(const Endpoint& at, Place place) {
  Result<ListenAddress> address = ListenAddress::Parse(at);
  if (!address) return std::unexpected(address.error());
  // Another process would share a port as willingly as we do: whether it is free is asked before.
  Result<void> probed = place == Place::kFree ? ProbeListen(at, *address) : Result<void>();
  if (!probed) return std::unexpected(probed.error());

  auto listeners = OpenListeners(at, *address, calls_->wiring.ports == Ports::kShared);
  if (!listeners) return std::unexpected(listeners.error());
  address_ = address->WithPort(listeners->port);
  server_ = MakeServer(calls_->wiring);
  grpc_server_register_completion_queue(server_, calls_->wiring.events->queue()->cq(), nullptr);
  grpc_server_start(server_);
  PortSecurity security = calls_->wiring.security;
  security.requires_login = gate_ != nullptr;
  port_ = std::make_unique<SharedPort>(
      calls_->wiring.loop, listeners->sockets, security, std::bind_front(&Server::TakeDirect, this),
      std::bind_front(&Server::TakePlaintext, this), std::bind_front(&Server::TakeSecured, this));
  for (int i = 0; i < kArrivals; ++i) {
    arrivals_.push_back(std::make_unique<Arrival>(
        [this, i](bool ok) { Arrived(*arrivals_[static_cast<size_t>(i)], ok); }));
    Accept(*arrivals_.back());
  }
  return {};
}

void Server::TakeDirect(std::unique_ptr<TcpArrival> connection) {
  if (gate_) return LogConnectionFailure("from " + connection->peer(), kDirectStreamRefused);
  calls_->wiring.direct->Serve(std::move(connection), methods_);
}

void Server::TakePlaintext(std::unique_ptr<TcpArrival> connection) {
  Caller caller{.address = connection->peer()};
  if (!gate_) return Take(connection->Release(), std::move(caller));
  int fd = -1;
  const auto tunnel = Tunnel::Open(*calls_->wiring.sockets, std::move(connection),
                                   TunnelFailureLog(caller.address), &fd);
  TakeTunnel(tunnel, fd, std::move(caller));
}

void Server::TakeSecured(std::shared_ptr<TlsSocket> socket, const Endpoint& peer) {
  Caller caller{.address = peer, .is_encrypted = true, .certificate = socket->peer_certificate()};
  if (socket->protocol() == kDirectProtocol) {
    if (gate_) return LogConnectionFailure("from " + peer, kDirectStreamRefused);
    // Nothing would limit such connections.
    if (!caller.certificate && calls_->wiring.security.port == PosixTls::Port::kClient) return;
    return calls_->wiring.direct->Serve(std::move(socket), std::move(caller), methods_);
  }
  int fd = -1;
  const auto tunnel =
      Tunnel::Open(*calls_->wiring.sockets, std::move(socket), TunnelFailureLog(peer), &fd);
  TakeTunnel(tunnel, fd, std::move(caller));
}

void Server::TakeTunnel(const std::shared_ptr<Tunnel>& tunnel, int fd, Caller peer) {
  if (fd < 0) return;
  if (gate_ ? gate_->Admit(fd, tunnel, peer) : peer.certificate || tunnel->Count()) {
    return Take(fd, std::move(peer));
  }
  if (!gate_) LogConnectionFailure("from " + peer.address, Tunnel::kTooManyCounted);
  tunnel->Abort();
  close(fd);
}

void Server::Take(int fd, Caller peer) {
  calls_->peers[fd] = std::move(peer);
  grpc_server_credentials* open = grpc_insecure_server_credentials_create();
  grpc_server_add_channel_from_fd(server_, fd, open);
  grpc_server_credentials_release(open);
}

void Server::Accept(Arrival& arrival) {
  grpc_completion_queue* queue = calls_->wiring.events->queue()->cq();
  arrival.is_waiting = true;
  CHECK_EQ(grpc_server_request_call(server_, &arrival.call, &arrival.details, &arrival.metadata,
                                    queue, queue, CoreTag(&arrival.tag)),
           GRPC_CALL_OK);
}

// False: the server shuts down.
void Server::Arrived(Arrival& arrival, bool ok) {
  arrival.is_waiting = false;
  if (!ok) return;
  StartCall(arrival);
  grpc_metadata_array_destroy(&arrival.metadata);
  grpc_metadata_array_init(&arrival.metadata);
  grpc_call_details_destroy(&arrival.details);
  grpc_call_details_init(&arrival.details);
  if (!is_shutting_down_) Accept(arrival);
}

void Server::StartCall(Arrival& arrival) {
  grpc_call* call = std::exchange(arrival.call, nullptr);
  const int fd = DescriptorOf(call);
  Caller caller = CallerOf(fd, arrival.metadata, *calls_);
  const std::string name = TextOf(arrival.details.method);
  if (!gate_ || is_shutting_down_) {
    Dispatch(name, call, std::move(caller));
  } else if (name.starts_with(kHealthService)) {
    gate_->AddHealthCall(fd, Dispatch(name, call, std::move(caller)));
  } else {
    auto start = [this, name, call, caller] { Dispatch(name, call, caller); };
    gate_->Check(fd, caller, HoldCall(calls_, call, std::move(start)));
  }
}

std::weak_ptr<ServerCall> Server::Dispatch(const std::string& name, grpc_call* call,
                                           Caller caller) {
  if (is_shutting_down_) {
    // It had arrived before; whose method it asks for may be gone by now.
    return RefuseCall(calls_, call, {StatusCode::kUnavailable, "this process is stopping", ""});
  }
  auto method = methods_.find(name);
  if (method == methods_.end()) {
    return RefuseCall(calls_, call, {StatusCode::kUnimplemented, "there is no such method", ""});
  }
  if (const auto* unary = std::get_if<UnaryMethod>(&method->second)) {
    return StartUnary(*unary, calls_, call, std::move(caller));
  }
  return StartStream(std::get<StreamMethod>(method->second), calls_, call, caller);
}

void Server::Shutdown(Duration grace, Callback<void()> done) {
  CHECK(!std::exchange(is_shutting_down_, true)) << "shut down twice";
  done_ = std::move(done);
  port_.reset();
  health_->End();
  grpc_server_shutdown_and_notify(server_, calls_->wiring.events->queue()->cq(),
                                  CoreTag(let_go_.get()));
  if (grace <= Duration(0)) return grpc_server_cancel_all_calls(server_);
  EventLoop& loop = calls_->wiring.loop;
  grace_over_ = loop.RunAt(SystemClock().Now() + grace, [this] {
    grace_over_ = 0;
    grpc_server_cancel_all_calls(server_);
  });
}

void Server::Drop() {
  CHECK(is_shutting_down_);
  calls_->wiring.loop.Cancel(std::exchange(grace_over_, 0));
  if (!shut_down_) grpc_server_cancel_all_calls(server_);
  done_ = nullptr;
  // Dropping one may release the holder of another.
  auto calls = calls_->under_way;
  for (const auto& call : calls) call->Drop();
}

bool Server::is_over() const {
  if (!shut_down_ || !calls_->under_way.empty()) return false;
  return std::ranges::none_of(arrivals_, [](const auto& each) { return each->is_waiting; });
}

}  // namespace weir::host
