// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/run/startup_settings.h"

#include <fstream>
#include <iostream>
#include <ranges>

#include "cli/cluster/topic_defaults.h"
#include "cli/command/consent.h"
#include "common/input/bounded_read.h"
#include "common/metadata/cluster_config_table.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
using SettingValues = std::map<std::string, std::string>;

bool DeletesMoreThan(const admin::Config& stored, const std::string& value) {
  const auto gains = [&](const char* word) {
    return value.contains(word) && !stored.value().contains(word);
  };
  if (stored.key() == "cleanup.policy") return gains("delete") || gains("compact");
  // A negative limit means none.
  const auto limit = [](const std::string& text) {
    return static_cast<uint64_t>(metadata::ParseNumber(text).value_or(-1));
  };
  const bool is_limit =
      stored.key().contains("retention.") || stored.key() == "min.compaction.lag.ms";
  return is_limit && limit(value) < limit(stored.value());
}

// Without the file, only the value that the bootstrap has stored may be replaced.
Json ReadOwnValues(const std::string& path) {
  const std::string text = input::ReadFile(path, input::kState).value_or("");
  const Json read = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  return read.is_object() ? read : Json::object({{"min.insync.replicas", "2"}});
}

}  // namespace

SettingValues WithoutAliases(SettingValues settings) {
  for (const metadata::BrokerName& each : metadata::BrokerNames() | std::views::reverse) {
    const auto alias = settings.extract(std::string(each.name));
    if (alias) settings.emplace(each.key, metadata::ValueOfBrokers(each.name, alias.mapped()));
  }
  return settings;
}

host::Task<int> ApplyStartupSettings(Cluster& cluster, std::string folder, SettingValues settings,
                                     SettingValues defaults, SettingsPhase phase) {
  admin::GetConfigsRequest get;
  get.set_name("configs/cluster");
  auto current = co_await Ask<admin::GetConfigsResponse>(cluster, "Configs/GetConfigs", get);
  if (!current) co_return Complain(current.error());
  const std::string path = folder + "/startup-settings.json";
  Json own = ReadOwnValues(path);
  for (const auto& [key, value] : settings) AddTopicDefault(key, *current);
  for (const auto& each : current->configs()) {
    if (!each.is_default()) defaults.erase(each.key());
    const auto wanted = settings.find(each.key());
    if (wanted == settings.end() || wanted->second == each.value() ||
        phase == SettingsPhase::kNewCluster)
      continue;
    if (DeletesMoreThan(each, wanted->second) != (phase == SettingsPhase::kDeleting)) {
      settings.erase(wanted);
      continue;
    }
    std::cerr << "weir: " << each.key();
    if (each.is_default() || own[each.key()] == each.value()) {
      std::cerr << " changes from " << each.value() << " to " << wanted->second << '\n';
      continue;
    }
    std::cerr << " stays " << each.value()
              << ", which was set at run time or by a manifest; change it with weir config set\n";
    settings.erase(wanted);
  }
  settings.merge(defaults);
  if (settings.empty()) co_return kOk;
  admin::UpdateConfigsRequest request;
  request.set_name(get.name());
  for (const auto& [key, value] : settings) {
    auto& setting = *request.add_set();
    setting.set_key(key);
    setting.set_value(value);
    own[key] = value;
  }
  // Whoever starts a broker with a variable has consented to it, as with Kafka.
  const auto [declined, updated] = co_await AskWithConsent<admin::UpdateConfigsResponse>(
      cluster, {.yes = true}, "Configs/UpdateConfigs", request, {});
  if (!updated) co_return Complain(updated.error());
  co_return (std::ofstream(path) << Dumped(own)).flush() ? kOk : Complain("cannot write " + path);
}

}  // namespace weir::cli
