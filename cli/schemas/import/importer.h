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
#include "cli/schemas/import/source_reader.h"
#include "common/schema_copy/schema_copier.h"

namespace weir::cli {

struct ImportReport {
  int64_t imported = 0;
  int64_t unchanged = 0;
  int64_t soft_deleted = 0;
  int64_t settings = 0;
  // Versions whose GUID is not the source's.
  int64_t other_guids = 0;
  std::vector<ImportConflict> conflicts;
  std::vector<std::string> warnings;
  // Why it stopped early.
  std::optional<client::Failure> failure;
};

class Importer final : private schema::LocalRegistry {
 public:
  // The references outlive it. `client` has read `source`, which is written into `context`.
  Importer(Cluster& cluster, SourceClient& client, const SourceOutline& source, std::string context,
           bool is_dry_run)
      : cluster_(cluster),
        source_(source),
        context_(std::move(context)),
        is_dry_run_(is_dry_run),
        copier_(cluster.host.work, client, *this, progress_,
                {.context = context_, .repeats_soft_deletes = true}) {}

  host::Task<ImportReport> Run();

 private:
  using Version = weir::admin::v1::SchemaVersion;
  using Settings = weir::admin::v1::SchemaSettings;

  host::Task<Answer<std::string>> AliasOf(std::string subject) override;
  host::Task<Answer<std::vector<Version>>> VersionsOf(std::string subject) override;
  host::Task<Answer<void>> Register(weir::admin::v1::RegisterSchemaRequest request) override;
  host::Task<Answer<void>> SoftDelete(schema::SubjectVersion key) override;

  template <class Response, class Request>
  host::Task<Answer<Response>> Call(std::string method, Request request);
  host::Task<void> ListTarget();
  void WarnOfOverlap();
  host::Task<void> ReserveIds();
  host::Task<void> CopyVersions();
  host::Task<void> DeleteVersions();
  std::map<std::string, Settings> MovedSettings() const;
  host::Task<Answer<void>> CopySettings(std::string scope, Settings wanted);
  const Version* TargetVersion(const schema::SubjectVersion& key) const;

  void Report(ImportConflict conflict);
  // A refusal of this one item is a conflict. Any other one ends the import.
  void Report(ImportConflict conflict, const Refusal& refusal);

  Cluster& cluster_;
  const SourceOutline& source_;
  const std::string context_;
  const bool is_dry_run_;
  schema::SchemaCopier::Progress progress_;
  schema::SchemaCopier copier_;
  // These two are what the target had before.
  std::map<schema::SubjectVersion, Version> target_versions_;
  std::set<std::pair<std::string, int32_t>> target_ids_;
  // Each comes after those that it references.
  std::vector<schema::SubjectVersion> to_soft_delete_;
  std::set<std::string> conflicting_subjects_;
  // By context.
  std::map<std::string, int32_t> own_max_ids_;
  // That of the latest call to the cluster, which says more than its refusal.
  std::optional<client::Failure> call_failure_;
  ImportReport report_;
};

}  // namespace weir::cli
