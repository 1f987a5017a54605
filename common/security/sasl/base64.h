// SPDX-License-Identifier: Apache-2.0
// Base64 (RFC 4648). Decoding accepts only what encoding produces. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::security {

std::string EncodeBase64(std::string_view bytes);
std::optional<std::string> DecodeBase64(std::string_view text);

// The URL-safe alphabet, without padding, as JSON Web Tokens use it.
std::string EncodeBase64Url(std::string_view bytes);
std::optional<std::string> DecodeBase64Url(std::string_view text);

}  // namespace weir::security
