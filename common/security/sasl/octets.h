// SPDX-License-Identifier: Apache-2.0
// Strings as the unsigned bytes that OpenSSL's functions take. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::security {

// Never null: to OpenSSL a null key is a missing key, not an empty one.
inline const unsigned char* Octets(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.empty() ? "" : text.data());
}

inline unsigned char* MutableOctets(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

}  // namespace weir::security
