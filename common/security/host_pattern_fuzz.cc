// SPDX-License-Identifier: Apache-2.0
// Any bytes as the host of an ACL.
#include <glog/logging.h>

#include <string_view>

#include "common/security/host_pattern.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using security::HostPattern;

void Feed(std::string_view text) {
  const auto host = HostPattern::Parse(text);
  if (!host) return;
  CHECK_LE(host->prefix_bits, host->kind == HostPattern::Kind::kIpv4 ? 32 : 128);
  // The index finds a pattern only if it has no bits behind its prefix.
  CHECK(host->Network(host->prefix_bits) == *host);
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"*", "10.0.0.1", "192.168.1.130/25", "[fe80::1%eth0]", "2001:db8::/32",
                    "::ffff:10.0.0.0/104", "example.org"},
          .feed = Feed};
}

}  // namespace weir::fuzz
