// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/flag_values.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/values.h"

namespace weir::cloud {

std::unexpected<Error> BadFlag(std::string message) {
  return Fail(Error::Kind::kInvalid, std::move(message));
}

bool IsAlphanumericOr(std::string_view text, std::string_view others) {
  return std::ranges::all_of(
      text, [&](char c) { return std::isalnum(static_cast<uint8_t>(c)) || others.contains(c); });
}

Result<std::string> UrlIn(const char* variable, const std::string& text) {
  if (http::ParseBaseUrl(text.substr(0, text.find('?'))) && IsPrintableWord(text)) return text;
  return BadFlag(std::string(variable) + " must be an http or https URL without a user name");
}

Result<void> ReadPrefix(std::string_view text, BucketConfig& config) {
  // Stores allow 1,024 bytes for a whole key.
  constexpr size_t kPrefixBytesMax = 512;
  for (const std::string_view part : SplitAt(text, '/')) {
    if (part == "." || part == ".." || !IsAlphanumericOr(part, "._-=")) {
      return BadFlag("--bucket: the prefix cannot contain " + flags::Printable(part) +
                     "; use letters, digits and ._-= between slashes");
    }
    if (!part.empty()) config.prefix += std::string(part) + "/";
  }
  if (config.prefix.size() <= kPrefixBytesMax) return {};
  return BadFlag("--bucket: the prefix is longer than " + std::to_string(kPrefixBytesMax) +
                 " bytes");
}

Result<void> ReadEndpoint(const BucketFlags& flags, const std::string& default_url,
                          BucketConfig& config) {
  const auto endpoint = http::ParseBaseUrl(flags.endpoint.empty() ? default_url : flags.endpoint);
  if (!endpoint) {
    return BadFlag(
        "--bucket_endpoint must be https://HOST[:PORT] or http://HOST[:PORT], without a user name");
  }
  if (!flags.ca.empty() && !endpoint->is_https) {
    return BadFlag("--bucket_ca needs a --bucket_endpoint that begins with https://");
  }
  config.endpoint = *endpoint;
  return {};
}

Result<CredentialsFile> CredentialsFileIn(const std::string& text, std::string_view sources) {
  constexpr std::string_view kFile = "file:";
  const size_t hash = std::min(text.rfind('#'), text.size());
  if (text.starts_with(kFile) && hash > kFile.size()) {
    return CredentialsFile{text.substr(kFile.size(), hash - kFile.size()),
                           text.substr(std::min(hash + 1, text.size()))};
  }
  return BadFlag((text.empty() ? "--bucket needs --bucket_credentials: "
                               : "--bucket_credentials says where the keys are: ") +
                 std::string(sources));
}

}  // namespace weir::cloud
