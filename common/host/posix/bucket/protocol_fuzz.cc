// SPDX-License-Identifier: Apache-2.0
// Whatever a store responds or a file holds, messages stay short and keys stay fit for a header.
#include <glog/logging.h>

#include <string>
#include <string_view>

#include "common/host/posix/bucket/azure/account_keys.h"
#include "common/host/posix/bucket/azure/api.h"
#include "common/host/posix/bucket/azure/tokens.h"
#include "common/host/posix/bucket/bucket_flags.h"
#include "common/host/posix/bucket/protocol/response.h"
#include "common/host/posix/bucket/s3/access_keys.h"
#include "common/host/posix/bucket/s3/api.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr size_t kMessageBytesMax = 1000;

void Feed(std::string_view input) {
  const std::string text(input);
  for (const auto& keys : {cloud::s3::ParseCredentials(input), cloud::s3::ParseStsResponse(input),
                           cloud::azure::ParseCredentials(input, "shop"),
                           cloud::azure::ParseTokenResponse({200, {}, text}, "", {})}) {
    if (keys) CHECK(cloud::IsPrintableWord(keys->access_key_id + keys->session_token + keys->sas));
    if (!keys) CHECK_LE(keys.error().message.size(), kMessageBytesMax);
  }
  for (const cloud::StoreApi* api : {&cloud::s3::Api(), &cloud::azure::Api()}) {
    const cloud::BucketConfig bucket{.api = api, .name = "weir", .prefix = "p/", .region = "r"};
    for (const int status : {200, 400}) {
      const auto reply = cloud::Interpret({.kind = cloud::Operation::Kind::kList}, bucket,
                                          {"id", "secret", "token"}, {status, {}, text});
      if (!reply) CHECK_LE(reply.error().error.message.size(), kMessageBytesMax);
    }
  }
  const auto config =
      cloud::ParseBucketFlags({.bucket = text, .endpoint = "http://store", .credentials = "file:k"},
                              [](const char*) { return std::string(); });
  if (config) CHECK(cloud::IsPrintableWord(config->value().Location()));
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"<?xml version=\"1.0\"?><ListBucketResult><IsTruncated>true</IsTruncated>"
                    "<NextContinuationToken>a</NextContinuationToken><Contents><Key>p/a&amp;</Key>"
                    "<Size>1</Size></Contents><CommonPrefixes><Prefix>p/b/</Prefix>"
                    "</CommonPrefixes></ListBucketResult>",
                    "<Error><Code>X</Code><Message>token</Message><Region>q</Region></Error>",
                    "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>a</AccessKeyId>"
                    "<SecretAccessKey>s</SecretAccessKey><Expiration>2026-01-01T00:00:00Z"
                    "</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>",
                    "[profile a]\r\nexport AWS_ACCESS_KEY_ID='a'\nsecret_key: s\n[b]\ntoken=t",
                    "Access key ID,Secret access key\na,s\n",
                    R"({"AccessKey": {"AccessKeyId": "a", "SecretAccessKey": "s", "n": [1]}})",
                    "<EnumerationResults><Blobs><Blob><Name>p/a</Name><Properties><Content-Length>1"
                    "</Content-Length></Properties></Blob></Blobs></EnumerationResults>",
                    "AccountName=shop;SharedAccessSignature=?sv=1&sig=a+b",
                    R"({"access_token": "t", "expires_in": 1, "value": "key=YmFy"})",
                    "azure://shop/weir/a", "s3://weir/a/b"},
          .feed = Feed,
          .bytes_per_byte_max = 256,
          .inputs = 5000};
}

}  // namespace weir::fuzz
