// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/version_property.h"

#include <optional>
#include <ranges>

#include "storage/features/schemas/core/annotations.h"

namespace weir::registry {
namespace {

constexpr char kVersionProperty[] = "confluent:version";

std::optional<std::string> VersionPropertyOf(const Candidate& candidate) {
  return PropertyOf(candidate.stored.schema().metadata(), kVersionProperty);
}

void ReplaceMetadata(std::string metadata, Candidate& candidate) {
  candidate.stored.mutable_schema()->set_metadata(std::move(metadata));
  candidate.is_annotated = true;
}

void AdoptVersionProperty(const State& state, const std::string& subject, Candidate& candidate) {
  if (!candidate.is_annotated) return;
  const admin::v1::Schema& offered = candidate.stored.schema();
  const std::string rest = WithProperty(offered.metadata(), kVersionProperty, std::nullopt);
  const std::vector<FoundVersion> versions = VersionsOf(state, subject, Deleted::kHidden);
  for (const FoundVersion& each : versions | std::views::reverse) {
    const node::v1::StoredSchema& stored = StoredAt(state, each.schema_key());
    if (stored.fingerprint() == candidate.stored.fingerprint() &&
        stored.schema().rule_set() == offered.rule_set() &&
        WithProperty(stored.schema().metadata(), kVersionProperty, std::nullopt) == rest) {
      return ReplaceMetadata(stored.schema().metadata(), candidate);
    }
  }
}

}  // namespace

void MatchVersionProperty(const State& state, const std::string& subject, Candidate& candidate) {
  if (!VersionPropertyOf(candidate)) AdoptVersionProperty(state, subject, candidate);
}

void SetVersionProperty(const State& state, const std::string& subject, int32_t version,
                        Candidate& candidate) {
  const std::optional<std::string> given = VersionPropertyOf(candidate);
  if (version == 0 && !given) return AdoptVersionProperty(state, subject, candidate);
  const auto find = [&] {
    return FindRegistered(state, subject, candidate.stored, candidate.is_annotated,
                          Deleted::kHidden);
  };
  const auto highest = FindVersion(state, subject, kLatest, Deleted::kIncluded);
  const int64_t next = highest ? int64_t{highest->key.version} + 1 : 1;
  if (version == kLatest || (version != next && given != std::to_string(next) && !find()))
    AdoptVersionProperty(state, subject, candidate);
  if (const auto found = find()) {
    if (version == 0 ||
        FindVersion(state, subject, version, Deleted::kHidden).value_or(FoundVersion()).key ==
            found->key)
      return;
  }
  if (!given && version != kLatest) return;
  ReplaceMetadata(WithProperty(candidate.stored.schema().metadata(), kVersionProperty,
                               std::to_string(version > 0 ? version : next)),
                  candidate);
}

}  // namespace weir::registry
