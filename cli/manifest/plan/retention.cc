// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/plan/retention.h"

#include <limits>

#include "cli/manifest/format/setting.h"
#include "common/metadata/config_definition.h"

namespace weir::cli::manifest {
namespace {

bool HasPolicy(const SettingTexts& settings, std::string_view policy) {
  return settings.at("cleanup.policy").contains(policy);
}

bool IsTrue(const SettingTexts& settings, const std::string& key) {
  return metadata::ParseBool(settings.at(key)) == true;
}

int64_t LimitOf(const SettingTexts& settings, const std::string& key) {
  const int64_t limit = metadata::ParseNumber(settings.at(key)).value_or(-1);
  return limit >= 0 && HasPolicy(settings, "delete") ? limit : std::numeric_limits<int64_t>::max();
}

int64_t CompactionLagOf(const SettingTexts& settings) {
  if (!HasPolicy(settings, "compact")) return std::numeric_limits<int64_t>::max();
  return metadata::ParseNumber(settings.at("min.compaction.lag.ms")).value_or(0);
}

bool GivesUpBucket(const SettingTexts& settings) {
  return !IsTrue(settings, "remote.storage.enable") &&
         IsTrue(settings, "remote.log.delete.on.disable");
}

}  // namespace

std::set<std::string> RecordsLost(const SettingTexts& before, const SettingTexts& after,
                                  bool is_tiered) {
  std::set<std::string> lost;
  if (const int64_t ms = LimitOf(after, "retention.ms"); ms < LimitOf(before, "retention.ms")) {
    const Json age = MillisecondsValue(ms).shown;
    lost.insert("older than " + TextOf(age) + (age.is_number() ? "ms" : ""));
  }
  const int64_t bytes = LimitOf(after, "retention.bytes");
  if (bytes < LimitOf(before, "retention.bytes")) {
    const Json size = BytesValue(bytes).shown;
    lost.insert("beyond " + TextOf(size) + (size.is_number() ? " bytes" : "") + " in a partition");
  }
  if (CompactionLagOf(after) < CompactionLagOf(before)) {
    lost.insert("whose key has a later record");
  }
  const bool has_bucket = is_tiered || IsTrue(before, "remote.storage.enable");
  if (has_bucket && GivesUpBucket(after) && !GivesUpBucket(before)) {
    lost.insert("that are only in the bucket");
  }
  return lost;
}

}  // namespace weir::cli::manifest
