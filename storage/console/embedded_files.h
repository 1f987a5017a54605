// SPDX-License-Identifier: Apache-2.0
// The files of //console:files, which embed_files.py compiles into the program.
#pragma once

#include <vector>

#include "storage/console/config.h"

namespace weir::console {

std::vector<StaticFile> EmbeddedFiles();

}  // namespace weir::console
