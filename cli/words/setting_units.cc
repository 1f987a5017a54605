// SPDX-License-Identifier: Apache-2.0
#include "cli/words/setting_units.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <optional>

#include "cli/words/quantity.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

constexpr auto kMillisecondsPerWord =
    std::to_array<std::pair<std::string_view, double>>({{"ms", 1},
                                                        {"millisecond", 1},
                                                        {"s", 1e3},
                                                        {"sec", 1e3},
                                                        {"second", 1e3},
                                                        {"m", 6e4},
                                                        {"min", 6e4},
                                                        {"minute", 6e4},
                                                        {"h", 3.6e6},
                                                        {"hour", 3.6e6},
                                                        {"d", 8.64e7},
                                                        {"day", 8.64e7},
                                                        {"w", 6.048e8},
                                                        {"week", 6.048e8}});
// A double is exact below this.
constexpr double kExactAmountMax = 0x1p53;

// 0 unless the setting is a duration.
int64_t MillisecondsPerUnitOf(std::string_view key) {
  if (key.ends_with(".hours")) return 3'600'000;
  if (key.ends_with(".minutes")) return 60'000;
  return key.ends_with(".ms") ? 1 : 0;
}

// Unlike the durations of options, it may be years long.
std::optional<int64_t> ParseLongDuration(std::string_view text, int64_t ms_per_unit) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view word(end, text.data() + text.size());
  if (word.size() > 3 && word.ends_with('s')) word.remove_suffix(1);
  const auto* unit =
      std::ranges::find(kMillisecondsPerWord, word, [](const auto& each) { return each.first; });
  if (error != std::errc() || unit == kMillisecondsPerWord.end()) return std::nullopt;
  const double amount = number * unit->second / static_cast<double>(ms_per_unit);
  const bool fits = amount >= 0 && amount < kExactAmountMax;
  if (!fits || std::abs(amount - std::round(amount)) > 1e-4) return std::nullopt;
  return std::llround(amount);
}

}  // namespace

bool CountsBytes(std::string_view key) {
  return key.contains(".bytes") || key.ends_with(".throttled.rate");
}

Result<std::string> WithoutUnit(const std::string& key, std::string text) {
  const bool has_unit = !text.empty() && std::isalpha(static_cast<unsigned char>(text.back())) != 0;
  const int64_t ms_per_unit = MillisecondsPerUnitOf(key);
  if (!has_unit || (ms_per_unit == 0 && !CountsBytes(key))) return text;
  std::erase(text, ' ');
  const bool is_unlimited = text == "unlimited" || text == "forever" || text == "infinite";
  if (is_unlimited && (key.starts_with("retention.") || key.starts_with("log.retention.")))
    return "-1";
  if (ms_per_unit == 0) {
    const auto bytes = ParseBytes(text);
    if (!bytes) return std::unexpected(bytes.error().While(key));
    return std::to_string(*bytes);
  }
  if (const auto amount = ParseLongDuration(text, ms_per_unit)) return std::to_string(*amount);
  return Fail(Error::Kind::kInvalid,
              key + " cannot be " + flags::Printable(text) + ": write a whole number of " +
                  key.substr(key.rfind('.') + 1) + ", or a duration such as 30s, 5m, 12h or 7d");
}

Result<std::pair<std::string, std::string>> ParseConfig(std::string_view text) {
  const auto setting = ParseSetting(text);
  if (!setting) return setting;
  const auto value = WithoutUnit(setting->first, setting->second);
  if (!value) return std::unexpected(value.error());
  return std::pair(setting->first, *value);
}

}  // namespace weir::cli
