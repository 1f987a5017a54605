// SPDX-License-Identifier: Apache-2.0
#include "controller/service/address_findings.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <sstream>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/host/endpoint.h"
#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using admin::v1::Finding;

bool IsOnLoopback(const metadata::Listener& listener) {
  return host::IsLoopback(host::HostOf(listener.host));
}

std::string AdvertiseFlagOf(const metadata::Listener& listener) {
  const bool is_kafka = listener.name != "client" && listener.name != "internal";
  return "--advertise_" + (is_kafka ? "kafka" : listener.name);
}

// Nodes on different machines may each keep a listener for local tools, beside one for clients.
bool MayBeForLocalUse(const metadata::Listener& shared, const metadata::Node& node,
                      const metadata::Node& other) {
  const metadata::Listener* here = node.ListenerNamed("internal");
  const metadata::Listener* there = other.ListenerNamed("internal");
  return IsOnLoopback(shared) && here != nullptr && there != nullptr && here->host != there->host &&
         std::ranges::any_of(node.listeners, [&](const metadata::Listener& each) {
           return &each != here && !IsOnLoopback(each);
         });
}

void AddShared(const metadata::Listener& listener, const metadata::Node& node,
               const metadata::Node& other, Findings& findings) {
  std::ostringstream message;
  message << "node " << node.id << " advertises " << Legible(listener.host) << ":" << listener.port
          << " for its listener " << Legible(listener.name) << ", and so does node " << other.id
          << ". Requests for one of them reach the other, and fail. Restart the node whose "
          << "address is wrong with another " << AdvertiseFlagOf(listener);
  AddFinding(findings,
             MayBeForLocalUse(listener, node, other) ? Finding::SEVERITY_WARNING
                                                     : Finding::SEVERITY_UNHEALTHY,
             "address_shared", Concat("nodes/", node.id), message);
}

void AddUnreached(NodeId node, const node::v1::HealthReport::UnreachedListener& listener,
                  Findings& findings) {
  std::ostringstream message;
  message << "node " << node << " does not find itself at " << Legible(listener.address())
          << ", which it advertises for its listener " << Legible(listener.name())
          << ", and no client has reached it there (" << Legible(listener.error()) << "). ";
  if (listener.is_conclusive()) {
    message << "Clients cannot use the partitions that it leads. Restart it with the right "
               "--advertise_kafka, or repair what forwards that address";
    AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "address_unreachable", Concat("nodes/", node),
               message);
    return;
  }
  message << "The address may work only from outside, as with a container's published port. Run "
             "weir cluster listeners where the clients run. If that fails too, correct "
             "--advertise_kafka";
  AddFinding(findings, Finding::SEVERITY_WARNING, "address_unverified", Concat("nodes/", node),
             message);
}

}  // namespace

void FindSharedAddresses(const HealthFacts& facts, Findings& findings) {
  std::map<std::pair<std::string, int32_t>, const metadata::Node*> owners;
  for (const auto& [id, node] : facts.image.nodes) {
    // The address of a node that is offline may have been given to another one.
    if (!node.is_active() || !facts.disks.contains(id)) continue;
    for (const metadata::Listener& listener : node.listeners) {
      const metadata::Node* owner =
          owners.try_emplace({listener.host, listener.port}, &node).first->second;
      if (owner != &node) AddShared(listener, node, *owner, findings);
    }
  }
}

void FindUnreachedListeners(const HealthFacts& facts, Findings& findings) {
  for (const node::v1::HealthReport& report : facts.reports) {
    const metadata::Node* node = facts.image.nodes.Find(NodeId(report.node_id()));
    if (node == nullptr || !node->is_active()) continue;
    for (const auto& unreached : report.unreached_listeners()) {
      // The report may be from before a restart that has corrected the address.
      const metadata::Listener* listener = node->ListenerNamed(unreached.name());
      const bool is_current = listener != nullptr && unreached.address().contains(listener->host) &&
                              unreached.address().ends_with(Concat(":", listener->port));
      if (is_current) AddUnreached(node->id, unreached, findings);
    }
  }
}

}  // namespace weir::service
