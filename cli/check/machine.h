// SPDX-License-Identifier: Apache-2.0
// What the kernel says of this machine, to this user.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/time.h"

namespace weir::cli {

struct Machine {
  struct Folder {
    std::string path;
    // Why nothing can be written and synced there; empty: it can.
    std::string failure;
    uint64_t device = 0;
    // The magic number of statfs(2).
    int64_t file_system = 0;
    int64_t free_bytes = 0;
    int64_t total_bytes = 0;
    // The median of small writes, each synced.
    Duration sync{};
  };
  struct Port {
    std::string endpoint;
    // Why nobody can listen there; empty: somebody can.
    std::string failure;
  };

  // The hard limit, up to which a service raises its own.
  uint64_t open_files = 0;
  std::optional<int64_t> file_bytes_max;
  // Of the machine, or of this control group if that is less.
  int64_t memory_bytes = 0;
  WallTime now;
  // Nothing: the kernel does not say.
  std::optional<bool> is_clock_synchronized;
  std::vector<Folder> folders;
  std::vector<Port> ports;
};

// Leaves nothing behind: for a folder that is not there, the one that would hold it is tried.
Machine ExamineMachine(const std::vector<std::string>& folders,
                       const std::vector<std::string>& endpoints);

}  // namespace weir::cli
