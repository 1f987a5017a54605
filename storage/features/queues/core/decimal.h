// SPDX-License-Identifier: Apache-2.0
// Numbers in receipts and headers. Pure.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace weir::queues {

// Nothing unless all of `text` is a decimal number of 0 or more that fits.
template <class Number>
std::optional<Number> ParseNonNegative(std::string_view text) {
  Number number = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || stop != text.data() + text.size() || number < 0) return std::nullopt;
  return number;
}

}  // namespace weir::queues
