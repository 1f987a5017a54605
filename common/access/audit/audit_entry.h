// SPDX-License-Identifier: Apache-2.0
// One line of the audit log. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/access/audit/audit_log.h"
#include "common/base/time.h"

namespace weir::access {

// Events with equal entries are repeats of each other. Views are literals; text is bounded.
struct AuditEntry {
  std::string_view event;
  std::string_view outcome;
  std::string principal;
  std::vector<std::string> groups;
  std::string method;
  // Without the port, which differs for each connection.
  std::string address;
  std::string listener;
  std::string client_id;
  std::string action;
  std::string_view operation;
  std::string_view resource_type;
  std::string resource;
  std::string request;
  std::string reason;

  auto operator<=>(const AuditEntry&) const = default;
};

AuditEntry EntryOf(const AuthorizationEvent& event);
AuditEntry EntryOf(const LoginEvent& event);
AuditEntry EntryOf(const ChangeEvent& event);
// Stands in for events that were not written.
AuditEntry DroppedEntry(std::string reason);

// `count` events, the last of which was at `time`. Empty fields are left out.
std::string JsonLineOf(const AuditEntry& entry, std::string_view process, WallTime time,
                       int64_t count);
// For the service's log: one line without control characters.
std::string SentenceOf(const AuditEntry& entry);

}  // namespace weir::access
