// SPDX-License-Identifier: Apache-2.0
#include "common/schema/import/registry_copy.h"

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

std::string MovedSubject(std::string_view subject, const std::string& context) {
  if (context.empty()) return std::string(subject);
  return ":" + context + ContextOfSubject(subject) + ":" + std::string(WithoutContext(subject));
}

void MoveMention(std::string& subject, const std::string& context) {
  if (NamesContext(subject)) subject = MovedSubject(subject, context);
}

}  // namespace weir::schema
