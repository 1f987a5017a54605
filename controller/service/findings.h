// SPDX-License-Identifier: Apache-2.0
// What needs a hand in a cluster, in words that say which, and what to do. Pure.
//
// Unhealthy is what is refused, or missing for the case that something fails; whoever waits for a
// cluster waits until there is none of that. The rest is a warning. Another kind of finding is
// another function in the list of findings.cc.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "controller/decide/clocks.h"
#include "controller/decide/commands.h"
#include "controller/decide/degradation.h"
#include "controller/decide/outcomes.h"
#include "controller/quorum/quorum.h"
#include "proto/admin/admin.pb.h"
#include "proto/node/health.pb.h"
#include "proto/node/session.pb.h"

namespace weir::service {

// Longer than a controller that lives is ever silent.
inline constexpr Duration kAway = std::chrono::seconds(1);

// As the active controller knows it.
struct HealthFacts {
  metadata::Image image;
  quorum::Quorum::Description quorum;
  // Whoever has not got this far has lacked it for a while.
  LogIndex settled;
  // Of the nodes that have a session, what they say of their disks.
  std::map<NodeId, std::vector<node::v1::Disk>> disks;
  decide::DrainStepped draining;
  decide::Clocks::Comparison clocks;
  // What this controller supports, and what each of the others that were asked has said.
  std::vector<metadata::FeatureRange> features;
  std::vector<decide::ControllerFeatures> others;
  std::vector<node::v1::HealthReport> reports = {};
  std::vector<node::v1::SecurityReport> security = {};
  WallTime now = {};
  std::vector<decide::Diagnosis> diagnoses = {};
  std::vector<NodeId> with_outdated_controllers = {};
  // Of the controllers that have just responded.
  std::map<ControllerId, node::v1::ControllerDisk> controller_disks = {};
  // These nodes have connected, and have no session until their registrations commit.
  std::set<NodeId> registering = {};
  // As in decide::LogsCompared.
  std::map<PartitionId, Offset> unrecorded_losses = {};
};

using Findings = std::vector<admin::v1::Finding>;
using FindProblems = void (*)(const HealthFacts& facts, Findings& findings);

// The worst first.
Findings Examine(const HealthFacts& facts, const std::vector<FindProblems>& of_features);

// Words of another process as a message may carry them: what is no UTF-8, or does not print, is
// '?'.
std::string Legible(const std::string& bytes, size_t bytes_max = 200);

}  // namespace weir::service
