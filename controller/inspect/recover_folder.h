// SPDX-License-Identifier: Apache-2.0
// `weir quorum recover`, on a real folder and with a person to ask. Blocks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/host/posix/transport_security.h"
#include "controller/recovery/recovery.h"

namespace weir::inspect {

struct RecoverOptions {
  std::string folder;
  // Storage nodes to ask beside those that the folder names.
  std::vector<std::string> nodes;
  bool is_dry_run = false;
  bool has_consent = false;
  host::TransportSecurity security = {};
  std::optional<recovery::NewController> newcomer = {};
};

Result<void> RecoverFolder(const RecoverOptions& options);

}  // namespace weir::inspect
