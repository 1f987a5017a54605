// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/rendering.h"

#include <map>
#include <utility>

#include "cli/manifest/format/keys.h"
#include "cli/output/yaml.h"
#include "cli/security/acl_arguments.h"
#include "cli/security/quota_words.h"
#include "cli/words/acl_words.h"
#include "common/base/strings.h"
#include "common/security/admin/messages.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

std::string ResourceOf(const security::Acl& acl) {
  return WordOf(ResourcePattern{acl.resource_type, acl.pattern_type, acl.resource_name});
}

// One rule for each resource and host, so that a new ACL changes few lines.
Json AclRulesOf(const Object& object, std::string_view permission) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> operations;
  for (const auto& [key, acl] : object.acls) {
    if (WordOf(acl.permission) != permission) continue;
    operations[{ResourceOf(acl), acl.host}].push_back(WordOf(acl.operation));
  }
  Json rules;
  for (const auto& [where, words] : operations) {
    Json& rule = rules.emplace_back();
    rule["operations"] = Joined(words);
    rule["resources"] = where.first;
    if (where.first.find_first_of(", ") != std::string::npos) {
      rule["resources"] = Json::array({where.first});
    }
    if (where.second != security::kWildcard) rule["hosts"] = where.second;
  }
  return rules;
}

// Null if there is nothing to write.
Json ValueToWrite(const Object& object, const Key& key) {
  Json value;
  if (key.form == Key::Form::kAclRules) {
    value = AclRulesOf(object, key.name);
  } else if (key.form == Key::Form::kSettings || key.form == Key::Form::kLimits) {
    for (const auto& [name, entry] : object.entries) value[name] = entry.shown;
  } else if (key.form == Key::Form::kMembers) {
    for (const auto& [name, entry] : object.entries) value.push_back(name);
  } else if (key.form == Key::Form::kRouteRules) {
    for (const Value& rule : object.rules) value.push_back(rule.shown);
  } else if (key.form != Key::Form::kOwner || object.Text("owner") != security::kAnonymous) {
    value = object.Field(std::string(key.name));
  }
  return value;
}

// The parser removes one such prefix.
std::string NameToWrite(const Id& id) {
  const std::string prefix(id.kind == Kind::kUser   ? security::kUserPrefix
                           : id.kind == Kind::kRole ? security::kRolePrefix
                                                    : "");
  return id.name.starts_with(prefix) ? prefix + id.name : id.name;
}

Json DocumentOf(const Object& object) {
  Json document;
  document["kind"] = WordFor(object.id.kind);
  if (object.id.kind != Kind::kCluster) document["name"] = NameToWrite(object.id);
  for (const Key& key : kKeys) {
    if (key.kind != object.id.kind) continue;
    Json value = ValueToWrite(object, key);
    if (!value.is_null()) document[std::string(key.name)] = std::move(value);
  }
  return document;
}

}  // namespace

std::string Rendered(const Objects& objects, const std::vector<std::string>& gaps) {
  std::string text;
  for (const std::string& gap : gaps) text += std::string(kIncompleteMark) + Legible(gap) + '\n';
  // Every document has its marker, so that exports can be concatenated.
  for (const auto& [id, object] : objects) text += "---\n" + YamlOf(DocumentOf(object)) + '\n';
  return text;
}

bool CanExpress(const security::Acl& acl) {
  const auto read = AclsOf({.principal = acl.principal,
                            .operations = WordOf(acl.operation),
                            .resources = {ResourceOf(acl)},
                            .hosts = {acl.host},
                            .permission = WordOf(acl.permission)});
  if (!read) return false;
  const auto again = security::FromMessage(read->front());
  return again && *again == acl;
}

bool CanExpress(const admin::QuotaEntity& entity, const admin::QuotaValue& limit) {
  const auto named = ParseQuotaEntity(WordOf(entity));
  if (!named || named->SerializeAsString() != entity.SerializeAsString()) return false;
  const auto read = ParseQuotaValue(limit.key() + "=" + AmountOf(limit), entity);
  return read && read->value() == limit.value();
}

}  // namespace weir::cli::manifest
