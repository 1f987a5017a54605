// SPDX-License-Identifier: Apache-2.0
// Text as editors and shells save it: with a byte-order mark, in UTF-16, with CRLF or CR. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::cli {

// Bytes of another encoding stay as they are, so the caller checks the result.
std::string AsUtf8WithLf(std::string_view bytes);

}  // namespace weir::cli
