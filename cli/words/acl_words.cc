// SPDX-License-Identifier: Apache-2.0
#include "cli/words/acl_words.h"

#include <algorithm>

#include "common/base/strings.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

using security::Operation;
using security::PatternType;
using security::ResourceType;

// "TRANSACTIONAL_ID" as "transactional-id".
std::string LowerWord(std::string_view name) {
  std::string word = LowerCase(name);
  std::ranges::replace(word, '_', '-');
  return word;
}

std::unexpected<Error> NotAResource(std::string_view text) {
  return Fail(Error::Kind::kInvalid,
              flags::Printable(text) +
                  " is not a resource: write topic:NAME, 'topic:PREFIX*', 'topic:*', group:NAME, "
                  "transactional-id:NAME, subject:NAME, delegation-token:ID, user:PRINCIPAL or "
                  "cluster");
}

ResourcePattern PatternOf(ResourceType type, std::string name) {
  if (name.ends_with("\\*")) return {type, PatternType::kLiteral, name.erase(name.size() - 2, 1)};
  if (name.size() == 1 || !name.ends_with('*')) return {type, PatternType::kLiteral, name};
  name.pop_back();
  return {type, PatternType::kPrefixed, name};
}

}  // namespace

Result<std::string> ParsePrincipal(std::string_view text) {
  const size_t colon = text.find(':');
  if (colon == std::string_view::npos && !text.empty()) return "User:" + std::string(text);
  for (const std::string_view type : {"User", "Group", "Role"}) {
    if (LowerWord(text.substr(0, colon)) != LowerWord(type) || colon + 1 == text.size()) continue;
    return std::string(type) + std::string(text.substr(colon));
  }
  return Fail(Error::Kind::kInvalid,
              flags::Printable(text) +
                  " is not a principal: write NAME, User:NAME, Group:NAME or Role:NAME");
}

Result<std::vector<Operation>> ParseOperations(std::string_view text) {
  std::vector<Operation> operations;
  for (const std::string& name : flags::ItemsOf(text)) {
    const auto operation = security::ParseOperation(name);
    if (!operation) return Fail(Error::Kind::kInvalid, operation.error().message);
    if (std::ranges::count(operations, *operation) == 0) operations.push_back(*operation);
  }
  return operations;
}

Result<ResourcePattern> ParseResource(std::string_view text) {
  const size_t colon = text.find(':');
  const auto type = security::ParseResourceType(text.substr(0, colon));
  if (!type) return NotAResource(text);
  const std::string name(colon == std::string_view::npos ? "" : text.substr(colon + 1));
  if (*type == ResourceType::kCluster) {
    // Kafka's tools can also store a cluster ACL with the wildcard or a prefix.
    const std::string cluster(security::Resource::Cluster().name);
    if (colon == std::string_view::npos) return PatternOf(*type, cluster);
    if (name != cluster && !name.ends_with('*')) return NotAResource(text);
  }
  if (name.empty()) return NotAResource(text);
  ResourcePattern resource = PatternOf(*type, name);
  if (*type == ResourceType::kTopic && !name.ends_with("\\*") && name.find('*') < name.size() - 1) {
    return Fail(Error::Kind::kInvalid,
                flags::Printable(text) + " matches no topic: a star is a wildcard only at the end");
  }
  return resource;
}

Result<void> CheckApplies(Operation operation, ResourceType type) {
  const auto operations = security::OperationsOn(type);
  // Kafka does not list this one, but it lets a principal delete every topic.
  const bool deletes_topics = type == ResourceType::kCluster && operation == Operation::kDelete;
  if (operation == Operation::kAll || deletes_topics) return {};
  if (std::ranges::count(operations, operation) > 0) return {};
  std::vector<std::string> words;
  for (const Operation each : operations) words.push_back(WordOf(each));
  return Fail(Error::Kind::kInvalid, WordOf(operation) + " is not an operation on a " +
                                         WordOf(type) + ": write " + Joined(words, ", ") +
                                         " or all");
}

std::string WordOf(Operation operation) { return LowerWord(NameOf(operation)); }
std::string WordOf(security::Permission permission) { return LowerWord(NameOf(permission)); }
std::string WordOf(ResourceType type) { return LowerWord(NameOf(type)); }

std::string WordOf(const ResourcePattern& resource) {
  const std::string type = WordOf(resource.type);
  std::string name = resource.name;
  if (resource.pattern == PatternType::kPrefixed) return type + ":" + name + "*";
  if (resource.type == ResourceType::kCluster && name != security::kWildcard) return type;
  if (name.size() > 1 && name.ends_with('*')) name.insert(name.size() - 1, "\\");
  return type + ":" + name;
}

}  // namespace weir::cli
