// SPDX-License-Identifier: Apache-2.0
// The two registries between which schemas are copied. Their tasks keep their arguments.
#pragma once

#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "common/schema/import/registry_copy.h"

namespace weir::schema {

inline bool IsMiss(const Refusal& refusal) { return refusal.code == ErrorCode::kResourceNotFound; }

// Such an error concerns one item, and the others are still copied.
inline bool IsConflict(const Refusal& refusal) {
  return IsMiss(refusal) || refusal.code == ErrorCode::kInvalidRequest ||
         refusal.code == ErrorCode::kOperationNotAttempted;
}

class SourceRegistry {
 public:
  virtual ~SourceRegistry() = default;

  // Returns the body of a route of source_documents.h. kResourceNotFound: there is no such item or
  // route. kInvalidRequest: only this request is refused. After another error, so would be all.
  virtual host::Task<Answer<std::string>> Get(std::string route) = 0;
};

// Its errors are those of weir.admin.v1.Schemas.
class LocalRegistry {
 public:
  virtual ~LocalRegistry() = default;

  // Empty if the subject is no alias.
  virtual host::Task<Answer<std::string>> AliasOf(std::string subject) = 0;
  // With the soft-deleted ones, and without their texts.
  virtual host::Task<Answer<std::vector<admin::v1::SchemaVersion>>> VersionsOf(
      std::string subject) = 0;
  virtual host::Task<Answer<void>> Register(admin::v1::RegisterSchemaRequest request) = 0;
  virtual host::Task<Answer<void>> SoftDelete(SubjectVersion key) = 0;
  // Whether the version came from this source, and may be replaced.
  virtual bool IsOwnCopy(const admin::v1::SchemaVersion& /*version*/) const { return false; }
};

}  // namespace weir::schema
