// SPDX-License-Identifier: Apache-2.0
// Bootstraps a secured cluster, and creates its first user and ACL. It runs the `weir` on the PATH,
// which takes the address and the credentials from the environment. It blocks.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::setup {

struct BootstrapRequest {
  // For `weir cluster init`.
  std::vector<std::string> options;
  std::string password_file;
  // A file that the attempts of one Job share, and that no later Job sees.
  std::string state_file;
};

// Changes nothing in a cluster that an earlier Job has bootstrapped: a user or an ACL that is
// missing there was deleted on purpose.
Result<void> Bootstrap(const BootstrapRequest& request);

}  // namespace weir::setup
