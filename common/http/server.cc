// SPDX-License-Identifier: Apache-2.0
#include "common/http/server.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/http/connection.h"

namespace weir::http {
namespace {

void ServePage(const Pages& pages, const Request& request, Respond respond) {
  Respond with_allow = [respond = std::move(respond)](Response response) mutable {
    response.headers.emplace_back("Allow", "GET, HEAD");
    respond(std::move(response));
  };
  if (request.method != "GET") return with_allow(Words(405, "pages are read here, with GET"));
  if (const auto page = pages.find(request.path); page != pages.end()) {
    return page->second(request.caller, request.query, std::move(with_allow));
  }
  std::string words = "no such page; there are";
  for (const auto& [path, page] : pages) words += " " + path;
  with_allow(Words(404, words));
}

using Connections = std::vector<std::shared_ptr<Connection>>;

// The end, if none may be closed. Logins in progress are spared unless there is a flood of them.
Connections::iterator LeastValuable(Connections& connections) {
  using enum Connection::Priority;
  const auto logins = std::ranges::count(connections, kAuthenticating, &Connection::priority);
  const bool spares_logins = logins <= std::ssize(connections) / 4;
  auto rank = [spares_logins](const std::shared_ptr<Connection>& connection) {
    const Connection::Priority priority = connection->priority();
    return std::pair(priority == kAuthenticating && spares_logins ? kWorking : priority,
                     connection->active_at());
  };
  const auto least = std::ranges::min_element(connections, {}, rank);
  return rank(*least).first == kWorking ? connections.end() : least;
}

}  // namespace

Transport Transport::Of(const security::Settings& settings, std::string_view listener) {
  const bool uses_tls = security::UsesTls(settings.ProtocolOf(listener));
  // Probes have no certificate, so with SASL_SSL each page of their port decides whom it refuses.
  const bool admits_probes =
      listener == security::kHttpListener && security::UsesSasl(settings.ProtocolOf(listener));
  const bool is_required = settings.tls.client_auth == security::ClientAuth::kRequired;
  return {.accepts_plaintext = !uses_tls || settings.migrating.contains(listener),
          .accepts_tls = uses_tls,
          .client_auth = settings.tls.ClientAuthOf(listener, is_required && admits_probes
                                                                 ? security::ClientAuth::kRequested
                                                                 : settings.tls.client_auth),
          .listener = std::string(listener),
          .host_names = settings.host_names};
}

Server::Server(host::Host host, Responder responder, Options options)
    : state_(std::make_shared<ServerState>(host, std::move(responder), std::move(options))) {}

Server::Server(host::Host host, Pages pages)
    : Server(host, std::bind_front(ServePage, std::move(pages)), Options()) {}

Server::~Server() {
  for (const auto& connection : connections_) connection->End();
}

Result<host::Endpoint> Server::Listen(const host::Endpoint& at, Transport transport) {
  if (transport.accepts_tls && state_->host.tls == nullptr) {
    return Fail(Error::Kind::kInvalid, "TLS needs a certificate: set --tls_cert and --tls_key");
  }
  state_->transport = std::move(transport);
  return state_->host.sockets->Listen(
      at, lifetime_.Bind(
              [this](std::unique_ptr<host::Arrival> arrival) { Accept(std::move(arrival)); }));
}

void Server::Accept(std::unique_ptr<host::Arrival> arrival) {
  const Options& options = state_->options;
  if (options.admits && !options.admits(arrival->peer())) return;
  if (connections_.size() >= sweep_at_) {
    std::erase_if(connections_, [](const auto& connection) { return connection->has_ended(); });
    sweep_at_ = std::min(2 * connections_.size(), options.connections_max);
  }
  if (connections_.size() >= options.connections_max && !CloseOneConnection()) {
    LOG_EVERY_T(WARNING, 10) << "refused the HTTP connection of " << arrival->peer() << ": all "
                             << connections_.size() << " connections are serving requests";
    return;
  }
  connections_.emplace_back(std::make_shared<Connection>(state_))->Start(std::move(arrival));
}

bool Server::CloseOneConnection() {
  const auto victim =
      state_->options.keeps_alive ? LeastValuable(connections_) : connections_.begin();
  if (victim == connections_.end()) return false;
  (*victim)->Drop("the connection limit is reached");
  connections_.erase(victim);
  return true;
}

}  // namespace weir::http
