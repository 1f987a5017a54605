// SPDX-License-Identifier: Apache-2.0
// Builds a message from anything that can be written to a stream.
#pragma once

#include <sstream>
#include <string>

namespace weir {

template <class... Parts>
std::string Concat(const Parts&... parts) {
  std::ostringstream out;
  (out << ... << parts);
  return std::move(out).str();
}

}  // namespace weir
