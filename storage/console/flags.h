// SPDX-License-Identifier: Apache-2.0
// Reads the --console_* flags, which storage/main.cc defines, and the file that one of them names.
#pragma once

#include "common/base/error.h"
#include "common/flags/flags.h"
#include "storage/console/config.h"

namespace weir::console {

// The result has no files. kInvalid, with the flag to change.
Result<Config> ReadFlags(const flags::Loaded& loaded);

}  // namespace weir::console
