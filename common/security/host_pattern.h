// SPDX-License-Identifier: Apache-2.0
// The host of an ACL, or of a client, in a form in which all spellings of an address are equal.
// An IPv4-mapped IPv6 address is its IPv4 address. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::security {

// Ordered so that patterns of one kind and prefix length are neighbours.
struct HostPattern {
  enum class Kind : uint8_t { kAny, kName, kIpv4, kIpv6 };

  // Nothing for text with a slash that is no CIDR block. Other text that is no address is a name,
  // and matches only itself. Borrows `text`.
  static std::optional<HostPattern> Parse(std::string_view text);

  // The network of that prefix length in which this address lies.
  HostPattern Network(uint8_t bits) const;

  Kind kind = Kind::kAny;
  uint8_t prefix_bits = 0;
  // Left-aligned, and zero behind the prefix.
  __uint128_t address = 0;
  std::string_view name = {};

  auto operator<=>(const HostPattern&) const = default;
};

}  // namespace weir::security
