// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/network.h"

#include <absl/synchronization/mutex.h>
#include <glog/logging.h>
#include <grpc/support/log.h>

#include <algorithm>
#include <utility>

#include "common/host/posix/call_queue.h"

namespace weir::host {

namespace {

// gRPC's own log: only what an operator should see, in our log.
void LogForGrpc(gpr_log_func_args* line) {
  if (line->severity != GPR_LOG_SEVERITY_ERROR) return;
  google::LogMessage(line->file, line->line, google::GLOG_WARNING).stream()
      << "grpc: " << line->message;
}

// Debian builds Abseil with its checks on: each mutex of gRPC's is then entered in one graph of
// all, under one lock, to find cycles. It cost a twentieth of a busy process.
void SetGrpcUp() {
  static const bool is_set_up = [] {
    gpr_set_log_function(&LogForGrpc);
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    return true;
  }();
  (void)is_set_up;
}

}  // namespace

GrpcNetwork::GrpcNetwork(EventLoop& loop, std::string client_id, Keepalive keepalive, Ports ports,
                         Keepalive of_clients, const TransportSecurity& security,
                         LoginLimits login_limits)
    : loop_(loop),
      ports_(ports),
      events_(std::make_shared<CallQueue>(loop)),
      mailbox_(std::make_shared<Mailbox>(loop)),
      keepalive_(keepalive),
      of_clients_(of_clients),
      login_limits_(login_limits),
      client_port_requires_tls_(security.client_port_requires_tls),
      sends_authorization_(!security.authorization.empty()),
      sockets_(loop),
      tls_(security.credentials ? std::make_unique<PosixTls>(loop, sockets_, security.credentials)
                                : nullptr),
      client_(events_, mailbox_, client_id, keepalive,
              {TlsOfCalls(), &sockets_, security.authorization}),
      direct_(loop, sockets_, TlsOfCalls(), mailbox_, std::move(client_id), keepalive) {
  SetGrpcUp();
}

GrpcNetwork::~GrpcNetwork() {
  mailbox_->Close();
  events_->Close();
  for (const auto& server : servers_) {
    if (!server->is_shutting_down()) server->Shutdown(Duration(0), [] {});
    server->Drop();
  }
  direct_.End();
  // Nobody reads the tunnels any more, and gRPC would wait for ever for a write to one.
  sockets_.DropAll();
  client_.End();
  events_->DeliverUntil([this] {
    return std::ranges::all_of(servers_, [](const auto& server) { return server->is_over(); });
  });
  servers_.clear();
  events_->End();
  mailbox_->Discard();
}

void GrpcNetwork::Call(const Endpoint& to, const std::string& method, Pieces request,
                       Duration timeout, Callback<void(CallStatus, Bytes)> done) {
  client_.Call(to, method, std::move(request), timeout, std::move(done));
}

std::shared_ptr<Stream> GrpcNetwork::Open(const Endpoint& to, const std::string& method,
                                          std::shared_ptr<StreamEvents> events) {
  return client_.Open(to, method, std::move(events));
}

std::shared_ptr<Stream> GrpcNetwork::OpenDirect(const Endpoint& to, const std::string& method,
                                                std::shared_ptr<StreamEvents> events) {
  // A direct stream has no headers.
  if (sends_authorization_) return Open(to, method, std::move(events));
  return direct_.Open(to, method, std::move(events));
}

Result<Endpoint> GrpcNetwork::Listen(const Endpoint& at, Methods methods) {
  return Serve(at, std::move(methods), Server::Place::kFree, PosixTls::Port::kInternal);
}

Result<Endpoint> GrpcNetwork::ListenForClients(const Endpoint& at, Methods methods) {
  return Serve(at, std::move(methods), Server::Place::kFree, PosixTls::Port::kClient);
}

Result<void> GrpcNetwork::ListenBeside(const Endpoint& at, Methods methods) {
  return ServeBeside(at, std::move(methods), PosixTls::Port::kInternal);
}

Result<void> GrpcNetwork::ListenForClientsBeside(const Endpoint& at, Methods methods) {
  return ServeBeside(at, std::move(methods), PosixTls::Port::kClient);
}

Result<void> GrpcNetwork::ServeBeside(const Endpoint& at, Methods methods, PosixTls::Port port) {
  CHECK(ports_ == Ports::kShared);
  auto listening = Serve(at, std::move(methods), Server::Place::kShared, port);
  if (!listening) return std::unexpected(listening.error());
  return {};
}

Result<Endpoint> GrpcNetwork::Serve(const Endpoint& at, Methods methods, Server::Place place,
                                    PosixTls::Port port) {
  CHECK(!shutting_down_);
  const PortSecurity security = SecurityOf(port);
  if (security.requires_tls && security.tls == nullptr) {
    return Fail(Error::Kind::kInvalid,
                "cannot listen on " + at + " with TLS: set --tls_cert or --client_tls_cert");
  }
  const Keepalive keepalive = port == PosixTls::Port::kClient ? of_clients_ : keepalive_;
  auto server = Server::Start({loop_, events_, mailbox_, &direct_, keepalive, ports_, security,
                               &sockets_, of_built_in_methods_, login_limits_},
                              at, std::move(methods), place);
  if (!server) return std::unexpected(server.error());
  servers_.push_back(std::move(*server));
  servers_.back()->SetServing(serving_);
  servers_.back()->SetReady(ready_);
  return servers_.back()->address();
}

PortSecurity GrpcNetwork::SecurityOf(PosixTls::Port port) const {
  return {.tls = tls_ && tls_->AcceptsTlsAt(port) ? tls_.get() : nullptr,
          .port = port,
          .requires_tls = port == PosixTls::Port::kClient ? client_port_requires_tls_
                                                          : tls_ && tls_->requires_internal_tls()};
}

PosixTls* GrpcNetwork::TlsOfCalls() const {
  return tls_ && tls_->calls_with_tls() ? tls_.get() : nullptr;
}

void GrpcNetwork::InterceptBuiltInMethods(Interceptor interceptor) {
  of_built_in_methods_ = std::move(interceptor);
}

void GrpcNetwork::SetServing(bool serving) {
  serving_ = serving;
  for (const auto& server : servers_) server->SetServing(serving);
}

void GrpcNetwork::SetReady(bool ready) {
  ready_ = ready;
  for (const auto& server : servers_) server->SetReady(ready);
}

void GrpcNetwork::Shutdown(Duration grace, Callback<void()> done) {
  CHECK(!std::exchange(shutting_down_, true)) << "shut down twice";
  SetServing(false);
  auto told = std::make_shared<Callback<void()>>(std::move(done));
  auto one_done = [this, told] {
    if (*told && AllShutDown()) std::exchange(*told, nullptr)();
  };
  mailbox_->Push(one_done);
  for (const auto& server : servers_) server->Shutdown(grace, one_done);
}

bool GrpcNetwork::AllShutDown() const {
  return std::ranges::all_of(servers_, [](const auto& server) { return server->shut_down(); });
}

}  // namespace weir::host
