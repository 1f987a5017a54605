// SPDX-License-Identifier: Apache-2.0
#include "common/security/acl.h"

#include <algorithm>
#include <array>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/security/host_pattern.h"

namespace weir::security {
namespace {

// The longest string of Kafka's protocol.
constexpr size_t kFieldBytesMax = 32'767;
// Of a name in a message.
constexpr size_t kExcerptBytesMax = 256;

template <class Enum>
struct Named {
  Enum value;
  std::string_view name;
};

constexpr auto kResourceTypes = std::to_array<Named<ResourceType>>({
    {ResourceType::kTopic, "TOPIC"},
    {ResourceType::kGroup, "GROUP"},
    {ResourceType::kCluster, "CLUSTER"},
    {ResourceType::kTransactionalId, "TRANSACTIONAL_ID"},
    {ResourceType::kDelegationToken, "DELEGATION_TOKEN"},
    {ResourceType::kUser, "USER"},
    {ResourceType::kSubject, "SUBJECT"},
});

constexpr auto kPatternTypes = std::to_array<Named<PatternType>>({
    {PatternType::kLiteral, "LITERAL"},
    {PatternType::kPrefixed, "PREFIXED"},
});

constexpr auto kOperations = std::to_array<Named<Operation>>({
    {Operation::kAll, "ALL"},
    {Operation::kRead, "READ"},
    {Operation::kWrite, "WRITE"},
    {Operation::kCreate, "CREATE"},
    {Operation::kDelete, "DELETE"},
    {Operation::kAlter, "ALTER"},
    {Operation::kDescribe, "DESCRIBE"},
    {Operation::kClusterAction, "CLUSTER_ACTION"},
    {Operation::kDescribeConfigs, "DESCRIBE_CONFIGS"},
    {Operation::kAlterConfigs, "ALTER_CONFIGS"},
    {Operation::kIdempotentWrite, "IDEMPOTENT_WRITE"},
    {Operation::kCreateTokens, "CREATE_TOKENS"},
    {Operation::kDescribeTokens, "DESCRIBE_TOKENS"},
    {Operation::kTwoPhaseCommit, "TWO_PHASE_COMMIT"},
});

constexpr auto kPermissions = std::to_array<Named<Permission>>({
    {Permission::kDeny, "DENY"},
    {Permission::kAllow, "ALLOW"},
});

template <class Enum, size_t N>
std::string_view NameIn(const std::array<Named<Enum>, N>& all, Enum value) {
  const auto found = std::ranges::find(all, value, &Named<Enum>::value);
  return found == all.end() ? "UNKNOWN" : found->name;
}

template <class Enum, size_t N>
std::optional<Enum> NumberedIn(const std::array<Named<Enum>, N>& all, int number) {
  for (const Named<Enum>& each : all) {
    if (static_cast<int>(each.value) == number) return each.value;
  }
  return std::nullopt;
}

std::string Folded(std::string_view name) {
  std::string folded = UpperCase(name);
  std::erase_if(folded, [](char c) { return c == '_' || c == '-'; });
  return folded;
}

std::string Short(std::string_view text) { return Excerpt(text, kExcerptBytesMax); }

std::unexpected<Refusal> Invalid(std::string why) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(why));
}

template <class Enum, size_t N>
Answer<Enum> ParseIn(const std::array<Named<Enum>, N>& all, std::string_view what,
                     std::string_view name) {
  const std::string wanted = Folded(name);
  for (const Named<Enum>& each : all) {
    if (Folded(each.name) == wanted) return each.value;
  }
  const std::string valid = Joined(all, ", ", &Named<Enum>::name);
  return Invalid("unknown " + std::string(what) + " '" + Short(name) + "': use one of " + valid);
}

template <class T>
bool Passes(const std::optional<T>& wanted, const T& value) {
  return !wanted || *wanted == value;
}

bool AppliesTo(const Acl& acl, std::string_view name) {
  if (acl.pattern_type == PatternType::kPrefixed) return name.starts_with(acl.resource_name);
  return acl.resource_name == name || acl.resource_name == kWildcard;
}

bool HasKnownNumbers(const Acl& acl) {
  return ResourceTypeOf(static_cast<int>(acl.resource_type)) &&
         PatternTypeOf(static_cast<int>(acl.pattern_type)) &&
         OperationOf(static_cast<int>(acl.operation)) &&
         PermissionOf(static_cast<int>(acl.permission));
}

}  // namespace

bool AclFilter::Matches(const Acl& acl) const {
  if (excludes_subjects && acl.resource_type == ResourceType::kSubject) return false;
  const bool matches_pattern =
      matches_by_resource
          ? !resource_name || AppliesTo(acl, *resource_name)
          : Passes(pattern_type, acl.pattern_type) && Passes(resource_name, acl.resource_name);
  return matches_pattern && Passes(resource_type, acl.resource_type) &&
         Passes(principal, acl.principal) && Passes(host, acl.host) &&
         Passes(operation, acl.operation) && Passes(permission, acl.permission);
}

std::string_view NameOf(ResourceType type) { return NameIn(kResourceTypes, type); }
std::string_view NameOf(PatternType type) { return NameIn(kPatternTypes, type); }
std::string_view NameOf(Operation operation) { return NameIn(kOperations, operation); }
std::string_view NameOf(Permission permission) { return NameIn(kPermissions, permission); }

Answer<ResourceType> ParseResourceType(std::string_view name) {
  return ParseIn(kResourceTypes, "resource type", name);
}

Answer<Operation> ParseOperation(std::string_view name) {
  return ParseIn(kOperations, "operation", name);
}

std::optional<ResourceType> ResourceTypeOf(int number) {
  return NumberedIn(kResourceTypes, number);
}
std::optional<PatternType> PatternTypeOf(int number) { return NumberedIn(kPatternTypes, number); }
std::optional<Operation> OperationOf(int number) { return NumberedIn(kOperations, number); }
std::optional<Permission> PermissionOf(int number) { return NumberedIn(kPermissions, number); }

std::span<const Operation> OperationsOn(ResourceType type) {
  using enum Operation;
  static constexpr std::array kOnTopic = {kRead,  kWrite,    kCreate,          kDelete,
                                          kAlter, kDescribe, kDescribeConfigs, kAlterConfigs};
  static constexpr std::array kOnGroup = {kRead, kDelete, kDescribe, kDescribeConfigs,
                                          kAlterConfigs};
  static constexpr std::array kOnCluster = {kCreate,         kAlter,           kDescribe,
                                            kClusterAction,  kDescribeConfigs, kAlterConfigs,
                                            kIdempotentWrite};
  static constexpr std::array kOnTransactionalId = {kWrite, kDescribe, kTwoPhaseCommit};
  static constexpr std::array kOnDelegationToken = {kDescribe};
  static constexpr std::array kOnUser = {kCreateTokens, kDescribeTokens};
  static constexpr std::array kOnSubject = {kRead, kWrite, kDelete, kDescribe, kAlterConfigs};
  switch (type) {
    case ResourceType::kTopic:
      return kOnTopic;
    case ResourceType::kGroup:
      return kOnGroup;
    case ResourceType::kCluster:
      return kOnCluster;
    case ResourceType::kTransactionalId:
      return kOnTransactionalId;
    case ResourceType::kDelegationToken:
      return kOnDelegationToken;
    case ResourceType::kUser:
      return kOnUser;
    case ResourceType::kSubject:
      return kOnSubject;
  }
  return {};
}

ErrorCode DenialCodeOf(ResourceType type) {
  switch (type) {
    case ResourceType::kTopic:
      return ErrorCode::kTopicAuthorizationFailed;
    case ResourceType::kGroup:
      return ErrorCode::kGroupAuthorizationFailed;
    case ResourceType::kCluster:
    case ResourceType::kSubject:
      return ErrorCode::kClusterAuthorizationFailed;
    case ResourceType::kTransactionalId:
      return ErrorCode::kTransactionalIdAuthorizationFailed;
    case ResourceType::kDelegationToken:
    case ResourceType::kUser:
      return ErrorCode::kDelegationTokenAuthorizationFailed;
  }
  return ErrorCode::kClusterAuthorizationFailed;
}

Answer<void> Validate(const Acl& acl) {
  if (!HasKnownNumbers(acl)) {
    return Invalid("an ACL needs a specific resource type, pattern type, operation and permission");
  }
  if (std::max({acl.resource_name.size(), acl.principal.size(), acl.host.size()}) >
      kFieldBytesMax) {
    return Invalid("an ACL's resource name, principal and host have at most " +
                   std::to_string(kFieldBytesMax) + " bytes each");
  }
  if (acl.resource_name.empty()) {
    return Invalid("the resource name is empty: give a name, or * for every resource");
  }
  if (acl.resource_type == ResourceType::kCluster &&
      acl.resource_name != Resource::Cluster().name) {
    return Invalid("the name of the CLUSTER resource is kafka-cluster, not '" +
                   Short(acl.resource_name) + "'");
  }
  if (!acl.principal.contains(':')) {
    return Invalid("the principal '" + Short(acl.principal) +
                   "' has no type: write User:NAME, Group:NAME or Role:NAME");
  }
  if (acl.host.empty() || !HostPattern::Parse(acl.host)) {
    return Invalid("the host '" + Short(acl.host) +
                   "' is invalid: give an IP address, a CIDR block such as 10.0.0.0/8, or *");
  }
  return {};
}

std::string TextOf(const Acl& acl) {
  const bool is_prefixed = acl.pattern_type == PatternType::kPrefixed;
  return std::string(NameOf(acl.permission)) + " " + Short(acl.principal) + " " +
         std::string(NameOf(acl.operation)) + " on " + std::string(NameOf(acl.resource_type)) +
         (is_prefixed ? " prefixed " : " ") + Short(acl.resource_name) + " from " + Short(acl.host);
}

std::string TextOf(std::string_view principal, Operation operation, Resource resource) {
  return Short(principal) + " " + std::string(NameOf(operation)) + " on " +
         std::string(NameOf(resource.type)) + " " + Short(resource.name);
}

}  // namespace weir::security
