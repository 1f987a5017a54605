// SPDX-License-Identifier: Apache-2.0
// Turns a command into the records that carry it out. The log's leader runs this on its strand, so
// it parses nothing. A command that has been carried out already yields no records. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/features/schemas/core/state.h"

namespace weir::registry {

inline constexpr size_t kVersionsMax = 10'000;

using Command = node::v1::SchemaCommand;

struct Decision {
  // Without its position.
  node::v1::SchemaResult result;
  std::vector<Record> records = {};
};

struct DecisionLimits {
  // A command that would take State::bytes above this is rejected.
  size_t bytes_max = 0;
  // The cluster is being restored. Pages of a backup are taken only then, and new versions never.
  bool is_restoring = false;
  // The name of a mirror that copies another registry, which then chooses all ids and versions.
  std::string mirror = {};
  // A mirror copies or has copied records, which carry the ids of another registry.
  bool has_foreign_records = false;
  uint64_t id_salt = 0;
};

// Applies the decision's records to `state`, which a rejected command leaves as it was.
Decision Decide(const Command& command, const DecisionLimits& limits, WallTime now, State& state);

// Names the versions that a request deletes, so that repeating the command deletes no others.
Outcome<Command> PlanDeletion(const State& state, const std::string& subject, int32_t version,
                              bool is_permanent);

// Checks the values of a request, and puts its scope and its JSON into their canonical form.
Outcome<Command> PlanUpdate(admin::v1::UpdateSchemaSettingsRequest request);

}  // namespace weir::registry
