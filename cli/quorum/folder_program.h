// SPDX-License-Identifier: Apache-2.0
// What touches a controller's folder is done by `weir-inspect`, for this program links neither a
// service nor RocksDB.
#pragma once

#include <string>
#include <vector>

namespace weir::cli {

// This process becomes the other: its output and its code are ours. Returns only if it cannot.
int BecomeFolderProgram(std::vector<std::string> words);

}  // namespace weir::cli
