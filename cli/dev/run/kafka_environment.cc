// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/run/kafka_environment.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/metadata/cluster_config_table.h"

namespace weir::cli {
namespace {

using Variables = std::map<std::string, std::string>;
// By listener name, which Kafka reads in upper case.
using NamedValues = std::vector<std::pair<std::string, std::string>>;

constexpr std::string_view kKafkaPrefix = "KAFKA_";

std::vector<std::string> TakeList(Variables& variables, const std::string& name) {
  std::vector<std::string> items;
  const auto variable = variables.extract(name);
  if (!variable) return items;
  for (const std::string_view item : metadata::ParseList(variable.mapped())) {
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

NamedValues TakeNamed(Variables& variables, const std::string& name, const std::string& separator) {
  NamedValues all;
  for (const std::string& item : TakeList(variables, name)) {
    const size_t at = item.find(separator);
    all.emplace_back(UpperCase(item.substr(0, at)),
                     at == std::string::npos ? "" : item.substr(at + separator.size()));
  }
  return all;
}

const std::string* ValueNamed(const NamedValues& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &NamedValues::value_type::first);
  return found != all.end() ? &found->second : nullptr;
}

std::string ListenerFlag(const NamedValues& listeners) {
  std::vector<std::string> items;
  for (const auto& [name, address] : listeners) items.push_back(name + "://" + address);
  return Joined(items);
}

Result<void> CheckListeners(const NamedValues& listeners, const NamedValues& protocols) {
  for (const auto& [name, address] : listeners) {
    if (!address.contains(':')) {
      return Fail(Error::Kind::kInvalid,
                  "the listener " + flags::Printable(name) +
                      " is not NAME://HOST:PORT, as in PLAINTEXT://localhost:9092");
    }
    const std::string* mapped = ValueNamed(protocols, name);
    const bool is_secure = mapped != nullptr ? *mapped != "PLAINTEXT" && *mapped != "plaintext"
                                             : name == "SSL" || name.starts_with("SASL_");
    if (!is_secure) continue;
    return Fail(Error::Kind::kInvalid,
                "the listener " + name +
                    " needs TLS or SASL, which weir dev run does not offer; make it PLAINTEXT, or "
                    "use weir dev start --secure or compose.secure.yaml");
  }
  return {};
}

Result<void> TakeListeners(Variables& variables, KafkaEnvironment& read) {
  NamedValues listeners = TakeNamed(variables, "KAFKA_LISTENERS", "://");
  NamedValues advertised = TakeNamed(variables, "KAFKA_ADVERTISED_LISTENERS", "://");
  const NamedValues protocols = TakeNamed(variables, "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", ":");
  const NamedValues of_quorum = TakeNamed(variables, "KAFKA_CONTROLLER_LISTENER_NAMES", ":");
  for (NamedValues* each : {&listeners, &advertised}) {
    std::erase_if(*each,
                  [&](const auto& one) { return ValueNamed(of_quorum, one.first) != nullptr; });
    RETURN_IF_ERROR(CheckListeners(*each, protocols));
  }
  if (listeners.empty()) {
    if (advertised.empty()) advertised = {{"PLAINTEXT", "localhost:9092"}};
    for (const auto& [name, address] : advertised)
      listeners.emplace_back(name, address.substr(address.rfind(':')));
  }
  // Without a host, the node advertises its host name, as Kafka does.
  std::erase_if(advertised, [](const auto& each) { return each.second.starts_with(':'); });
  read.listeners = ListenerFlag(listeners);
  read.advertised = ListenerFlag(advertised);
  return {};
}

std::string SettingNameOf(const std::string& variable) {
  std::string name = LowerCase(variable.substr(kKafkaPrefix.size()));
  std::ranges::replace(name, '_', '.');
  return name;
}

}  // namespace

Result<KafkaEnvironment> ReadKafkaEnvironment(Variables variables) {
  KafkaEnvironment read;
  RETURN_IF_ERROR(TakeListeners(variables, read));
  auto directories = TakeList(variables, "KAFKA_LOG_DIRS");
  if (directories.empty()) directories = TakeList(variables, "KAFKA_LOG_DIR");
  if (!directories.empty()) read.log_directory = directories.front();
  // By name, _MS comes after _MINUTES and _HOURS, and so overrides them as it does in Kafka.
  Variables origins;
  for (const auto& [variable, written] : variables) {
    if (variable == "CLUSTER_ID") read.ignored.push_back(variable);
    if (!variable.starts_with(kKafkaPrefix)) continue;
    const std::string text(Trimmed(written));
    const std::string name = SettingNameOf(variable);
    const std::string alias_of(metadata::TopicConfigOfBrokers(name));
    const std::string& key = alias_of.empty() ? name : alias_of;
    const metadata::ConfigDefinition* definition = metadata::FindConfig(key);
    // Kafka ignores a topic's name for a setting, such as retention.ms, so it must delete nothing.
    const bool is_of_broker = !alias_of.empty() || metadata::NameAmongBrokers(name) == name;
    if (definition == nullptr || definition->is_ignored || definition->is_fixed || !is_of_broker ||
        text.empty()) {
      read.ignored.push_back(variable);
      continue;
    }
    const std::string value = alias_of.empty() ? text : metadata::ValueOfBrokers(name, text);
    const auto valid = metadata::ValidateValue(*definition, key, value);
    if (!valid) return Fail(Error::Kind::kInvalid, variable + ": " + valid.error().message);
    read.settings[key] = value;
    if (origins.contains(key)) read.ignored.push_back(origins[key]);
    origins[key] = variable;
  }
  return read;
}

}  // namespace weir::cli
