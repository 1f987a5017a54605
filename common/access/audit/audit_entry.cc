// SPDX-License-Identifier: Apache-2.0
#include "common/access/audit/audit_entry.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <ranges>
#include <utility>

#include "common/base/excerpt.h"
#include "common/security/identity.h"
#include "common/text/rfc3339.h"

namespace weir::access {
namespace {

constexpr size_t kNameBytesMax = 256;
constexpr size_t kReasonBytesMax = 1024;
constexpr size_t kRequestBytesMax = 64 << 10;
constexpr size_t kGroupsMax = 16;

AuditEntry EntryFor(const host::Caller& caller) {
  AuditEntry entry{.principal = std::string(security::kAnonymous),
                   .address = std::string(host::HostOf(caller.address)),
                   .listener = caller.listener,
                   .client_id = Excerpt(caller.client_id, kNameBytesMax)};
  if (caller.identity == nullptr) return entry;
  entry.principal = Excerpt(caller.identity->principal, kReasonBytesMax);
  entry.method = NameOf(caller.identity->method);
  for (const std::string& group : caller.identity->groups | std::views::take(kGroupsMax)) {
    entry.groups.push_back(Excerpt(group, kNameBytesMax));
  }
  return entry;
}

std::string_view OutcomeName(AuditOutcome outcome) {
  if (outcome == AuditOutcome::kAllowed) return "allowed";
  return outcome == AuditOutcome::kDenied ? "denied" : "would_deny";
}

std::string Dump(const nlohmann::ordered_json& value) {
  return value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

}  // namespace

AuditEntry EntryOf(const AuthorizationEvent& event) {
  AuditEntry entry = EntryFor(event.caller);
  entry.event = "authorization";
  entry.outcome = OutcomeName(event.outcome);
  entry.action = Excerpt(event.action, kNameBytesMax);
  entry.operation = NameOf(event.operation);
  entry.resource_type = NameOf(event.resource.type);
  entry.resource = Excerpt(event.resource.name, kNameBytesMax);
  entry.reason = Excerpt(event.reason, kReasonBytesMax);
  return entry;
}

AuditEntry EntryOf(const LoginEvent& event) {
  AuditEntry entry = EntryFor(event.caller);
  entry.event = "login";
  entry.outcome = event.failure.empty() ? "allowed" : "failed";
  entry.action = Excerpt(event.mechanism, kNameBytesMax);
  entry.reason = Excerpt(event.failure, kReasonBytesMax);
  if (!event.failure.empty() && !event.claimed_name.empty()) {
    entry.resource_type = NameOf(security::ResourceType::kUser);
    entry.resource = Excerpt(event.claimed_name, kNameBytesMax);
  }
  return entry;
}

AuditEntry EntryOf(const ChangeEvent& event) {
  AuditEntry entry = EntryFor(event.caller);
  entry.event = "change";
  entry.outcome = event.failure.empty() ? "allowed" : "failed";
  entry.action = Excerpt(event.action, kNameBytesMax);
  entry.request = Excerpt(event.request, kRequestBytesMax);
  entry.reason = Excerpt(event.failure, kReasonBytesMax);
  return entry;
}

AuditEntry DroppedEntry(std::string reason) {
  return {.event = "dropped", .reason = std::move(reason)};
}

std::string JsonLineOf(const AuditEntry& entry, std::string_view process, WallTime time,
                       int64_t count) {
  nlohmann::ordered_json line = {{"time", FormatUtc(time)}, {"process", process}};
  const std::initializer_list<std::pair<const char*, std::string_view>> fields = {
      {"event", entry.event},         {"outcome", entry.outcome},
      {"principal", entry.principal}, {"method", entry.method},
      {"address", entry.address},     {"listener", entry.listener},
      {"client_id", entry.client_id}, {"action", entry.action},
      {"operation", entry.operation}, {"resource_type", entry.resource_type},
      {"resource", entry.resource},   {"request", entry.request},
      {"reason", entry.reason}};
  for (const auto& [key, value] : fields) {
    if (!value.empty()) line[key] = value;
  }
  if (!entry.groups.empty()) line["groups"] = entry.groups;
  line["count"] = count;
  return Dump(line);
}

std::string SentenceOf(const AuditEntry& entry) {
  const std::string from = " from " + entry.address + " on listener " + entry.listener;
  std::string sentence;
  if (entry.event == "login") {
    const std::string name = entry.resource.empty() ? "" : " as " + Dump(entry.resource);
    const bool has_mechanism = !entry.action.empty() && entry.action != "none";
    sentence = "a login" + (has_mechanism ? " with " + entry.action : "") + name + from + " failed";
  } else {
    sentence = entry.principal + from + (entry.outcome == "denied" ? " is" : " would be") +
               " denied " + std::string(entry.operation) + " on " +
               std::string(entry.resource_type) + " " + Dump(entry.resource) + " in " +
               entry.action;
  }
  if (!entry.reason.empty()) sentence += ": " + entry.reason;
  std::ranges::replace_if(sentence, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return sentence;
}

}  // namespace weir::access
