// SPDX-License-Identifier: Apache-2.0
// Files of deploy/, as they were when this program was built.
#pragma once

#include <string_view>
#include <vector>

namespace weir::cli {

struct EmbeddedFile {
  // Without its folder.
  std::string_view name;
  std::string_view text;
};

std::vector<EmbeddedFile> Dashboards();
std::vector<EmbeddedFile> Alerts();

}  // namespace weir::cli
