// SPDX-License-Identifier: Apache-2.0
#include "common/security/host_pattern.h"

#include <arpa/inet.h>

#include <array>
#include <charconv>

#include "common/security/acl.h"

namespace weir::security {
namespace {

using Kind = HostPattern::Kind;

constexpr uint8_t kIpv4Bits = 32;
constexpr uint8_t kIpv6Bits = 128;
// ::ffff:0:0/96
constexpr uint8_t kMappedBits = 96;
constexpr __uint128_t kMappedPrefix = 0xffff;

std::optional<HostPattern> ParseAddress(std::string_view text) {
  const bool is_ipv6 = text.contains(':');
  if (is_ipv6 && text.starts_with('[') && text.ends_with(']')) {
    text = text.substr(1, text.size() - 2);
  }
  // A zone, as in fe80::1%eth0, is no part of the address.
  if (is_ipv6) text = text.substr(0, text.find('%'));
  std::array<char, INET6_ADDRSTRLEN> terminated{};
  if (text.size() >= terminated.size() || text.contains('\0')) return std::nullopt;
  text.copy(terminated.data(), text.size());
  std::array<uint8_t, 16> bytes{};
  if (inet_pton(is_ipv6 ? AF_INET6 : AF_INET, terminated.data(), bytes.data()) != 1) {
    return std::nullopt;
  }
  HostPattern host{is_ipv6 ? Kind::kIpv6 : Kind::kIpv4, is_ipv6 ? kIpv6Bits : kIpv4Bits};
  for (const uint8_t byte : bytes) host.address = host.address << 8 | byte;
  return host;
}

HostPattern Unmapped(const HostPattern& host) {
  const bool is_mapped = host.kind == Kind::kIpv6 && host.prefix_bits >= kMappedBits &&
                         host.address >> kIpv4Bits == kMappedPrefix;
  if (!is_mapped) return host;
  return {Kind::kIpv4, static_cast<uint8_t>(host.prefix_bits - kMappedBits),
          host.address << kMappedBits};
}

}  // namespace

std::optional<HostPattern> HostPattern::Parse(std::string_view text) {
  if (text == kWildcard) return HostPattern();
  const size_t slash = text.find('/');
  const std::optional<HostPattern> host = ParseAddress(text.substr(0, slash));
  if (slash == std::string_view::npos) {
    return host ? Unmapped(*host) : HostPattern{.kind = Kind::kName, .name = text};
  }
  const std::string_view length = text.substr(slash + 1);
  uint8_t bits = 0;
  const auto [end, error] = std::from_chars(length.begin(), length.end(), bits);
  if (!host || error != std::errc() || end != length.end() || bits > host->prefix_bits) {
    return std::nullopt;
  }
  return Unmapped(host->Network(bits));
}

HostPattern HostPattern::Network(uint8_t bits) const {
  const __uint128_t mask = bits == 0 ? 0 : ~__uint128_t{0} << (kIpv6Bits - bits);
  return {kind, bits, address & mask, name};
}

}  // namespace weir::security
