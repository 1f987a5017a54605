// SPDX-License-Identifier: Apache-2.0
// Who may call each gRPC method: one table for all ports, to which a node's features add their own.
// A client needs the ACLs that Kafka requires for the same act. A process needs the right role, and
// is not subject to ACLs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "common/security/identity.h"

namespace weir::access {

// Whether a process may send `message`. `id` is that of its certificate; empty: any id.
using MessageCheck = bool (*)(const Bytes& message, std::optional<int32_t> id,
                              const metadata::Image& image);
// INVALID_REQUEST if the request does not parse.
using ClientRule = Answer<Requirements> (*)(const Bytes& request,
                                            const security::Identity& identity);

struct MethodRule {
  // Needs no login.
  bool is_open = false;

  bool admits_nodes = false;
  bool admits_controllers = false;
  // For a process's request, or for the first message of its stream. Null: any.
  MessageCheck process_check = nullptr;
  bool checks_every_message = false;

  // For a client's request, or for each message of its stream. Null: no client may call it.
  ClientRule clients = nullptr;
  // A unary call that may wait long. Like a stream, it ends when the caller loses its permission.
  bool is_long_poll = false;

  bool Admits(security::ProcessRole role) const {
    return role == security::ProcessRole::kNode ? admits_nodes : admits_controllers;
  }
};

using RuleTable = std::span<const std::pair<std::string_view, MethodRule>>;

// By the full name, "/package.Service/Method".
const std::map<std::string_view, MethodRule>& MethodRules();

}  // namespace weir::access
