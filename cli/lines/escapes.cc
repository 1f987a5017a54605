// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/escapes.h"

#include <absl/strings/escaping.h>

namespace weir::cli {

Result<std::string> Unescaped(std::string_view text) {
  std::string unescaped;
  if (absl::CUnescape({text.data(), text.size()}, &unescaped)) return unescaped;
  return Fail(Error::Kind::kInvalid,
              "'" + std::string(text) +
                  R"(' has an unknown escape: write \t, \n, \r, \0, \x1f, or \\ for a backslash)");
}

}  // namespace weir::cli
