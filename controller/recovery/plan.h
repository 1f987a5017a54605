// SPDX-License-Identifier: Apache-2.0
// What a quorum of one begins with after the others were lost, from what the survivor holds and the
// storage nodes know (decision 15). Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/metadata/image.h"

namespace weir::recovery {

struct Survivor {
  ControllerId id;
  // With all of its log applied: nobody knows any more how much of that was committed.
  metadata::Image image;
  LogIndex snapshot;
  // Of the entries after the snapshot.
  std::map<LogIndex, Term> terms;
  // The latest that it has heard of.
  Term term;
  // Only if no controller is left, and a new one takes the nodes' metadata: its address.
  std::string new_endpoint = {};
};

// A storage node that has answered.
struct Witness {
  std::string endpoint;
  // 0: it has heard no controller since it started, and has forgotten what it acted upon.
  LogIndex applied;
  LogIndex mark;
  std::string active_controller;
};

struct Evidence {
  Survivor survivor;
  std::map<NodeId, Witness> witnesses;
  // The newest that any of them has.
  std::optional<metadata::Image> nodes_image;
  // Other members of the quorum that answer, with the folders that they had.
  std::vector<metadata::Voter> running;
};

struct Plan {
  // What it goes on from.
  metadata::Image known;
  bool is_from_nodes = false;
  metadata::Image recovered;
  // Partitions that the longest log is to lead.
  size_t doubted = 0;
};

// The survivor becomes the only voter, as `directory`: to the lost ones it is a stranger then.
// Refused while anything of the old quorum runs.
Result<Plan> PlanRecovery(const Evidence& evidence, DirectoryId directory);

// For whoever must consent: what is held, what is done, and what may be lost.
std::string Explain(const Evidence& evidence, const Plan& plan);

}  // namespace weir::recovery
