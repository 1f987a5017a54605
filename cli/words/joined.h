// SPDX-License-Identifier: Apache-2.0
// Words in a row.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

inline std::string Joined(const std::vector<std::string>& words, std::string_view between = ",") {
  std::string text;
  for (const std::string& word : words) {
    if (&word != words.data()) text += between;
    text += word;
  }
  return text;
}

}  // namespace weir::cli
