// SPDX-License-Identifier: Apache-2.0
#include "cli/words/quantity.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <span>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/addresses.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

using UnitFactor = std::pair<std::string_view, double>;

constexpr auto kMillisecondsPerUnit = std::to_array<UnitFactor>({{"ms", 1},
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
constexpr auto kBytesPerPrefix = std::to_array<UnitFactor>({{"", 1},
                                                            {"k", 1e3},
                                                            {"m", 1e6},
                                                            {"g", 1e9},
                                                            {"t", 1e12},
                                                            {"ki", 0x1p10},
                                                            {"mi", 0x1p20},
                                                            {"gi", 0x1p30},
                                                            {"ti", 0x1p40}});

std::optional<double> FactorOf(std::span<const UnitFactor> units, std::string_view word) {
  const auto unit = std::ranges::find(units, word, &UnitFactor::first);
  return unit == units.end() ? std::nullopt : std::optional(unit->second);
}

// Removes the spaces after it too. Nothing for a sign, "inf" or "nan".
std::optional<double> TakeAmount(std::string_view& text) {
  double amount = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), amount);
  if (error != std::errc() || text.starts_with('-') || !std::isfinite(amount)) return std::nullopt;
  text = {end, text.end()};
  text = TrimmedLeft(text, " ");
  return amount;
}

std::optional<double> TakeTimeUnit(std::string_view& text) {
  std::string_view word = text.substr(0, text.find_first_of(" 0123456789"));
  text.remove_prefix(word.size());
  text = TrimmedLeft(text, " ");
  if (word.size() > 3 && word.ends_with('s')) word.remove_suffix(1);
  return FactorOf(kMillisecondsPerUnit, word);
}

// "MB/s", "mb" and "M" are all "m".
std::string PrefixOfByteUnit(std::string_view unit) {
  if (unit.ends_with("/s")) unit.remove_suffix(2);
  if (unit.ends_with('B') || unit.ends_with('b')) unit.remove_suffix(1);
  return LowerCase(unit);
}

// The duration of an option, where a bare number is seconds.
std::optional<Span> ParseOptionSpan(std::string_view written) {
  const std::string text = flags::Unquoted(written);
  const bool is_bare = text.find_first_not_of("0123456789.") == std::string::npos;
  return ParseSpan(is_bare ? text + "s" : text);
}

}  // namespace

Result<int64_t> ParseBytes(std::string_view written) {
  const std::string text = flags::Unquoted(written);
  const auto invalid = [&](const char* why) {
    return Fail(Error::Kind::kInvalid, flags::Printable(text) + why);
  };
  std::string_view unit = text;
  const auto amount = TakeAmount(unit);
  const auto factor = FactorOf(kBytesPerPrefix, PrefixOfByteUnit(unit));
  if (!amount || !factor || *amount > 1e15 || *amount * *factor > 9e18) {
    return invalid(" is no amount of bytes: write 500KB, 3MB or 64KiB");
  }
  if (unit.contains('b') && std::isupper(static_cast<unsigned char>(unit.front())) != 0) {
    return invalid(" could be bits or bytes: write bytes with a capital B, as in 100MB");
  }
  const int64_t bytes = std::llround(*amount * *factor);
  // Zero often means no limit, and 1.000 is a thousand in many countries.
  const bool is_fraction = *amount != std::floor(*amount) || text.ends_with(".000");
  if (is_fraction && (bytes == 0 || *factor == 1)) {
    return invalid(" is no whole number of bytes: write 1000 or 1.5KB");
  }
  return bytes;
}

std::string FormatBytes(int64_t bytes) {
  constexpr std::array<const char*, 5> kUnits = {"B", "kB", "MB", "GB", "TB"};
  auto amount = static_cast<double>(bytes);
  size_t unit = 0;
  while (amount >= 1000 && unit + 1 < kUnits.size()) {
    amount /= 1000;
    ++unit;
  }
  char text[40];
  std::snprintf(text, sizeof text, unit == 0 ? "%.0f %s" : "%.1f %s", amount, kUnits[unit]);
  return text;
}

std::optional<Span> ParseSpan(std::string_view text) {
  // A double is exact below this.
  constexpr Span kSpanMax(0x1p53);
  Span sum(0);
  double previous_unit = kSpanMax.count();
  do {
    const auto amount = TakeAmount(text);
    const auto unit = TakeTimeUnit(text);
    if (!amount || !unit || *unit >= previous_unit) return std::nullopt;
    sum += Span(*amount * *unit);
    previous_unit = *unit;
  } while (!text.empty());
  return sum < kSpanMax ? std::optional(sum) : std::nullopt;
}

Result<Duration> ParseDuration(std::string_view text) {
  const auto span = ParseOptionSpan(text);
  if (span && *span >= Span(1) && *span <= std::chrono::days(30)) {
    return std::chrono::round<Duration>(*span);
  }
  return Fail(Error::Kind::kInvalid,
              flags::Printable(text) + " is no duration from 1ms to 30d: write 500ms, 30s or 5m");
}

Result<Duration> ParseWait(std::string_view text) {
  if (ParseOptionSpan(text) == Span(0)) return Duration::zero();
  return ParseDuration(text);
}

std::string FormatDuration(Duration duration) {
  constexpr std::array<const char*, 3> kUnits = {"us", "ms", "s"};
  double amount = static_cast<double>(duration.count()) / 1000;
  size_t unit = 0;
  for (; amount >= 999.5 && unit + 1 < kUnits.size(); ++unit) amount /= 1000;
  char text[40];
  std::snprintf(text, sizeof text, amount < 100 ? "%.3g %s" : "%.0f %s", amount, kUnits[unit]);
  return text;
}

Result<std::vector<std::string>> ParseEndpoints(std::string_view text) {
  std::vector<std::string> endpoints;
  for (const std::string& one : flags::ItemsOf(text)) {
    if (one.empty()) continue;
    if (!flags::IsReachable(one)) {
      const std::string hint = flags::AddressHint(one);
      return Fail(Error::Kind::kInvalid,
                  flags::Printable(one) + " is no endpoint" +
                      (hint.empty() ? ": write host:port, as 127.0.0.1:9292" : hint));
    }
    endpoints.emplace_back(one);
  }
  if (endpoints.empty()) {
    return Fail(Error::Kind::kInvalid, "no endpoint is given: write host:port,host:port");
  }
  return endpoints;
}

Result<std::pair<std::string, std::string>> ParseSetting(std::string_view text) {
  size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return Fail(Error::Kind::kInvalid,
                "'" + std::string(text) + "' is no setting: write key=value");
  }
  return std::pair(std::string(text.substr(0, equals)), std::string(text.substr(equals + 1)));
}

}  // namespace weir::cli
