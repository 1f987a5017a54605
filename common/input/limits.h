// SPDX-License-Identifier: Apache-2.0
// What each kind of file holds, and how large it may be. docs/reference/limits.md lists them for
// users.
#pragma once

#include <cstddef>
#include <string_view>

namespace weir::input {

enum class Content {
  // It is decoded with DecodeText, and refused if that fails.
  kText,
  // The same, but what is not text is left to the parser: a revocation list may be DER, and OpenSSL
  // writes names in Latin-1 between PEM blocks.
  kTextOrBytes,
  kBytes,
};

struct Limit {
  // It completes the words "the limit for".
  std::string_view kind;
  size_t bytes_max = 0;
  Content content = Content::kText;
};

inline constexpr Limit kManifest{"a manifest", 16 << 20};
inline constexpr Limit kPem{"a PEM file", 4 << 20, Content::kTextOrBytes};
// UTF-16 and CRLF make a file up to four times as large as its schema.
inline constexpr Limit kSchema{"a schema's file", 4 << 20};
inline constexpr Limit kRules{"a file of rules", 16 << 20};
inline constexpr Limit kConfig{"a configuration file", 1 << 20};
inline constexpr Limit kProfiles{"the profiles", 1 << 20};
inline constexpr Limit kSecret{"a password or token", 1 << 20};
// Protobuf cannot parse more.
inline constexpr Limit kSnapshot{"a snapshot", size_t{2} << 30, Content::kBytes};
// What Weir's own programs and the kernel write for `weir` to read.
inline constexpr Limit kState{"a file of state", 16 << 20, Content::kBytes};

}  // namespace weir::input
