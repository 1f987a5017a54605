// SPDX-License-Identifier: Apache-2.0
// One round of a mirror over its source's schemas. One strand.
//
// Confluent's API has no log of changes. A round therefore reads the list of subjects and each
// context's highest id, and then only the subjects that are new or have a new id. A few others take
// turns, because a subject can also get a new version with an old id.
#pragma once

#include <cstdint>
#include <string>

#include "common/host/host.h"
#include "common/schema_copy/schema_copier.h"

namespace weir::mirror {

class MirroredRegistry : public schema::LocalRegistry {
 public:
  virtual host::Task<Answer<void>> ReserveIds(std::string context, int32_t max_id) = 0;
};

class SchemaRound {
 public:
  // The arguments outlive it.
  SchemaRound(host::Host host, schema::SourceRegistry& source, MirroredRegistry& local,
              schema::SchemaCopier::Progress& progress)
      : host_(host),
        local_(local),
        ledger_(progress.ledger),
        copier_(host.work, source, local, progress) {}

  // As SyncSchemas. A round that takes too long ends with an error, and the next one continues.
  host::Task<Answer<int32_t>> Run();

 private:
  host::Task<Answer<void>> FindNewIds(std::string context);
  host::Task<Answer<bool>> FindUses(std::string context, int32_t id);
  host::Task<Answer<void>> CopyDueSubjects();
  host::Task<Answer<void>> CopySubject(std::string subject);
  Answer<void> CheckBounds() const;

  const host::Host host_;
  MirroredRegistry& local_;
  schema::SchemaLedger& ledger_;
  schema::SchemaCopier copier_;
  Instant deadline_;
};

}  // namespace weir::mirror
