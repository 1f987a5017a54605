// SPDX-License-Identifier: Apache-2.0
#include "cli/words/setting_units.h"

#include <cctype>
#include <cmath>
#include <optional>

#include "cli/words/quantity.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

// 0 unless the setting is a duration.
int64_t MillisecondsPerUnitOf(std::string_view key) {
  if (key.ends_with(".hours")) return 3'600'000;
  if (key.ends_with(".minutes")) return 60'000;
  return key.ends_with(".ms") ? 1 : 0;
}

// Nothing unless the duration is a whole number of those units.
std::optional<int64_t> ParseInUnits(std::string_view text, int64_t ms_per_unit) {
  const auto span = ParseSpan(text);
  if (!span) return std::nullopt;
  const int64_t ms = std::llround(span->count());
  const bool is_whole = std::abs(span->count() - static_cast<double>(ms)) <= 1e-4;
  return is_whole && ms % ms_per_unit == 0 ? std::optional(ms / ms_per_unit) : std::nullopt;
}

}  // namespace

bool CountsBytes(std::string_view key) {
  return key.contains(".bytes") || key.ends_with(".throttled.rate");
}

Result<std::string> WithoutUnit(const std::string& key, std::string text) {
  const int64_t ms_per_unit = MillisecondsPerUnitOf(key);
  if (ms_per_unit == 0 && !CountsBytes(key)) return text;
  text = flags::Unquoted(text);
  if (text.empty() || std::isalpha(static_cast<unsigned char>(text.back())) == 0) return text;
  const bool is_unlimited = text == "unlimited" || text == "forever" || text == "infinite";
  if (is_unlimited && (key.starts_with("retention.") || key.starts_with("log.retention.")))
    return "-1";
  if (ms_per_unit == 0) {
    const auto bytes = ParseBytes(text);
    if (!bytes) return std::unexpected(bytes.error().While(key));
    return std::to_string(*bytes);
  }
  if (const auto amount = ParseInUnits(text, ms_per_unit)) return std::to_string(*amount);
  return Fail(Error::Kind::kInvalid,
              key + " cannot be " + flags::Printable(text) + ": write a whole number of " +
                  key.substr(key.rfind('.') + 1) + ", or a duration such as 30s, 5m, 12h or 7d");
}

Result<std::pair<std::string, std::string>> ParseConfig(std::string_view text) {
  const auto setting = ParseSetting(text);
  if (!setting) return setting;
  const std::string key = flags::Unquoted(setting->first);
  const auto value = WithoutUnit(key, setting->second);
  if (!value) return std::unexpected(value.error());
  return std::pair(key, *value);
}

}  // namespace weir::cli
