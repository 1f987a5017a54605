// SPDX-License-Identifier: Apache-2.0
// `weir cert`: a certificate authority in a directory.
#pragma once

#include "cli/command/commands.h"

namespace weir::cli {

void AddCertCommands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
