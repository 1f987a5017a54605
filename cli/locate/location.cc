// SPDX-License-Identifier: Apache-2.0
#include "cli/locate/location.h"

#include <nlohmann/json.hpp>

namespace weir::locate {
namespace {

using Json = nlohmann::json;
using Pointer = Json::json_pointer;

constexpr int kInsidePort = 9092;

Json At(const Json& object, const std::string& path) {
  const Pointer pointer(path);
  return object.contains(pointer) ? object[pointer] : Json();
}

std::string TextOf(const Json& object, const std::string& member) {
  const auto found = object.find(member);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

std::string EndpointOf(const std::string& host, int port) {
  return (host.contains(':') ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::unexpected<Error> Lacking(std::string words) {
  return Fail(Error::Kind::kUnavailable, std::move(words));
}

Result<Json> Read(const ReadObject& read, const std::string& path) {
  const auto text = read(path);
  if (!text) return std::unexpected(text.error());
  Json object = Json::parse(*text, nullptr, false);
  if (!object.is_object()) return Fail(Error::Kind::kCorrupt, path + " is no JSON object");
  return object;
}

Result<Json> MachineOf(const Pod& pod, const ReadObject& read) {
  return Read(read, "/api/v1/nodes/" + pod.machine);
}

Result<std::string> Rack(const Question& question, const ReadObject& read) {
  const auto machine = MachineOf(question.pod, read);
  if (!machine) return std::unexpected(machine.error());
  std::string rack = TextOf(At(*machine, "/metadata/labels"), question.rack_label);
  if (!rack.empty()) return rack;
  return Lacking("this pod's machine does not say where it stands: kubectl label node " +
                 question.pod.machine + " " + question.rack_label + "=ZONE");
}

Result<std::string> MachineHost(const Pod& pod, const ReadObject& read) {
  const auto machine = MachineOf(pod, read);
  if (!machine) return std::unexpected(machine.error());
  for (const char* type : {"ExternalDNS", "ExternalIP", "InternalIP"}) {
    for (const Json& address : At(*machine, "/status/addresses")) {
      std::string host = TextOf(address, "address");
      if (TextOf(address, "type") == type && !host.empty()) return host;
    }
  }
  return Lacking("the machine " + pod.machine + " has no address: name one in OUTSIDE_HOST");
}

Result<std::string> BalancerHost(const std::string& name, const Json& service) {
  for (const char* member : {"hostname", "ip"}) {
    std::string host = TextOf(At(service, "/status/loadBalancer/ingress/0"), member);
    if (!host.empty()) return host;
  }
  return Lacking("no load balancer has given the Service " + name +
                 " an address; where there is none, use NodePort");
}

Result<std::string> OutsideEndpoint(const Question& question, const ReadObject& read) {
  const std::string& name = question.outside_service;
  const auto service =
      Read(read, "/api/v1/namespaces/" + question.pod.name_space + "/services/" + name);
  if (!service && service.error().kind == Error::Kind::kNotFound) {
    return Lacking("each storage node needs a Service of its own: add " + name + ", to the pod " +
                   question.pod.name);
  }
  if (!service) return std::unexpected(service.error());
  const bool is_balanced = At(*service, "/spec/type") == "LoadBalancer";
  const Json port = At(*service, is_balanced ? "/spec/ports/0/port" : "/spec/ports/0/nodePort");
  if (!port.is_number_integer()) {
    return Lacking("the Service " + name +
                   " has no port outside: make it NodePort or LoadBalancer");
  }
  Result<std::string> host = question.outside_host;
  if (host->empty()) {
    host = is_balanced ? BalancerHost(name, *service) : MachineHost(question.pod, read);
  }
  if (!host) return host;
  return EndpointOf(*host, port.get<int>());
}

}  // namespace

Result<std::string> Locate(const Question& question, const ReadObject& read) {
  std::string settings;
  if (!question.rack_label.empty()) {
    auto rack = Rack(question, read);
    if (!rack) return rack;
    settings += "rack=" + *rack + "\n";
  }
  if (!question.outside_service.empty()) {
    auto outside = OutsideEndpoint(question, read);
    if (!outside) return outside;
    const std::string inside = question.inside_listeners.empty()
                                   ? "kafka=" + EndpointOf(question.pod.ip, kInsidePort)
                                   : question.inside_listeners;
    settings += "advertise_kafka=" + inside + ",outside=" + *outside + "\n";
  }
  return settings;
}

}  // namespace weir::locate
