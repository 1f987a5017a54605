// SPDX-License-Identifier: Apache-2.0
// Writes what another registry has into the cluster's. It overwrites nothing and changes no mode
// for its own purposes, so it can be stopped at any point, and a repetition completes it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/cluster.h"
#include "common/schema/import/registry_copy.h"

namespace weir::cli {

struct ImportReport {
  int64_t imported = 0;
  int64_t unchanged = 0;
  int64_t soft_deleted = 0;
  int64_t settings = 0;
  // Versions whose GUID is not the source's.
  int64_t other_guids = 0;
  std::vector<schema::ImportConflict> conflicts;
  std::vector<std::string> warnings;
  // Why it stopped early.
  std::optional<client::Failure> failure;
};

class Importer {
 public:
  // `cluster` and `copy` outlive it.
  Importer(Cluster& cluster, const schema::RegistryCopy& copy, bool is_dry_run)
      : cluster_(cluster), copy_(copy), is_dry_run_(is_dry_run) {}

  host::Task<ImportReport> Run();

 private:
  using Version = weir::admin::v1::SchemaVersion;
  using Settings = weir::admin::v1::SchemaSettings;

  host::Task<void> ListTarget();
  void WarnOfOverlap();
  host::Task<void> ReserveIds(bool is_dry_run);
  // It is null after a failure.
  host::Task<const weir::admin::v1::GetSchemaSettingsResponse*> TargetSettings(std::string scope);

  host::Task<void> ImportVersion(schema::SubjectVersion key);
  std::optional<std::string> ObstacleTo(const schema::SubjectVersion& key) const;
  std::optional<std::string> ReferenceObstacleTo(const schema::SubjectVersion& key) const;
  // Returns what to add to the reason of its conflict.
  host::Task<std::string> RegisterAside(schema::SubjectVersion key);
  bool ReferencesMissing(const schema::SubjectVersion& key) const;
  host::Task<void> Register(schema::SubjectVersion key);
  host::Task<void> SoftDelete(schema::SubjectVersion key);
  host::Task<void> CopySettings(std::string scope, Settings wanted);
  host::Task<std::optional<Settings>> Update(std::string scope, Settings settings, bool is_dry_run);

  schema::ImportConflict ConflictOf(const schema::SubjectVersion& key, std::string reason) const;
  void Report(schema::ImportConflict conflict);
  // A refusal of this one item is a conflict. Any other failure ends the import.
  void Report(schema::ImportConflict conflict, const client::Failure& failure);

  Cluster& cluster_;
  const schema::RegistryCopy& copy_;
  const bool is_dry_run_;
  // These three are what the target had before.
  std::map<schema::SubjectVersion, Version> target_versions_;
  std::set<std::pair<std::string, int32_t>> target_ids_;
  std::map<std::string, weir::admin::v1::GetSchemaSettingsResponse> target_settings_;
  // The versions that the target has as the source does, or would have after a real run.
  std::set<schema::SubjectVersion> matched_;
  std::set<std::string> conflicting_subjects_;
  // By context.
  std::map<std::string, int32_t> own_max_ids_;
  ImportReport report_;
};

}  // namespace weir::cli
