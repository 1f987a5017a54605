// SPDX-License-Identifier: Apache-2.0
// Finds schemas, versions and settings in a state. Subjects are in their canonical spelling. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/schema/framing.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/features/schemas/core/state.h"

namespace weir::registry {

inline constexpr int32_t kLatest = -1;

enum class Deleted : uint8_t { kHidden, kIncluded };

struct FoundVersion {
  VersionKey key;
  Version version;

  SchemaKey schema_key() const { return SchemaKeyOf(key, version); }
};

// In ascending order.
std::vector<FoundVersion> VersionsOf(const State& state, const std::string& subject,
                                     Deleted deleted);
// `version` may be kLatest.
Outcome<FoundVersion> FindVersion(const State& state, const std::string& subject, int32_t version,
                                  Deleted deleted);
std::unexpected<Rejection> SubjectNotFound(std::string_view subject);

// An id is looked for in the context that `subject` names. If it names none, the first context in
// which that subject has the id counts, and otherwise the default one. `subject` may be empty, and
// in any spelling. Versions from after `until_ms` do not count.
std::optional<SchemaKey> FindSchema(const State& state, const schema::SchemaId& id,
                                    std::string_view subject, int64_t until_ms = INT64_MAX);
// How far the result of FindSchema can be trusted to decode a record of that subject.
enum class ContextDoubt : uint8_t {
  kNone,
  // No other schema can be meant, unless one has yet to arrive in another context.
  kUnproven,
  // Another schema has the id or the GUID too, and may be the one that is meant.
  kSharedId,
  kSharedGuid,
  // The subject exists only in other contexts, which lack the id.
  kElsewhere,
};
// `key` is what FindSchema has found for `id`.
ContextDoubt DoubtAbout(const State& state, const schema::SchemaId& id, const SchemaKey& key,
                        std::string_view subject);
// With its cure. Nothing if the record may be decoded despite the doubt.
std::optional<std::string_view> WhyNotDecoded(ContextDoubt doubt);
// Whether both schemas give every record the same meaning.
bool ReadAlike(const State& state, const SchemaKey& first, const SchemaKey& second);
// Rejects a version whose id a topic that names no context would read as another schema.
Outcome<void> CheckReadsBack(const State& state, const std::string& topic,
                             const FoundVersion& chosen);
// Whether a version of that subject has the schema, in the schema's context. A soft-deleted version
// counts, as it does for a read by id.
bool IsUnder(const State& state, const SchemaKey& key, std::string_view subject_name);
// A soft-deleted version counts.
bool HasSubject(const State& state, const std::string& subject);
// Those that reference a replaced version come last.
std::vector<SchemaKey> SchemasWithGuid(const State& state, const Uuid& guid);
// An empty schema if there is none.
const node::v1::StoredSchema& StoredAt(const State& state, const SchemaKey& key);

// The highest version of `subject` with the same fingerprint. With `is_annotated` its metadata and
// rules must be equal too.
std::optional<FoundVersion> FindRegistered(const State& state, const std::string& subject,
                                           const node::v1::StoredSchema& schema, bool is_annotated,
                                           Deleted deleted);
// The fingerprints, metadata and rules are equal.
bool AreIdentical(const node::v1::StoredSchema& a, const node::v1::StoredSchema& b);

int64_t NextIdOf(const State& state, const std::string& context);
// The same without the ids that State::first_id skips.
int64_t UsedIdsEndOf(const State& state, const std::string& context);

// The compatibility, the policy and the mode are always set.
Settings EffectiveSettings(const State& state, const std::string& scope);
// The subject that an alias stands for, or else `subject` itself.
std::string Unaliased(const State& state, const std::string& subject);

}  // namespace weir::registry
