// SPDX-License-Identifier: Apache-2.0
// Which cluster a command is meant for: the first of --bootstrap, --profile, $WEIR_BOOTSTRAP,
// $WEIR_PROFILE, the cluster of `weir dev` in this folder, and the profile in use. One that is
// wrong or stopped is never passed over: the next may be in production.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::cli {

inline constexpr char kDevFolder[] = ".weir";
inline constexpr char kDevIsStopped[] =
    "the cluster in .weir does not run: start it with weir dev start, or name another one with "
    "--bootstrap or --profile";

struct Destination {
  std::vector<std::string> endpoints;
  // The flag or the variable, kDevFolder, or "weir profile use".
  std::string chosen_by;
  // May be empty.
  std::string profile;
  // Of `weir dev`. Where a copied folder's cluster does not run, the original's may answer in its
  // place.
  bool is_stopped = false;
};

// kNotFound: nothing names a cluster.
Result<Destination> FindDestination(const std::string& bootstrap_flag,
                                    const std::string& profile_flag);

}  // namespace weir::cli
