// SPDX-License-Identifier: Apache-2.0
// JSON's values as YAML, which parsers of 1.1 and of 1.2 read back as the same values.
#pragma once

#include <string>

#include "cli/output/listing.h"

namespace weir::cli {

std::string YamlOf(const Json& value);

}  // namespace weir::cli
