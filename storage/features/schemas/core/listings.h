// SPDX-License-Identifier: Apache-2.0
// The registry's versions, subjects and contexts as the admin API returns them. Pure.
#pragma once

#include <string>
#include <vector>

#include "storage/features/schemas/core/queries.h"

namespace weir::registry {

inline constexpr int kPageSizeDefault = 100;
inline constexpr int kPageSizeMax = 10'000;
inline constexpr size_t kPageBytesMax = 2 << 20;

// Of the page that begins with this version.
inline std::string PageTokenOf(const VersionKey& key) {
  return std::to_string(key.version) + ":" + key.subject;
}

enum class Detail : uint8_t { kTypeOnly, kWhole };

admin::v1::SchemaVersion Described(const FoundVersion& found, const node::v1::StoredSchema& stored,
                                   Detail detail);

Outcome<SchemaKey> FindSchema(const State& state, const admin::v1::GetSchemaRequest& request);
// `subject` is the request's, in its canonical spelling.
Outcome<FoundVersion> FindVersion(const State& state, const std::string& subject,
                                  const admin::v1::GetSchemaVersionRequest& request);

Outcome<admin::v1::ListSubjectsResponse> ListSubjects(
    const State& state, const admin::v1::ListSubjectsRequest& request);
// The subjects in `request` are in their canonical spelling.
Outcome<admin::v1::ListSchemaVersionsResponse> ListVersions(
    const State& state, const admin::v1::ListSchemaVersionsRequest& request);

}  // namespace weir::registry
