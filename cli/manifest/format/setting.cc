// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/setting.h"

#include <algorithm>
#include <array>
#include <limits>
#include <span>
#include <vector>

#include "cli/words/setting_units.h"
#include "common/base/strings.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/group_config.h"
#include "common/metadata/topic_config.h"

namespace weir::cli::manifest {
namespace {

using Definition = metadata::ConfigDefinition;

struct Unit {
  std::string_view word;
  int64_t size;
};
constexpr std::array<Unit, 5> kTimeUnits = {
    {{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}, {"ms", 1}}};
constexpr std::array<Unit, 7> kByteUnits = {{{"TiB", int64_t{1} << 40},
                                             {"TB", 1'000'000'000'000},
                                             {"GiB", 1 << 30},
                                             {"GB", 1'000'000'000},
                                             {"MiB", 1 << 20},
                                             {"MB", 1'000'000},
                                             {"KiB", 1 << 10}}};
// Amounts with a unit pass through a double, which is exact below this.
constexpr int64_t kExactMax = int64_t{1} << 53;

Value WithUnit(int64_t number, std::span<const Unit> units) {
  Value value{.shown = number, .text = std::to_string(number)};
  if (number <= 0 || number >= kExactMax) return value;
  for (const Unit& unit : units) {
    if (unit.size == 1 || number % unit.size != 0) continue;
    value.shown = std::to_string(number / unit.size) + std::string(unit.word);
    break;
  }
  return value;
}

Result<Definition> GroupDefinitionOf(Kind kind, const std::string& key) {
  if (const auto known = metadata::ValidateGroupConfigKey(key); !known) {
    return Invalid(known.error().message);
  }
  if (const Kind owner = KindOfGroupSetting(key); owner != kind) {
    return Invalid(key + " belongs in an object with kind: " + WordFor(owner));
  }
  const auto& own = *std::ranges::find(metadata::GroupConfigDefinitions(), key,
                                       &metadata::GroupConfigDefinition::key);
  Definition definition = *metadata::FindClusterConfig(own.default_key);
  // Only the cluster knows its bounds.
  if (!own.min_key.empty()) definition.min = 0;
  if (!own.max_key.empty()) definition.max = std::numeric_limits<int64_t>::max();
  return definition;
}

metadata::ConfigScope ScopeOf(Kind kind) {
  return kind == Kind::kTopic ? metadata::ConfigScope::kTopic : metadata::ConfigScope::kCluster;
}

Result<Definition> DefinitionOf(Kind kind, const std::string& key) {
  if (kind == Kind::kQueue || kind == Kind::kGroup) return GroupDefinitionOf(kind, key);
  const auto known = metadata::ValidateTopicConfigKey(key, ScopeOf(kind));
  if (!known) return Invalid(known.error().message);
  return *metadata::FindConfig(key);
}

Value NormalValue(const Definition& definition, const std::string& key, const std::string& text) {
  if (definition.kind == Definition::Kind::kNumber) {
    const int64_t number = metadata::ParseNumber(text).value_or(0);
    if (key.ends_with(".ms")) return MillisecondsValue(number);
    return CountsBytes(key) ? BytesValue(number) : WithUnit(number, {});
  }
  if (definition.is_list()) {
    const std::vector<std::string_view> written = metadata::ParseList(text);
    std::vector<std::string> items(written.begin(), written.end());
    std::ranges::sort(items);
    return {.shown = Joined(items), .text = Joined(items)};
  }
  Json shown = text;
  if (definition.kind == Definition::Kind::kBool) shown = metadata::ParseBool(text) == true;
  if (definition.kind == Definition::Kind::kRatio) shown = metadata::ParseRatio(text).value_or(0);
  return {.shown = shown, .text = TextOf(shown)};
}

}  // namespace

Result<Setting> NormalSetting(Kind kind, const std::string& key, std::string_view text) {
  const std::string alias_of(kind == Kind::kCluster ? metadata::TopicConfigOfBrokers(key) : "");
  const std::string& own_key = alias_of.empty() ? key : alias_of;
  const auto definition = DefinitionOf(kind, own_key);
  if (!definition) return std::unexpected(definition.error());
  const auto bare = WithoutUnit(key, std::string(Trimmed(text)));
  if (!bare) return std::unexpected(bare.error());
  const std::string value = alias_of.empty() ? *bare : metadata::ValueOfBrokers(key, *bare);
  const auto valid = kind == Kind::kQueue || kind == Kind::kGroup
                         ? metadata::ValidateValue(*definition, key, value)
                         : metadata::ValidateTopicConfig(own_key, value, ScopeOf(kind));
  if (!valid) return Invalid(valid.error().message);
  return Setting{own_key, NormalValue(*definition, own_key, value)};
}

Kind KindOfGroupSetting(std::string_view key) {
  return key.starts_with("consumer.") || key.starts_with("streams.") ? Kind::kGroup : Kind::kQueue;
}

std::string ConfigsNameOf(const Id& id) {
  if (id.kind == Kind::kCluster) return "configs/cluster";
  return (id.kind == Kind::kTopic ? "configs/topics/" : "configs/groups/") + id.name;
}

bool IsThrottle(std::string_view key) { return key.contains(".replication.throttled."); }

Value MillisecondsValue(int64_t ms) { return WithUnit(ms, kTimeUnits); }

Value BytesValue(int64_t bytes) { return WithUnit(bytes, kByteUnits); }

}  // namespace weir::cli::manifest
