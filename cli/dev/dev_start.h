// SPDX-License-Identifier: Apache-2.0
// `weir dev start`: a new cluster in a folder, or the one that is there, again. What is asked of an
// existing one and cannot be followed is refused.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/command/cluster.h"
#include "cli/dev/processes/dev_bucket.h"
#include "cli/dev/processes/dev_ports.h"
#include "cli/dev/processes/dev_process.h"
#include "cli/dev/processes/dev_words.h"

namespace weir::cli {

struct DevOptions {
  std::string folder = ".weir";
  // Of a new cluster three each.
  std::optional<int> controllers;
  std::optional<int> nodes;
  // Of the first node's listener for Kafka's clients; the others have the next ones.
  std::optional<int> kafka_port;
  // The same for the web console.
  std::optional<int> console_port;
  // The same for the schema registry.
  std::optional<int> schema_registry_port;
  bool force = false;
  bool secure = false;
  bool auto_create_topics = false;
  DevBucketFlags bucket;
  std::string binaries;
  std::vector<std::string> processes;
  // Restart: those that do not run.
  bool killed = false;

  std::string absolute_folder() const;
  DevPlace place() const;
  PortsAsked ports() const { return {kafka_port, place(), console_port, schema_registry_port}; }
};

int StartDev(const Common& common, const DevOptions& options);

// Those of one kind that run.
std::vector<DevProcess> Running(const DevState& state, bool of_controllers);
// Nodes first: they hand their partitions over, for which they need the controllers.
void EndAll(const DevState& state);
// Returns whether a cluster was still running in a deleted directory of that name.
bool EndDeletedCluster(const DevOptions& options);

}  // namespace weir::cli
