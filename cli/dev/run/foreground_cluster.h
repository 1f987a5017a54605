// SPDX-License-Identifier: Apache-2.0
// `weir dev run`: one controller and one node, as children of this process.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/dev/dev_start.h"

namespace weir::cli {

struct RunOptions {
  // Without a folder, the data is temporary.
  DevOptions dev = {.folder = "", .controllers = 1, .nodes = 1};
  // As the node's --kafka_listen and --advertise_kafka.
  std::string listen;
  std::string advertise;
  // Where the node listens, apart from `listen`.
  std::string host = "127.0.0.1";
  std::optional<int> client_port;
  std::map<std::string, std::string> settings;
  // These are set only if the cluster has no value of its own.
  std::map<std::string, std::string> defaults;
  std::vector<std::string> manifests;
};

// Returns the exit code, when all processes have ended.
int RunInForeground(const Common& common, RunOptions options);

}  // namespace weir::cli
