// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/core/responses.h"

#include <algorithm>
#include <utility>

#include <set>
#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"
#include "common/security/admin/names.h"
#include "common/text/utf8.h"

namespace weir::mirror {
namespace {

// Kafka's DYNAMIC_TOPIC_CONFIG.
constexpr int8_t kSetOnTopic = 1;
constexpr size_t kSourceWordsBytesMax = 300;

// Each name has an error until the response says more of it.
template <class T>
std::map<std::string, Answer<T>> Unanswered(const std::vector<std::string>& names,
                                            std::string_view what) {
  std::map<std::string, Answer<T>> results;
  for (const std::string& name : names) {
    results.emplace(name,
                    Refuse(ErrorCode::kCorruptMessage,
                           "the source leaves it out of its response to " + std::string(what)));
  }
  return results;
}

// A partition without an offset has -1.
void AddSourceOffset(SourceOffset offset, SourceOffsets& offsets) {
  if (offset.error != ErrorCode::kNone || offset.offset >= Offset(0)) {
    offsets.push_back(std::move(offset));
  }
}

// The response of an old version has the same fields as a group in a new one.
template <class Group>
Answer<SourceOffsets> CommittedOffsetsOf(const Group& group) {
  if (group.error_code != 0) {
    return std::unexpected(SourceRefusal(ErrorCode{group.error_code}, "OffsetFetch"));
  }
  SourceOffsets offsets;
  for (const auto& topic : group.topics) {
    if (topic.name.size() > metadata::kTopicNameMax) continue;
    for (const auto& each : topic.partitions) {
      AddSourceOffset({std::string(topic.name), each.partition_index, Offset(each.committed_offset),
                       std::string(each.metadata.value_or("")), ErrorCode{each.error_code}},
                      offsets);
    }
  }
  return offsets;
}

Answer<SourceOffsets> StartOffsetsOf(const kafka::DescribeShareGroupOffsetsResponse::Group& group) {
  if (group.error_code != 0) {
    return std::unexpected(SourceRefusal(ErrorCode{group.error_code}, "DescribeShareGroupOffsets",
                                         group.error_message));
  }
  SourceOffsets offsets;
  for (const auto& topic : group.topics) {
    if (topic.topic_name.size() > metadata::kTopicNameMax) continue;
    for (const auto& each : topic.partitions) {
      AddSourceOffset({std::string(topic.topic_name), each.partition_index,
                       Offset(each.start_offset), "", ErrorCode{each.error_code}, each.lag},
                      offsets);
    }
  }
  return offsets;
}

bool IsCopiedResource(int8_t type) {
  using enum security::ResourceType;
  const auto known = security::ResourceTypeOf(type);
  return known == kTopic || known == kGroup || known == kTransactionalId;
}

Answer<security::Acl> StorableAcl(const kafka::DescribeAclsResponse::Resource& resource,
                                  const kafka::DescribeAclsResponse::Rule& rule) {
  // Validation refuses the numbers that are not members of these enums.
  security::Acl acl{.resource_type = security::ResourceType{resource.resource_type},
                    .pattern_type = security::PatternType{resource.pattern_type},
                    .resource_name = std::string(resource.resource_name),
                    .principal = std::string(rule.principal),
                    .host = std::string(rule.host),
                    .operation = security::Operation{rule.operation},
                    .permission = security::Permission{rule.permission_type}};
  RETURN_IF_ERROR(security::ValidateForStorage(acl));
  for (const std::string* text : {&acl.resource_name, &acl.principal, &acl.host}) {
    if (!IsUtf8(*text)) return Refuse(ErrorCode::kInvalidRequest, "it is not UTF-8");
  }
  return acl;
}

}  // namespace

Refusal SourceRefusal(ErrorCode code, std::string_view what,
                      std::optional<std::string_view> message) {
  std::string words =
      "the source responds to " + std::string(what) + " with " + std::string(NameOf(code));
  if (message && !message->empty()) words += ": " + Excerpt(*message, kSourceWordsBytesMax);
  return {code, std::move(words)};
}

std::map<std::string, Answer<SourceSettings>> SettingsIn(
    const kafka::DescribeConfigsResponse& response, const std::vector<std::string>& topics) {
  auto results = Unanswered<SourceSettings>(topics, "DescribeConfigs");
  for (const auto& resource : response.results) {
    const auto result = results.find(std::string(resource.resource_name));
    if (result == results.end()) continue;
    if (resource.error_code != 0) {
      result->second = std::unexpected(
          SourceRefusal(ErrorCode{resource.error_code}, "DescribeConfigs", resource.error_message));
      continue;
    }
    SourceSettings settings;
    for (const auto& config : resource.configs) {
      if (!config.value || config.is_sensitive) continue;
      settings[std::string(config.name)] = {std::string(*config.value),
                                            config.config_source == kSetOnTopic};
    }
    result->second = std::move(settings);
  }
  return results;
}

std::map<std::string, Answer<SourceOffsets>> OffsetsIn(const kafka::OffsetFetchResponse& response,
                                                       int version,
                                                       const std::vector<std::string>& groups) {
  auto results = Unanswered<SourceOffsets>(groups, "OffsetFetch");
  if (version < kOffsetFetchBatchVersion && results.size() == 1) {
    results.begin()->second = CommittedOffsetsOf(response);
  }
  for (const auto& group : response.groups) {
    const auto result = results.find(std::string(group.group_id));
    if (result != results.end()) result->second = CommittedOffsetsOf(group);
  }
  return results;
}

std::map<std::string, Answer<SourceOffsets>> OffsetsIn(
    const kafka::DescribeShareGroupOffsetsResponse& response,
    const std::vector<std::string>& groups) {
  auto results = Unanswered<SourceOffsets>(groups, "DescribeShareGroupOffsets");
  for (const auto& group : response.groups) {
    const auto result = results.find(std::string(group.group_id));
    if (result != results.end()) result->second = StartOffsetsOf(group);
  }
  return results;
}

Answer<SourceAcls> AclsIn(const kafka::DescribeAclsResponse& response) {
  const ErrorCode code{response.error_code};
  if (code == ErrorCode::kSecurityDisabled) return SourceAcls{.has_authorizer = false};
  if (code != ErrorCode::kNone) {
    return std::unexpected(SourceRefusal(code, "DescribeAcls", response.error_message));
  }
  SourceAcls acls;
  for (const auto& resource : response.resources) {
    for (const auto& rule : resource.acls) {
      if (!IsCopiedResource(resource.resource_type)) {
        ++acls.other_count;
      } else if (auto acl = StorableAcl(resource, rule)) {
        acls.copied.push_back(*std::move(acl));
      } else if (acls.refused.size() < kRefusedAclsMax) {
        acls.refused.push_back("the ACL of " + security::Quoted(rule.principal) + " on " +
                               security::Quoted(resource.resource_name) +
                               " cannot be stored: " + acl.error().message);
      }
    }
  }
  acls.echoes.insert(response.weir_echoes.begin(), response.weir_echoes.end());
  if (response.weir_roles) {
    auto& roles = acls.roles.emplace();
    for (const auto& [name, listed] : *response.weir_roles) {
      const std::set<std::string_view> members(listed.begin(), listed.end());
      RETURN_IF_ERROR(security::ValidateRoleName(name));
      for (const std::string_view member : members)
        RETURN_IF_ERROR(security::ValidateMember(member));
      roles[std::string(name)].members = {members.begin(), members.end()};
    }
  }
  std::ranges::sort(acls.copied);
  acls.copied.erase(std::ranges::unique(acls.copied).begin(), acls.copied.end());
  return acls;
}

}  // namespace weir::mirror
