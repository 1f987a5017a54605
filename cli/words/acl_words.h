// SPDX-License-Identifier: Apache-2.0
// Principals, operations and resources as they are written on the command line. What WordOf
// returns is parsed as the same value.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/security/acl.h"

namespace weir::cli {

struct ResourcePattern {
  security::ResourceType type = security::ResourceType::kTopic;
  security::PatternType pattern = security::PatternType::kLiteral;
  std::string name;

  bool operator==(const ResourcePattern&) const = default;
};

// "alice" is "User:alice". "User:", "Group:" and "Role:" may be written in any case.
Result<std::string> ParsePrincipal(std::string_view text);

// "read,describe".
Result<std::vector<security::Operation>> ParseOperations(std::string_view text);

// "topic:orders", "topic:orders-*" (prefixed), "topic:*" (all), "cluster". A name that really ends
// with a star is written "group:a\*".
Result<ResourcePattern> ParseResource(std::string_view text);

// kInvalid if no request ever checks `operation` on that type, so that an ACL would do nothing.
Result<void> CheckApplies(security::Operation operation, security::ResourceType type);

std::string WordOf(security::Operation operation);
std::string WordOf(security::Permission permission);
std::string WordOf(security::ResourceType type);
std::string WordOf(const ResourcePattern& resource);

}  // namespace weir::cli
