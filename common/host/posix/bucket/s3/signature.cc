// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/s3/signature.h"

#include <array>
#include <ranges>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/scram_keys.h"
#include "common/text/rfc3339.h"

namespace weir::cloud::s3 {
namespace {

constexpr auto kSha256 = security::ScramMechanism::kSha256;

std::string Sha256Hex(std::string_view text) { return LowerHex(security::Hash(kSha256, text)); }

}  // namespace

Headers Sign(RequestToSign request, const Credentials& credentials, const std::string& region,
             WallTime now) {
  Headers& headers = request.headers;
  const std::string time = FormatUtc(now, "%Y%m%dT%H%M%SZ");
  const std::string day = time.substr(0, time.find('T'));
  headers["x-amz-date"] = time;
  headers.emplace("x-amz-content-sha256", Sha256Hex(""));
  if (!credentials.session_token.empty()) {
    headers["x-amz-security-token"] = credentials.session_token;
  }

  std::string canonical = request.method + "\n" + request.path + "\n" + request.query + "\n";
  for (const auto& [name, value] : headers) canonical += name + ":" + value + "\n";
  const std::string names = Joined(std::views::keys(headers), ";");
  canonical += "\n" + names + "\n" + headers["x-amz-content-sha256"];

  std::string key = "AWS4" + credentials.secret_access_key;
  for (const std::string& part : std::array<std::string, 4>{day, region, "s3", "aws4_request"}) {
    key = security::Hmac(kSha256, key, part);
  }
  const std::string scope = day + "/" + region + "/s3/aws4_request";
  const std::string text = "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + Sha256Hex(canonical);
  headers["authorization"] = "AWS4-HMAC-SHA256 Credential=" + credentials.access_key_id + "/" +
                             scope + ", SignedHeaders=" + names +
                             ", Signature=" + LowerHex(security::Hmac(kSha256, key, text));
  return std::move(headers);
}

}  // namespace weir::cloud::s3
