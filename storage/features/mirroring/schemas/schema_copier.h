// SPDX-License-Identifier: Apache-2.0
// Copies another registry's versions into this one, in rounds. One strand.
//
// Confluent's API has no log of changes. A round therefore reads the list of subjects and each
// context's highest id, and then only the subjects that are new or have a new id. A few others take
// turns, because a subject can also get a new version with an old id.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/host/host.h"
#include "storage/features/mirroring/schemas/registries.h"
#include "storage/features/mirroring/schemas/schema_ledger.h"

namespace weir::mirror {

class SchemaCopier {
 public:
  struct Progress {
    SchemaLedger ledger;
    // It may have been registered here, and is soft-deleted at the source.
    std::optional<schema::SubjectVersion> to_soft_delete;
  };

  // It runs one round, and the arguments outlive it.
  SchemaCopier(host::Host host, SourceRegistry& source, LocalRegistry& local, Progress& progress)
      : host_(host), source_(source), local_(local), progress_(progress) {}

  // As SyncSchemas. A round that takes too long ends with an error, and the next one continues.
  host::Task<Answer<int32_t>> Run();

 private:
  // One subject on both sides.
  struct Listing {
    std::set<int32_t> all;
    std::set<int32_t> live;
    std::map<int32_t, admin::v1::SchemaVersion> here;
    std::string alias_here;
  };
  // The versions that a version references and that are not here.
  using Missing = std::vector<schema::SubjectVersion>;

  template <class Document>
  host::Task<Answer<Document>> Get(std::string route, Result<Document> (*parse)(std::string_view));
  host::Task<Answer<void>> ListSubjects();
  host::Task<Answer<void>> FindNewIds(std::string context);
  host::Task<Answer<bool>> FindUses(std::string context, int32_t id);
  host::Task<Answer<void>> CopyDueSubjects();
  host::Task<Answer<void>> CopySubject(std::string subject);
  host::Task<Answer<Listing>> List(std::string subject);
  host::Task<Answer<void>> CopyWithReferences(schema::SubjectVersion key, const Listing* listing);
  host::Task<Answer<Missing>> TryToCopy(schema::SubjectVersion key, const Listing* listing);
  host::Task<Answer<void>> Write(schema::SubjectVersion key, admin::v1::SchemaVersion wanted,
                                 bool is_new, bool replaces);
  Answer<void> CheckBounds() const;

  const host::Host host_;
  SourceRegistry& source_;
  LocalRegistry& local_;
  Progress& progress_;
  SchemaLedger& ledger_ = progress_.ledger;
  Instant deadline_;
  // In this round.
  std::set<schema::SubjectVersion> compared_;
  // Referenced versions that neither side has.
  std::set<schema::SubjectVersion> dangling_;
};

}  // namespace weir::mirror
