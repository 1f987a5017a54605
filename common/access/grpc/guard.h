// SPDX-License-Identifier: Apache-2.0
// Authenticates and authorizes every gRPC call of one thread, by the method rules. A
// method behind it gets a Caller with an identity and a listener, and without the authorization
// header. A method that has no rule is refused. One strand.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "common/access/grpc/open_calls.h"
#include "common/access/grpc/rules/method_rules.h"
#include "common/access/security_services.h"
#include "common/host/host.h"

namespace weir::access {

enum class Port : uint8_t {
  // A node's port for clients. Only a certificate makes a caller a process here.
  kClient,
  // A node's internal port: processes only.
  kInternal,
  // A controller's port: processes and administrators.
  kController,
  // A node's console: unary calls of users whom ConsoleLogin has authenticated.
  kConsole,
};

class Guard {
 public:
  // `security` outlives it, and it outlives the last call of its methods.
  Guard(host::Host host, SecurityServices& security, CurrentImage image);

  // For methods that are not in MethodRules(), before they are protected.
  void AddRules(RuleTable rules);
  const std::map<std::string_view, MethodRule>& rules() const { return rules_; }

  host::Methods Protect(host::Methods methods, Port port);
  // For Network::InterceptBuiltInMethods.
  host::Interceptor BuiltInMethods();
  // weir.node.v1.Forwarding/Forward, which is to be protected like any other method. It calls one
  // of `methods`, which are unary and not protected, if the client in the envelope may.
  host::UnaryMethod ServeEnvelopes(host::Methods methods);

  // False with the default settings, under which callers are not told apart.
  bool is_secured() const { return is_secured_; }
  // The metadata by which this thread decides.
  const metadata::Image& image() const { return image_(); }

 private:
  struct Route;
  using SharedRoute = std::shared_ptr<const Route>;

  MethodRule RuleOf(const std::string& method) const;
  void Call(const SharedRoute& route, host::Caller caller, Bytes request, host::Reply reply);
  void CallFromConsole(const Route& route, const host::Caller& caller, Bytes request,
                       host::Reply reply);
  void CallAsClient(const Route& route, const host::Caller& caller, Bytes request,
                    host::Reply reply);
  std::shared_ptr<host::StreamEvents> Open(const SharedRoute& route, host::Caller caller,
                                           std::shared_ptr<host::Stream> stream);
  std::shared_ptr<host::StreamEvents> OpenAsProcess(const SharedRoute& route, host::Caller caller,
                                                    std::shared_ptr<host::Stream> stream);
  std::shared_ptr<host::StreamEvents> OpenAsClient(const SharedRoute& route,
                                                   const host::Caller& caller,
                                                   std::shared_ptr<host::Stream> stream);

  bool AdmitsAsProcess(const Route& route, const host::Caller& caller) const;
  bool ProcessMaySend(const Route& route, const host::Caller& caller, const Bytes& message) const;
  // Adds what the request needs to `granted`, if the client has all of it.
  host::CallStatus AuthorizeClient(const Route& route, const host::Caller& caller,
                                   const Bytes& request, Requirements& granted);
  // Records the denial.
  host::CallStatus Deny(const Route& route, const host::Caller& caller, const std::string& reason);
  host::CallStatus DenyRole(const Route& route, const host::Caller& caller);
  host::Reply UntilRevoked(OpenCall call, host::Reply reply);

  SecurityServices& security_;
  const CurrentImage image_;
  const bool is_secured_;
  std::map<std::string_view, MethodRule> rules_ = MethodRules();
  OpenCalls open_calls_;
};

}  // namespace weir::access
