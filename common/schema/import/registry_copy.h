// SPDX-License-Identifier: Apache-2.0
// The names and requests with which another registry's versions are written here. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "proto/admin/schemas.pb.h"

namespace weir::schema {

struct SubjectVersion {
  // It names its context, unless that is the default one.
  std::string subject;
  int32_t version = 0;

  std::string ToString() const { return "version " + std::to_string(version) + " of " + subject; }
  auto operator<=>(const SubjectVersion&) const = default;
};

// It is empty for the default context, and otherwise begins with a dot.
std::string ContextOfSubject(std::string_view subject);
// A subject that does not name its context is put into `context`.
std::string QualifiedSubject(std::string_view subject, std::string_view context = {});
SubjectVersion ReferencedBy(const std::string& subject,
                            const admin::v1::SchemaReference& reference);

// Why a version of the source cannot be written, given the target's version of that subject and
// number, which may be null, and the alias that the subject has there, which may be empty.
std::optional<std::string> ObstacleTo(const admin::v1::SchemaVersion& wanted,
                                      const admin::v1::SchemaVersion* present,
                                      const std::string& alias);
// It keeps the id in any mode, and changes nothing if the target has the version already.
admin::v1::RegisterSchemaRequest RegistrationOf(const SubjectVersion& key,
                                                const admin::v1::SchemaVersion& wanted);

// For a version whose number has another id in the target. Records carry its id all the same.
admin::v1::RegisterSchemaRequest RegistrationAsideOf(const SubjectVersion& key,
                                                     const admin::v1::SchemaVersion& wanted);

// It keeps the target from choosing an id that the source may have used in that context.
admin::v1::UpdateSchemaSettingsRequest ReservationOf(const std::string& context, int32_t max_id);

// The default context becomes `context`, and any other one is appended to that name, because each
// has its own ids. An empty `context` moves nothing.
std::string MovedSubject(std::string_view subject, const std::string& context);
// A name without a context follows the subject that mentions it.
void MoveMention(std::string& subject, const std::string& context);

}  // namespace weir::schema
