// SPDX-License-Identifier: Apache-2.0
// The security flags that both services have.
#pragma once

#include "common/access/process/process_settings.h"
#include "common/flags/flags.h"

namespace weir::access {

// Also reads those that only the storage node defines.
Result<ProcessSettings> ReadSecurityFlags(ProcessDescription process, const flags::Loaded& loaded);

}  // namespace weir::access
