// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka_listener.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <string_view>

#include "common/base/strings.h"

namespace weir::storage {
namespace {

constexpr char kUsualName[] = "kafka";
constexpr char kEverywhere[] = "0.0.0.0";
// Those of Weir's own clients, and of other nodes.
constexpr std::array<std::string_view, 2> kOwnNames = {"client", "internal"};
// Beside those a node can register so many.
constexpr size_t kListenersMax = 14;
constexpr size_t kWordBytesMax = 255;

std::unexpected<Error> Invalid(const std::string& flag, const std::string& why) {
  return Fail(Error::Kind::kInvalid, flag + ": " + why);
}

std::string Quoted(std::string_view text) { return "'" + std::string(text) + "'"; }

bool IsWord(std::string_view text, std::string_view more) {
  return !text.empty() && text.size() <= kWordBytesMax &&
         std::ranges::all_of(text, [more](unsigned char c) {
           return c < 0x80 && (std::isalnum(c) != 0 || more.contains(static_cast<char>(c)));
         });
}

// "[v6]" or a host without colons.
bool IsHost(std::string_view text) {
  const bool is_v6 = text.starts_with('[') && text.ends_with(']') && text.size() > 2;
  return is_v6 ? IsWord(text.substr(1, text.size() - 2), ":.%") : IsWord(text, "-._");
}

bool IsPort(std::string_view text) {
  int port = -1;
  const char* end = text.data() + text.size();
  auto parsed = std::from_chars(text.data(), end, port);
  return parsed.ec == std::errc() && parsed.ptr == end && port >= 0 && port <= 65535;
}

std::string_view HostOf(std::string_view endpoint) {
  return endpoint.substr(0, endpoint.rfind(':'));
}

std::string_view PortOf(std::string_view endpoint) {
  return endpoint.substr(endpoint.rfind(':') + 1);
}

// "NAME=rest", "NAME://rest" or "rest".
KafkaListener Split(std::string_view text) {
  for (const std::string_view between : {"://", "="}) {
    const size_t at = text.find(between);
    if (at == std::string_view::npos) continue;
    return {std::string(text.substr(0, at)), std::string(text.substr(at + between.size()))};
  }
  return {kUsualName, std::string(text)};
}

Result<void> JudgeName(const std::string& flag, const std::string& name) {
  if (std::ranges::count(kOwnNames, name) > 0) {
    return Invalid(flag, "no listener of Kafka's clients can be called " + Quoted(name) +
                             ", as Weir's own is; choose another name");
  }
  if (IsWord(name, "-._")) return {};
  return Invalid(
      flag, Quoted(name) + " is no name for a listener: it has letters, digits, '-', '_' and '.'");
}

Result<KafkaListener> ParseOne(const std::string& flag, std::string_view text) {
  KafkaListener listener = Split(text);
  if (auto good = JudgeName(flag, listener.name); !good) return std::unexpected(good.error());
  host::Endpoint& endpoint = listener.endpoint;
  const size_t colon = endpoint.rfind(':');
  if (colon == 0) endpoint.insert(0, kEverywhere);
  if (colon != std::string::npos && IsHost(HostOf(endpoint)) && IsPort(PortOf(endpoint))) {
    return listener;
  }
  return Invalid(flag, Quoted(text) + " is not host:port, as in 10.0.0.1:9092, nor NAME=host:port");
}

const KafkaListener* Named(const std::vector<KafkaListener>& listeners, const std::string& name) {
  auto found = std::ranges::find(listeners, name, &KafkaListener::name);
  return found == listeners.end() ? nullptr : &*found;
}

}  // namespace

Result<std::vector<KafkaListener>> ParseKafkaListeners(const std::string& flag,
                                                       const std::string& text) {
  std::vector<KafkaListener> listeners;
  for (std::string_view rest = text; !rest.empty();) {
    auto one = ParseOne(flag, TakeField(rest, ','));
    if (!one) return std::unexpected(one.error());
    if (Named(listeners, one->name) != nullptr) {
      return Invalid(flag, "two listeners are called " + Quoted(one->name) +
                               ": give each a name of its own, as in "
                               "inside=10.0.0.1:9092,outside=10.0.0.1:9094");
    }
    listeners.push_back(std::move(*one));
  }
  if (listeners.size() > kListenersMax) {
    return Invalid(flag, std::to_string(listeners.size()) + " listeners are too many: a node has " +
                             std::to_string(kListenersMax) + " at most");
  }
  return listeners;
}

bool IsEveryAddress(const host::Endpoint& endpoint) {
  const std::string_view host = HostOf(endpoint);
  return host == kEverywhere || host == "[::]";
}

Result<std::vector<KafkaListener>> CompleteAdvertised(const std::vector<KafkaListener>& listen,
                                                      std::vector<KafkaListener> advertised,
                                                      const std::string& machine) {
  const std::string flag = "--advertise_kafka";
  for (const KafkaListener& told : advertised) {
    if (Named(listen, told.name) == nullptr) {
      return Invalid(flag, "there is no listener " + Quoted(told.name) +
                               " in --kafka_listen: both name the same ones");
    }
    if (IsEveryAddress(told.endpoint)) {
      return Invalid(flag, "nobody can connect to " + told.endpoint +
                               ": write the name or the address by which clients find this node");
    }
  }
  for (const KafkaListener& bound : listen) {
    if (!IsEveryAddress(bound.endpoint) || Named(advertised, bound.name) != nullptr) continue;
    advertised.push_back({bound.name, machine + ":" + std::string(PortOf(bound.endpoint))});
  }
  return advertised;
}

host::Endpoint ToldToClients(const KafkaListener& bound,
                             const std::vector<KafkaListener>& advertised) {
  const KafkaListener* told = Named(advertised, bound.name);
  if (told == nullptr) return bound.endpoint;
  const std::string_view port = PortOf(told->endpoint);
  return std::string(HostOf(told->endpoint)) + ":" +
         std::string(port == "0" ? PortOf(bound.endpoint) : port);
}

}  // namespace weir::storage
