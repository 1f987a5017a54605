// SPDX-License-Identifier: Apache-2.0
// A client's schema, prepared for a lookup or a registration, and compared with earlier versions.
// This is the slow part of both, and runs on a work thread of the client's node. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/features/schemas/core/parsed_schemas.h"
#include "storage/features/schemas/core/queries.h"

namespace weir::registry {

enum class TextForm : uint8_t {
  kPrinted,
  kNormalized,
  // For an import. No annotation is added.
  kVerbatim,
  // The same, even if it is empty or its references lead nowhere.
  kCopied,
};

struct Candidate {
  node::v1::StoredSchema stored;
  // An imported schema is stored even if Weir cannot parse it.
  schema::Checked<schema::SchemaPtr> parsed;
  // The client gave metadata or rules.
  bool is_annotated = false;
};

// It adds the annotations that the subject's latest version and its settings give a new one.
Outcome<Candidate> Prepare(const State& state, ParsedSchemas& parsed, const std::string& subject,
                           admin::v1::Schema schema, TextForm form,
                           Deleted deleted = Deleted::kHidden);

// What a schema must satisfy unless it is imported, or the subject has it already. It may keep a
// flaw of the subject's latest version.
Outcome<void> CheckAsNew(const State& state, ParsedSchemas& parsed, const std::string& subject,
                         const Candidate& candidate);
// What Weir cannot do with the records of a schema. Empty if it can do everything.
std::string LimitationOf(const schema::Checked<schema::SchemaPtr>& parsed);

// The versions that the subject's settings compare a new one with, the newest first.
std::vector<FoundVersion> VersionsToCompare(const State& state, const std::string& subject,
                                            const Candidate& candidate);

using Incompatibility = admin::v1::TestCompatibilityResponse::Incompatibility;

// In the directions that `settings` ask for.
std::vector<Incompatibility> Compare(const State& state, ParsedSchemas& parsed,
                                     const Settings& settings, const Candidate& candidate,
                                     const FoundVersion& earlier);

// Such as "version 2: Order.id: the reason; the cure".
std::string TextOf(const Incompatibility& incompatibility);
// Confluent's names, such as BACKWARD_TRANSITIVE and READONLY.
std::string NameOf(Settings::Compatibility compatibility);
std::string NameOf(Settings::Mode mode);

}  // namespace weir::registry
