// SPDX-License-Identifier: Apache-2.0
// Parses the registry's schemas when they are first needed, and keeps those used last. It is a
// value: a job takes a copy to its thread, and the owner adopts what that has parsed. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string_view>
#include <vector>

#include "common/schema/schema.h"
#include "storage/features/schemas/core/state.h"

namespace weir::registry {

// TYPE_UNSPECIFIED is Avro.
schema::Format FormatOf(admin::v1::Schema::Type type);

class ParsedSchemas {
 public:
  explicit ParsedSchemas(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Parsing may take many milliseconds, so these two belong on a work thread.
  schema::Checked<schema::SchemaPtr> Get(const State& state, const SchemaKey& key);
  // A schema of `context` that is not stored. Its references are.
  schema::Checked<schema::SchemaPtr> Parse(const State& state, const admin::v1::Schema& schema,
                                           std::string_view context);

  // Null unless it is parsed already.
  schema::SchemaPtr Find(const State& state, const SchemaKey& key);

  // Takes over what `after`, a copy of `before`, has parsed or used.
  void Adopt(const ParsedSchemas& before, const ParsedSchemas& after);

 private:
  struct Entry {
    // It tells the schema from one that was imported under the same id later.
    StoredPtr stored;
    // One of these two is set. A schema that cannot be parsed is not tried for each batch.
    schema::SchemaPtr parsed;
    std::shared_ptr<const schema::Problem> problem = nullptr;
    bool operator==(const Entry&) const = default;
  };
  // The schemas of one call. With it, one that is referenced along many paths is parsed once.
  using Visited = std::map<SchemaKey, schema::SchemaPtr>;

  schema::Checked<schema::SchemaPtr> Get(const State& state, const SchemaKey& key, int depth,
                                         Visited& visited);
  schema::Checked<schema::SchemaPtr> Parse(const State& state, const admin::v1::Schema& schema,
                                           std::string_view context, int depth, Visited& visited);
  // Valid until the next change.
  const Entry* FindEntry(const State& state, const SchemaKey& key);
  void Keep(const SchemaKey& key, Entry entry);

  size_t bytes_max_;
  // When the young generation has half of the memory, it replaces the old one.
  PersistentMap<SchemaKey, Entry> young_;
  PersistentMap<SchemaKey, Entry> old_;
  size_t young_bytes_ = 0;
};

}  // namespace weir::registry
