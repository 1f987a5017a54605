// SPDX-License-Identifier: Apache-2.0
#include "cli/security/acl_arguments.h"

#include "cli/words/acl_words.h"
#include "common/flags/values.h"
#include "common/security/admin/names.h"
#include "common/security/host_pattern.h"

namespace weir::cli {
namespace {

using weir::admin::v1::Acl;
using weir::admin::v1::AclFilter;

// As many as a cluster can hold.
constexpr size_t kExpandedAclsMax = 200'000;
constexpr size_t kExpandedAclBytesMax = 128 << 20;

// The enums of the admin API and of common/security both have Kafka's numbers.
template <class Message>
void SetResource(Message& message, const ResourcePattern& resource) {
  message.set_resource_type(static_cast<Acl::ResourceType>(resource.type));
  message.set_pattern_type(static_cast<Acl::PatternType>(resource.pattern));
  message.set_resource_name(resource.name);
}

Acl::Permission PermissionNamed(const std::string& word) {
  if (word.empty()) return Acl::PERMISSION_UNSPECIFIED;
  return word == "allow" ? Acl::PERMISSION_ALLOW : Acl::PERMISSION_DENY;
}

// A host name would never match a client.
Result<std::string> ParseHost(const std::string& text) {
  if (text == security::kWildcard) return text;
  if (auto address = security::NormalizeAddress(text)) return *address;
  if (text.contains('/') && security::HostPattern::Parse(text)) return text;
  return Fail(
      Error::Kind::kInvalid,
      "--host: " + flags::Printable(text) +
          " is not an IP address, or a CIDR block such as 10.0.0.0/8; host names never match");
}

Result<ResourcePattern> ParseOneResource(const std::string& text) {
  auto resource = ParseResource(text);
  if (!resource || !text.ends_with('*') || text.ends_with("\\*")) return resource;
  return Fail(Error::Kind::kInvalid,
              flags::Printable(text) + " is a pattern: name one resource, as in topic:orders");
}

template <class Value, class Text>
Result<std::vector<Value>> ParseEach(const std::vector<std::string>& texts,
                                     Result<Value> (*parse)(Text)) {
  std::vector<Value> values;
  for (const std::string& text : texts) {
    auto value = parse(text);
    if (!value) return std::unexpected(value.error());
    values.push_back(*std::move(value));
  }
  return values;
}

// Each of `messages` once for each of `values`, with the value set by `set`.
template <class Message, class Value, class Set>
Result<void> Expand(std::vector<Message>& messages, const std::vector<Value>& values, Set set) {
  if (values.empty()) return {};
  RETURN_IF_ERROR(CheckAclCount(messages.size() * values.size()));
  size_t bytes = 0;
  for (const Message& message : messages) bytes += message.ByteSizeLong() * values.size();
  if (bytes > kExpandedAclBytesMax) {
    return Fail(Error::Kind::kInvalid,
                "the names in these ACLs are too long: together they may have " +
                    std::to_string(kExpandedAclBytesMax >> 20) + " MiB");
  }
  std::vector<Message> expanded;
  for (const Message& message : messages) {
    for (const Value& value : values) set(expanded.emplace_back(message), value);
  }
  messages = std::move(expanded);
  return {};
}

// What rules and filters have in common: all but hosts.
template <class Message>
Result<std::vector<Message>> Combinations(const AclArguments& arguments) {
  std::vector<Message> messages(1);
  messages[0].set_permission(PermissionNamed(arguments.permission));
  if (!arguments.principal.empty()) {
    const auto principal = ParsePrincipal(arguments.principal);
    if (!principal) return std::unexpected(principal.error());
    messages[0].set_principal(*principal);
  }
  Result<std::vector<security::Operation>> operations;
  if (!arguments.operations.empty()) operations = ParseOperations(arguments.operations);
  if (!operations) return std::unexpected(operations.error());
  const auto resources = ParseEach(arguments.resources, ParseResource);
  if (!resources) return std::unexpected(resources.error());
  RETURN_IF_ERROR(Expand(messages, *resources, SetResource<Message>));
  const auto set_operation = [](Message& message, security::Operation operation) {
    message.set_operation(static_cast<Acl::Operation>(operation));
  };
  RETURN_IF_ERROR(Expand(messages, *operations, set_operation));
  return messages;
}

}  // namespace

Result<void> CheckAclCount(size_t count) {
  if (count <= kExpandedAclsMax) return {};
  return Fail(Error::Kind::kInvalid,
              "there would be more than " + std::to_string(kExpandedAclsMax) +
                  " ACLs, one for each operation, resource and host: use prefixes and CIDR blocks");
}

Result<std::vector<Acl>> AclsOf(const AclArguments& arguments) {
  auto acls = Combinations<Acl>(arguments);
  if (!acls) return acls;
  for (Acl& acl : *acls) {
    acl.set_host(std::string(security::kWildcard));
    const auto applies = CheckApplies(static_cast<security::Operation>(acl.operation()),
                                      static_cast<security::ResourceType>(acl.resource_type()));
    if (!applies) return std::unexpected(applies.error());
  }
  const auto hosts = ParseEach(arguments.hosts, ParseHost);
  if (!hosts) return std::unexpected(hosts.error());
  const auto set_host = [](Acl& acl, const std::string& host) { acl.set_host(host); };
  RETURN_IF_ERROR(Expand(*acls, *hosts, set_host));
  return acls;
}

Result<std::vector<AclFilter>> FiltersOf(const AclArguments& arguments) {
  auto filters = Combinations<AclFilter>(arguments);
  if (!filters) return filters;
  if (!arguments.applies_to.empty()) {
    const auto resource = ParseOneResource(arguments.applies_to);
    if (!resource) return std::unexpected(resource.error());
    for (AclFilter& filter : *filters) {
      SetResource(filter, *resource);
      filter.set_pattern_type(Acl::PATTERN_TYPE_MATCH);
    }
  }
  // Kafka's tools can store any text as a host.
  const auto set_host = [](AclFilter& filter, const std::string& text) {
    filter.set_host(ParseHost(text).value_or(text));
  };
  RETURN_IF_ERROR(Expand(*filters, arguments.hosts, set_host));
  return filters;
}

Result<weir::admin::v1::ExplainAccessRequest> ExplainRequestOf(const AclArguments& arguments) {
  const auto acls = AclsOf(arguments);
  if (!acls) return std::unexpected(acls.error());
  if (acls->size() != 1 || acls->front().operation() == Acl::OPERATION_ALL) {
    return Fail(Error::Kind::kInvalid, "explain takes one operation, such as read or write");
  }
  RETURN_IF_ERROR(ParseOneResource(arguments.resources.front()));
  const Acl& asked = acls->front();
  weir::admin::v1::ExplainAccessRequest request;
  request.set_principal(asked.principal());
  request.set_operation(asked.operation());
  request.set_resource_type(asked.resource_type());
  request.set_resource_name(asked.resource_name());
  if (asked.host() != security::kWildcard) request.set_host(asked.host());
  for (const std::string& group : arguments.groups) {
    request.add_groups(group.starts_with("Group:") ? group : "Group:" + group);
  }
  return request;
}

Json JsonOf(const Acl& acl) {
  const auto permission = security::PermissionOf(acl.permission());
  const auto operation = security::OperationOf(acl.operation());
  const auto type = security::ResourceTypeOf(acl.resource_type());
  const auto pattern = security::PatternTypeOf(acl.pattern_type());
  // A newer cluster may know more of each.
  const std::string unknown = "unknown";
  return {{"permission", permission ? WordOf(*permission) : unknown},
          {"principal", acl.principal()},
          {"operation", operation ? WordOf(*operation) : unknown},
          {"resource", type && pattern ? WordOf({*type, *pattern, acl.resource_name()})
                                       : unknown + ":" + acl.resource_name()},
          {"host", acl.host()}};
}

}  // namespace weir::cli
