// SPDX-License-Identifier: Apache-2.0
// Small files, written at once.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"

namespace weir::cli {

enum class Readers { kOwner, kAll };

// Makes its folder. A failure leaves the file as it was.
Result<void> WriteWholeFile(const std::string& path, std::string_view content, Readers readers);

}  // namespace weir::cli
