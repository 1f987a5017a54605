// SPDX-License-Identifier: Apache-2.0
// Decides whether a topic takes the schema that a record names, and remembers its decisions until
// it is cleared. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "common/schema/framing.h"
#include "storage/features/schemas/core/state.h"
#include "storage/features/schemas/validation/core/validation_rules.h"

namespace weir::registry {

// What a key or a value says of its schema.
struct SchemaClaim {
  schema::Part part = schema::Part::kValue;
  schema::SchemaId id;
  // What follows the id, if that can be read as Protobuf's message indexes. Only a subject that is
  // named after the record depends on it.
  std::optional<std::vector<int32_t>> indexes = {};

  auto operator<=>(const SchemaClaim&) const = default;
};

SchemaClaim ClaimOf(const schema::Frame& frame, schema::Part part, NameStrategy strategy);

struct Resolution {
  std::optional<schema::Problem> problem = {};
  // A later state may not have the problem.
  bool is_miss = false;
  // The schema is Protobuf and its subject is named after the message, but the claim names none.
  bool lacks_indexes = false;
  // The rules need the schema parsed, which has failed. That is not the fault of the record.
  bool is_unchecked = false;
  // An error must not quote the schema.
  bool is_hidden = false;
  SchemaKey key = {};
  // It is set if the rules check payloads.
  schema::SchemaPtr parsed = {};
  // The caller sets it when it has recorded this use of the schema.
  bool is_recorded = false;
};

class SchemaResolver {
 public:
  struct Sources {
    const ValidationRules& rules;
    const State& state;
    // It is called only if the rules need more than the id.
    std::function<schema::Checked<schema::SchemaPtr>(const SchemaKey&)> parse;
  };

  // The result is valid until the next call.
  Resolution& Resolve(const SchemaClaim& claim, const Sources& sources);
  void Clear() { resolved_.clear(); }

 private:
  Resolution& Remembered(const SchemaClaim& claim, const Sources& sources);

  std::map<SchemaClaim, Resolution> resolved_;
};

}  // namespace weir::registry
