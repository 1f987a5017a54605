// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/guard.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "common/access/grpc/envelope.h"
#include "common/access/grpc/guarded_stream.h"
#include "common/access/grpc/login.h"
#include "common/base/excerpt.h"
#include "common/edge/refusal_status.h"
#include "common/host/login_check.h"
#include "common/host/tls.h"

namespace weir::access {

struct Guard::Route {
  std::string name;
  MethodRule rule;
  Port port;
  host::Methods::mapped_type method;

  const host::UnaryMethod& unary() const { return std::get<host::UnaryMethod>(method); }
  const host::StreamMethod& streaming() const { return std::get<host::StreamMethod>(method); }
  bool serves_clients() const { return rule.clients != nullptr && port != Port::kInternal; }
};

namespace {

using host::Caller;
using host::CallStatus;

constexpr char kNotOwnMessage[] =
    "a process may send only its own id, and a node may create only the internal topics";
constexpr size_t kQuotedBytesMax = 200;

bool SecuresAnything(const security::Settings& settings) {
  auto is_secured = [](const auto& listener) {
    return listener.second != security::Protocol::kPlaintext;
  };
  return settings.authorization.mode != security::AuthorizationMode::kOff ||
         settings.tls.internal_mode != security::InternalTls::kOff ||
         std::ranges::any_of(settings.protocols, is_secured);
}

const security::ProcessIdentity* ProcessOf(const Caller& caller) {
  const auto& certificate = caller.certificate;
  return certificate && certificate->process ? &*certificate->process : nullptr;
}

Caller AtPort(Port port, Caller caller) {
  caller.listener = port == Port::kClient ? security::kClientListener : security::kInternalListener;
  caller.identity = nullptr;
  return caller;
}

// A caller that does not log in: it is the process of its certificate, or anonymous.
Caller WithoutLogin(Caller caller) {
  caller.authorization.clear();
  if (const security::ProcessIdentity* process = ProcessOf(caller)) {
    caller.identity = std::make_shared<const security::Identity>(
        security::Identity{.principal = UriOf(*process),
                           .method = security::LoginMethod::kCertificate,
                           .process = *process});
  }
  return caller;
}

// A process's certificate is no client's login, but a password or a token may come with it.
bool MayLogIn(const Caller& caller) {
  return ProcessOf(caller) == nullptr || !caller.authorization.empty();
}

// It only spares the node from reading what strangers send: the method's own guard still decides.
host::UnaryMethod ClientLoginCheck(SecurityServices& security) {
  return [&security](const Caller& caller, const Bytes&, host::Reply reply) {
    if (!MayLogIn(caller)) return reply(CallStatus::Ok(), {});
    LogIn(security, AtPort(Port::kClient, caller),
          [reply = std::move(reply)](const Answer<Caller>& client) mutable {
            reply(client ? CallStatus::Ok() : edge::ToStatus(client.error()), {});
          });
  };
}

}  // namespace

Guard::Guard(host::Host host, SecurityServices& security, CurrentImage image)
    : security_(security),
      image_(std::move(image)),
      is_secured_(SecuresAnything(security.settings)),
      open_calls_(host, security, image_) {}

void Guard::AddRules(RuleTable rules) {
  for (const auto& rule : rules)
    CHECK(rules_.insert(rule).second) << rule.first << " has two rules";
}

// The default rule admits nobody.
MethodRule Guard::RuleOf(const std::string& method) const {
  const auto found = rules_.find(method);
  return found == rules_.end() ? MethodRule() : found->second;
}

host::Methods Guard::Protect(host::Methods methods, Port port) {
  if (port == Port::kConsole) {
    std::erase_if(methods, [](const auto& each) {
      return std::holds_alternative<host::StreamMethod>(each.second);
    });
  }
  for (auto& [name, method] : methods) {
    const bool is_unary = std::holds_alternative<host::UnaryMethod>(method);
    auto route = std::make_shared<const Route>(name, RuleOf(name), port, std::move(method));
    if (port == Port::kConsole) {
      method = host::UnaryMethod([this, route](const Caller& caller, Bytes request, auto reply) {
        CallFromConsole(*route, caller, std::move(request), std::move(reply));
      });
    } else if (is_unary) {
      method = host::UnaryMethod([this, route](const Caller& caller, Bytes request, auto reply) {
        Call(route, AtPort(route->port, caller), std::move(request), std::move(reply));
      });
    } else {
      method = host::StreamMethod([this, route](const Caller& caller, auto stream) {
        return Open(route, AtPort(route->port, caller), std::move(stream));
      });
    }
  }
  return methods;
}

host::Interceptor Guard::BuiltInMethods() {
  // Administrators may use them at every internal port, as they may at a controller's.
  return [this](host::Methods methods, bool is_client_port) {
    methods = Protect(std::move(methods), is_client_port ? Port::kClient : Port::kController);
    if (is_client_port && RequiresLogin(security_.settings, security::kClientListener)) {
      methods[host::kLoginCheck] = ClientLoginCheck(security_);
    }
    return methods;
  };
}

host::UnaryMethod Guard::ServeEnvelopes(host::Methods methods) {
  std::map<std::string, SharedRoute> routes;
  for (auto& [name, method] : methods) {
    routes[name] =
        std::make_shared<const Route>(name, RuleOf(name), Port::kController, std::move(method));
  }
  return [this, routes = std::move(routes)](const Caller&, const Bytes& bytes, host::Reply reply) {
    auto envelope = DecodeEnvelope(bytes);
    if (!envelope) {
      return reply(edge::ToStatus({ErrorCode::kInvalidRequest,
                                   "the request is no valid weir.node.v1.Envelope"}),
                   {});
    }
    const auto route = routes.find(envelope->method);
    if (route == routes.end()) {
      return reply(edge::ToStatus({ErrorCode::kUnsupportedVersion,
                                   "the active controller does not serve " +
                                       Excerpt(envelope->method, kQuotedBytesMax)}),
                   {});
    }
    const security::Identity& identity = IdentityOf(envelope->client);
    // The node may not have heard yet that the user was deleted.
    if (identity.method == security::LoginMethod::kPassword &&
        !security_.authenticator.IsCurrent(identity)) {
      return reply(edge::ToStatus({ErrorCode::kSaslAuthenticationFailed, "the user was deleted"}),
                   {});
    }
    CallAsClient(*route->second, envelope->client, std::move(envelope->request),
                 [reply = std::move(reply)](CallStatus status, Pieces response) mutable {
                   if (!status.ok()) return reply(std::move(status), {});
                   reply(std::move(status), EncodeForwardResponse(std::move(response)));
                 });
  };
}

void Guard::Call(const SharedRoute& route, Caller caller, Bytes request, host::Reply reply) {
  const bool is_process = AdmitsAsProcess(*route, caller);
  if (route->rule.is_open || (!is_secured_ && route->serves_clients()) ||
      (is_process && ProcessMaySend(*route, caller, request))) {
    return route->unary()(WithoutLogin(std::move(caller)), std::move(request), std::move(reply));
  }
  if (!MayLogIn(caller)) {
    caller = WithoutLogin(std::move(caller));
    return reply(is_process ? Deny(*route, caller, kNotOwnMessage) : DenyRole(*route, caller), {});
  }
  LogIn(security_, caller,
        [this, route, request = std::move(request),
         reply = std::move(reply)](const Answer<Caller>& client) mutable {
          if (!client) return reply(edge::ToStatus(client.error()), {});
          CallAsClient(*route, *client, std::move(request), std::move(reply));
        });
}

void Guard::CallFromConsole(const Route& route, const Caller& caller, Bytes request,
                            host::Reply reply) {
  // Even an anonymous caller has an identity once it is authenticated.
  if (!caller.identity) {
    return reply(edge::ToStatus({ErrorCode::kSaslAuthenticationFailed, "log in first"}), {});
  }
  CallAsClient(route, caller, std::move(request), std::move(reply));
}

void Guard::CallAsClient(const Route& route, const Caller& caller, Bytes request,
                         host::Reply reply) {
  if (!route.serves_clients() || IdentityOf(caller).process) {
    return reply(DenyRole(route, caller), {});
  }
  Requirements granted;
  CallStatus status = AuthorizeClient(route, caller, request, granted);
  if (!status.ok()) return reply(std::move(status), {});
  if (route.rule.is_long_poll) {
    reply = UntilRevoked({caller, route.name, std::move(granted)}, std::move(reply));
  }
  route.unary()(caller, std::move(request), std::move(reply));
}

host::Reply Guard::UntilRevoked(OpenCall call, host::Reply reply) {
  auto once = [pending = std::make_shared<host::Reply>(std::move(reply))](CallStatus status,
                                                                          Pieces response) {
    if (*pending) std::exchange(*pending, nullptr)(std::move(status), std::move(response));
  };
  call.revoke = [once](CallStatus status) { once(std::move(status), {}); };
  return [once, watched = open_calls_.Watch(std::move(call))](CallStatus status, Pieces response) {
    once(std::move(status), std::move(response));
  };
}

std::shared_ptr<host::StreamEvents> Guard::Open(const SharedRoute& route, Caller caller,
                                                std::shared_ptr<host::Stream> stream) {
  if (route->rule.is_open || (!is_secured_ && route->serves_clients())) {
    return route->streaming()(WithoutLogin(std::move(caller)), std::move(stream));
  }
  if (AdmitsAsProcess(*route, caller)) {
    return OpenAsProcess(route, WithoutLogin(std::move(caller)), std::move(stream));
  }
  if (MayLogIn(caller)) return OpenAsClient(route, caller, std::move(stream));
  auto refused = std::make_shared<GuardedStream>(std::move(stream), nullptr);
  refused->Refuse(DenyRole(*route, WithoutLogin(std::move(caller))));
  return refused;
}

std::shared_ptr<host::StreamEvents> Guard::OpenAsProcess(const SharedRoute& route, Caller caller,
                                                         std::shared_ptr<host::Stream> stream) {
  // Only ids are checked on streams, and a peer without a certificate may claim any.
  if (route->rule.process_check == nullptr || ProcessOf(caller) == nullptr) {
    return route->streaming()(caller, std::move(stream));
  }
  auto guarded = std::make_shared<GuardedStream>(std::move(stream), route->streaming());
  guarded->Admit(caller, [this, route, caller, is_due = true](const Bytes& message) mutable {
    if (!std::exchange(is_due, route->rule.checks_every_message)) return CallStatus::Ok();
    if (ProcessMaySend(*route, caller, message)) return CallStatus::Ok();
    return Deny(*route, caller, kNotOwnMessage);
  });
  return guarded;
}

std::shared_ptr<host::StreamEvents> Guard::OpenAsClient(const SharedRoute& route,
                                                        const Caller& caller,
                                                        std::shared_ptr<host::Stream> stream) {
  auto guarded = std::make_shared<GuardedStream>(std::move(stream), route->streaming());
  LogIn(security_, caller, [this, route, guarded](const Answer<Caller>& client) {
    if (!client) return guarded->Refuse(edge::ToStatus(client.error()));
    if (!route->serves_clients() || IdentityOf(*client).process) {
      return guarded->Refuse(DenyRole(*route, *client));
    }
    auto revoke = [weak = std::weak_ptr(guarded)](const CallStatus& status) {
      if (const auto open = weak.lock()) open->Refuse(status);
    };
    auto call = open_calls_.Watch({*client, route->name, {}, std::move(revoke)});
    guarded->Admit(*client, [this, route, call](const Bytes& message) {
      return AuthorizeClient(*route, call->caller, message, call->requirements);
    });
  });
  return guarded;
}

bool Guard::AdmitsAsProcess(const Route& route, const Caller& caller) const {
  if (caller.certificate) {
    const security::ProcessIdentity* process = ProcessOf(caller);
    return process != nullptr && route.rule.Admits(process->role);
  }
  // Until the internal ports require certificates, whoever reaches them may be any process.
  return route.port != Port::kClient &&
         security_.settings.tls.internal_mode != security::InternalTls::kRequire &&
         (route.rule.admits_nodes || route.rule.admits_controllers);
}

bool Guard::ProcessMaySend(const Route& route, const Caller& caller, const Bytes& message) const {
  if (route.rule.process_check == nullptr) return true;
  const security::ProcessIdentity* process = ProcessOf(caller);
  return route.rule.process_check(message, process ? process->id : std::nullopt, image_());
}

CallStatus Guard::AuthorizeClient(const Route& route, const Caller& caller, const Bytes& request,
                                  Requirements& granted) {
  if (!security_.access.is_enabled()) return CallStatus::Ok();
  auto needed = route.rule.clients(request, IdentityOf(caller));
  if (!needed) return edge::ToStatus(needed.error());
  CallStatus status = AuthorizeAll(security_.access, image_(), caller, route.name, *needed);
  if (status.ok()) std::ranges::move(*needed, std::back_inserter(granted));
  return status;
}

CallStatus Guard::Deny(const Route& route, const Caller& caller, const std::string& reason) {
  security_.audit.Record(AuthorizationEvent{caller, route.name, security::Operation::kClusterAction,
                                            security::Resource::Cluster(), AuditOutcome::kDenied,
                                            reason});
  return edge::ToStatus({ErrorCode::kClusterAuthorizationFailed,
                         Excerpt(IdentityOf(caller).principal, kQuotedBytesMax) +
                             " is not allowed to call " + route.name + ": " + reason});
}

CallStatus Guard::DenyRole(const Route& route, const Caller& caller) {
  const MethodRule& rule = route.rule;
  if (route.serves_clients()) {
    return Deny(route, caller, "it needs the credentials of a user, not those of a process");
  }
  if (!rule.admits_nodes && !rule.admits_controllers) {
    return Deny(route, caller, "no rule admits anybody to it at this port");
  }
  const std::string role = !rule.admits_controllers ? "a node"
                           : !rule.admits_nodes     ? "a controller"
                                                    : "a node or a controller";
  return Deny(route, caller, "it needs the certificate of " + role + " of this cluster");
}

}  // namespace weir::access
