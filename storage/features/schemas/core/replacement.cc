// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/replacement.h"

#include <map>

#include "storage/features/schemas/core/digests.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using Referrers = std::map<SchemaKey, node::v1::StoredSchema>;

void Redirect(const State& state, const VersionKey& from, const VersionKey& to,
              Referrers& changed) {
  for (const SchemaKey& key : Linked(state.referrers, from)) {
    auto& stored = changed.try_emplace(key, StoredAt(state, key)).first->second;
    for (auto& reference : *stored.mutable_schema()->mutable_references()) {
      if (TargetOf(reference, key.context) != from) continue;
      reference.mutable_subject()->append(kReplacedSuffix);
      reference.set_version(to.version);
    }
    stored.set_fingerprint(FingerprintOf(stored.schema(), stored.schema().text()));
  }
}

}  // namespace

std::vector<Record> RecordsToReplace(const State& state, const VersionKey& key, int32_t id) {
  const Version* present = state.versions.Find(key);
  VersionKey to{key.subject + std::string(kReplacedSuffix)};
  if (present == nullptr || present->id == id || !CheckSubject(to.subject)) return {};
  if (const auto last = FindVersion(state, to.subject, kLatest, Deleted::kIncluded)) to = last->key;
  std::vector<Record> records;
  Referrers referrers;
  for (auto [from, version] : VersionsOf(state, key.subject, Deleted::kIncluded)) {
    // The source has reused the number, so it had destroyed the later versions too.
    if (from < key || (from > key && version.id >= id)) continue;
    if (to.version == INT32_MAX) return {};
    ++to.version;
    version.is_deleted = true;
    records.push_back(VersionRecord(to, &version));
    records.push_back(VersionRecord(from, nullptr));
    Redirect(state, from, to, referrers);
  }
  for (const auto& [referrer, stored] : referrers)
    records.push_back(SchemaRecord(referrer, &stored));
  return records;
}

}  // namespace weir::registry
