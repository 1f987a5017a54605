// SPDX-License-Identifier: Apache-2.0
// Finds and reads the files of `weir apply`, and the secrets that they name.
#pragma once

#include <string>
#include <vector>

#include "cli/manifest/format/parser.h"

namespace weir::cli::manifest {

// Each path is a file, a directory, or "-" for standard input. If the manifest `will_prune`, a file
// that may lack objects by accident is a mistake.
Manifest ReadManifest(const std::vector<std::string>& paths, bool will_prune);

Result<std::string> ReadSecret(const SecretReference& reference);

}  // namespace weir::cli::manifest
