// SPDX-License-Identifier: Apache-2.0
#include "storage/console/listener.h"

#include <glog/logging.h>

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace weir::console {
namespace {

// Any Kafka client that has logged in gets these addresses too.
std::map<std::string, std::string> BootstrapServersIn(const metadata::Image& image) {
  constexpr int kNodesMax = 3;
  std::map<std::string, std::string> servers;
  int nodes = 0;
  for (const auto& [id, node] : image.nodes) {
    if (node.duty == metadata::NodeDuty::kDecommissioning) continue;
    for (const auto& [name, host, port] : node.listeners) {
      if (name == security::kClientListener || name == security::kInternalListener) continue;
      const bool needs_brackets = host.contains(':') && !host.starts_with('[');
      std::string& list = servers[name];
      if (!list.empty()) list += ',';
      list += (needs_brackets ? "[" + host + "]" : host) + ":" + std::to_string(port);
    }
    if (++nodes == kNodesMax) break;
  }
  return servers;
}

access::ConsoleLoginConfig LoginConfigOf(const Config& config, const Listener::Node& node) {
  return {.node_id = node.id,
          .version = node.version,
          .audit_topic = node.security_config.audit_topic,
          .is_read_only = config.is_read_only,
          .url = config.url,
          .oidc_client_id = config.oidc_client_id,
          .oidc_client_secret = config.oidc_client_secret,
          .identity_providers = node.security_config.identity_providers,
          .bootstrap_servers = [image = node.image] { return BootstrapServersIn(image()); },
          .schema_registry_url = node.schema_registry_url};
}

std::string UrlOf(const Config& config, const host::Endpoint& bound, bool uses_tls) {
  if (config.url) return config.url->ToString();
  const std::string_view host = host::HostOf(bound);
  const bool is_everywhere = host == "0.0.0.0" || host == "::";
  return (uses_tls ? "https://" : "http://") +
         (is_everywhere ? "localhost" + bound.substr(bound.rfind(':')) : bound) + "/";
}

}  // namespace

Listener::Listener(host::Host host, const Config& config, const Node& node)
    : login_(host, node.security, node.guard, LoginConfigOf(config, node)),
      gateway_(host.work, node.guard.Protect(node.methods, access::Port::kConsole),
               config.is_read_only),
      router_(config,
              {.auth = std::bind_front(&access::ConsoleLogin::Serve, &login_),
               .authenticate = std::bind_front(&access::ConsoleLogin::Authenticate, &login_),
               .api = std::bind_front(&gateway::Gateway::Serve, &gateway_)}),
      server_(host, std::bind_front(&Router::Serve, &router_), ServerOptions()) {}

Result<std::unique_ptr<Listener>> Listener::Open(host::Host host, const Config& config,
                                                 const Node& node) {
  const security::Settings& settings = node.security.settings;
  const auto valid = access::Validate(LoginConfigOf(config, node), settings);
  if (!valid) return std::unexpected(valid.error());
  std::unique_ptr<Listener> listener(new Listener(host, config, node));
  const auto transport = http::Transport::Of(settings, access::kConsoleListener);
  auto bound = listener->server_.Listen(config.listen, transport);
  if (!bound) return std::unexpected(bound.error().While("--console_listen"));
  listener->endpoint_ = *std::move(bound);
  LOG(INFO) << "the console listens on " << listener->endpoint_ << "; open "
            << UrlOf(config, listener->endpoint_, transport.accepts_tls);
  return listener;
}

}  // namespace weir::console
