// SPDX-License-Identifier: Apache-2.0
#include "common/schema/import/registry_copy.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/schema/framing.h"
#include "common/schema/limits.h"

namespace weir::schema {
namespace {

bool NamesContext(std::string_view subject) { return subject.starts_with(":."); }

std::string_view WithoutContext(std::string_view subject) {
  if (!NamesContext(subject)) return subject;
  const size_t end = subject.find(':', 1);
  return end == std::string_view::npos ? "" : subject.substr(end + 1);
}

std::string MovedSubject(std::string_view subject, const std::string& context) {
  return ":" + context + ContextOfSubject(subject) + ":" + std::string(WithoutContext(subject));
}

// A name without a context follows the subject that mentions it.
void MoveMention(std::string& subject, const std::string& context) {
  if (NamesContext(subject)) subject = MovedSubject(subject, context);
}

void HandDownSettings(RegistryCopy& copy) {
  const auto registry = copy.settings.extract("");
  if (registry.empty()) return;
  std::set<std::string> scopes;
  for (const auto& [key, version] : copy.versions) {
    scopes.insert(QualifiedSubject("", ContextOfSubject(key.subject)));
  }
  for (const std::string& scope : scopes) {
    admin::v1::SchemaSettings merged = registry.mapped();
    merged.MergeFrom(copy.settings[scope]);
    copy.settings[scope] = std::move(merged);
  }
}

}  // namespace

std::string ContextOfSubject(std::string_view subject) {
  if (!NamesContext(subject)) return "";
  const std::string_view context = subject.substr(1, subject.find(':', 1) - 1);
  return context == "." ? "" : std::string(context);
}

std::string QualifiedSubject(std::string_view subject, std::string_view context) {
  const std::string own = NamesContext(subject) ? ContextOfSubject(subject) : std::string(context);
  return (own.empty() ? "" : ":" + own + ":") + std::string(WithoutContext(subject));
}

SubjectVersion ReferencedBy(const std::string& subject,
                            const admin::v1::SchemaReference& reference) {
  return {QualifiedSubject(reference.subject(), ContextOfSubject(subject)), reference.version()};
}

std::optional<std::string> ObstacleTo(const admin::v1::SchemaVersion& wanted,
                                      const admin::v1::SchemaVersion* present,
                                      const std::string& alias) {
  if (!alias.empty()) return "the subject is an alias of " + alias + " here: reset that setting";
  // The cluster would refuse a message that large as a whole, which says nothing of this schema.
  if (wanted.schema().ByteSizeLong() > 2 * kSchemaBytesMax) {
    return "a schema may have at most " + std::to_string(kSchemaBytesMax) + " bytes";
  }
  if (present == nullptr) return std::nullopt;
  if (present->id() != wanted.id()) {
    return "the version has the id " + std::to_string(present->id()) +
           " here: if no record carries that id, delete it permanently; or import into a context "
           "of its own";
  }
  if (present->deleted() && !wanted.deleted()) {
    return "the version is soft-deleted only here: delete it permanently to import it again";
  }
  return std::nullopt;
}

admin::v1::RegisterSchemaRequest RegistrationOf(const SubjectVersion& key,
                                                const admin::v1::SchemaVersion& wanted) {
  admin::v1::RegisterSchemaRequest request;
  request.set_subject(key.subject);
  request.set_version(key.version);
  request.set_id(wanted.id());
  if (ParseGuid(wanted.guid())) request.set_guid(wanted.guid());
  *request.mutable_schema() = wanted.schema();
  request.set_force(true);
  return request;
}

admin::v1::RegisterSchemaRequest RegistrationAsideOf(const SubjectVersion& key,
                                                     const admin::v1::SchemaVersion& wanted) {
  return RegistrationOf({key.subject + "~replaced", 0}, wanted);
}

admin::v1::UpdateSchemaSettingsRequest ReservationOf(const std::string& context, int32_t max_id) {
  admin::v1::UpdateSchemaSettingsRequest request;
  request.set_subject(QualifiedSubject("", context));
  request.set_source_max_id(max_id);
  return request;
}

RegistryCopy MovedIntoContext(RegistryCopy copy, const std::string& context) {
  if (context.empty()) return copy;
  HandDownSettings(copy);
  RegistryCopy moved{.unreadable = std::move(copy.unreadable)};
  for (ImportConflict& each : moved.unreadable) each.subject = MovedSubject(each.subject, context);
  for (auto& [key, version] : copy.versions) {
    for (auto& reference : *version.mutable_schema()->mutable_references()) {
      MoveMention(*reference.mutable_subject(), context);
    }
    moved.versions[{MovedSubject(key.subject, context), key.version}] = std::move(version);
  }
  for (auto& [scope, settings] : copy.settings) {
    if (settings.has_alias()) MoveMention(*settings.mutable_alias(), context);
    moved.settings[MovedSubject(scope, context)] = std::move(settings);
  }
  for (const auto& [own, id] : copy.max_ids) moved.max_ids[context + own] = id;
  for (const auto& [subject, version] : copy.dangling)
    moved.dangling.insert({MovedSubject(subject, context), version});
  return moved;
}

std::vector<SubjectVersion> InDependencyOrder(const RegistryCopy& copy) {
  std::map<SubjectVersion, int> awaited;
  std::map<SubjectVersion, std::vector<SubjectVersion>> referrers;
  std::set<SubjectVersion> ready;
  for (const auto& [key, version] : copy.versions) {
    for (const auto& reference : version.schema().references()) {
      const SubjectVersion target = ReferencedBy(key.subject, reference);
      if (!copy.versions.contains(target)) continue;
      ++awaited[key];
      referrers[target].push_back(key);
    }
    if (!awaited.contains(key)) ready.insert(key);
  }
  std::vector<SubjectVersion> order;
  while (!ready.empty()) {
    order.push_back(std::move(ready.extract(ready.begin()).value()));
    for (const SubjectVersion& referrer : referrers[order.back()]) {
      if (--awaited[referrer] == 0) ready.insert(awaited.extract(referrer).key());
    }
  }
  for (const auto& [key, count] : awaited) order.push_back(key);
  return order;
}

}  // namespace weir::schema
