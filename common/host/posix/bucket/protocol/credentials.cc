// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/credentials.h"

#include <algorithm>
#include <cctype>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/flags/values.h"

namespace weir::cloud {

std::string_view WithoutPrefix(std::string_view text, std::string_view prefix) {
  return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
}

std::vector<std::string> LinesOf(std::string_view text) {
  std::vector<std::string> lines;
  for (const std::string_view part : SplitAt(text, '\n')) {
    std::string line = flags::Unquoted(part);
    if (!line.empty() && line[0] != '#' && line[0] != ';') lines.push_back(std::move(line));
  }
  return lines;
}

std::string PlainName(std::string_view name) {
  std::string plain = LowerCase(name);
  std::erase_if(plain, [](unsigned char c) { return std::isalnum(c) == 0; });
  return plain;
}

bool IsPrintableWord(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

std::string Sanitized(std::string text, const std::vector<std::string>& secrets) {
  constexpr std::string_view kMask = "***";
  for (const std::string& secret : secrets) {
    if (secret.empty()) continue;
    for (size_t at = text.find(secret); at != std::string::npos; at = text.find(secret, at)) {
      text.replace(at, secret.size(), kMask);
      at += kMask.size();
    }
  }
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return Excerpt(text, kQuotedBytesMax);
}

}  // namespace weir::cloud
