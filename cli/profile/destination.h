// SPDX-License-Identifier: Apache-2.0
// Which cluster a command is meant for: the first of --bootstrap, --profile, $WEIR_BOOTSTRAP,
// $WEIR_PROFILE, the cluster of `weir dev` in this folder, the profile in use, and the cluster of
// `weir dev` in a parent folder. One that is wrong or stopped is never passed over: the next may be
// in production.
#pragma once

#include <string>
#include <vector>

#include "cli/dev/processes/dev_folder.h"
#include "cli/dev/processes/dev_state.h"
#include "cli/profile/credentials.h"
#include "common/base/error.h"

namespace weir::cli {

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
  Credentials credentials = {};
  // The environment has a password or a token, but for another cluster that it names.
  bool ignores_environment_login = false;
  // Of `weir dev`; those of other clusters are not known before the cluster is asked.
  std::vector<std::string> controllers = {};
};

// kNotFound: nothing names a cluster. Its credentials are `options`, completed from the environment
// and from the profile or the dev cluster that chose it, never from one that did not.
Result<Destination> FindDestination(const std::string& bootstrap_flag,
                                    const std::string& profile_flag,
                                    const Credentials& options = {});

// The nodes of a dev cluster, as its admin.
Destination DestinationOf(const DevState& state);

// For a command whose arguments name the processes: `options`, completed from --profile and from
// the environment. The profile in use and the dev cluster may belong to other processes.
Result<Credentials> ExplicitCredentials(const std::string& profile_flag,
                                        const Credentials& options);

}  // namespace weir::cli
