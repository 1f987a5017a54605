// SPDX-License-Identifier: Apache-2.0
// Decodes the records of one topic with one state of the registry, and notes which schemas they
// name. It owns all that it uses, so a job may take it to a work thread.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/schema/decoded_record.h"
#include "storage/features/schemas/core/parsed_schemas.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/state.h"
#include "storage/shard/record_schemas.h"

namespace weir::registry {

class SnapshotDecoder final : public schema::FieldDecoder {
 public:
  // It does not use the `denied` schemas.
  SnapshotDecoder(State state, ParsedSchemas parsed, const storage::TopicReader& reader,
                  std::set<SchemaKey> denied);

  std::optional<schema::DecodedField> Decode(const schema::Frame& frame,
                                             schema::Part part) override;

  const State& state() const { return state_; }
  const ParsedSchemas& parsed() const { return parsed_; }
  // The topic's default subjects, by schema::Part. They are empty without a topic.
  const std::array<std::string, 2>& subjects() const { return subjects_; }
  // Those that records have named, including the denied ones.
  const std::set<SchemaKey>& named() const { return named_; }
  int64_t miss_count() const override { return miss_count_; }
  int64_t foreign_miss_count() const override { return foreign_miss_count_; }
  bool HasSubject(schema::Part part) const override;

 private:
  struct Found {
    int32_t id = 0;
    bool is_outdated = false;
    ContextDoubt doubt = ContextDoubt::kNone;
    // Null if it is denied.
    schema::Checked<schema::SchemaPtr> schema;
  };

  // Valid until the next call.
  const Found* Find(const schema::SchemaId& id, schema::Part part);
  bool MayBeForeign(const schema::SchemaId& id, schema::Part part) const;

  const State state_;
  ParsedSchemas parsed_;
  std::array<std::string, 2> subjects_;
  const schema::JsonStyle style_;
  const int64_t until_ms_;
  const bool has_foreign_ids_;
  const std::set<SchemaKey> denied_;
  std::map<std::pair<schema::Part, schema::SchemaId>, Found> found_;
  std::set<SchemaKey> named_;
  int64_t miss_count_ = 0;
  int64_t foreign_miss_count_ = 0;
};

}  // namespace weir::registry
