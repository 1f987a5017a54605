// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/s3/api.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/host/posix/bucket/protocol/response.h"
#include "common/host/posix/bucket/s3/signature.h"

namespace weir::cloud::s3 {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using Kind = Operation::Kind;
using Remedy = Failure::Remedy;

// The examples of "Signature Calculations for the Authorization Header" in S3's API reference.
const Credentials kExampleKeys{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
constexpr WallTime kExampleTime{1'369'353'600'000};

BucketConfig ExampleBucket(const std::string& prefix = "") {
  return {.api = &Api(),
          .name = "examplebucket",
          .prefix = prefix,
          .region = "us-east-1",
          .endpoint = {.is_https = true, .host = "s3.amazonaws.com", .port = 443},
          .addressing = Addressing::kVirtualHost};
}

std::string AuthorizationOf(RequestToSign request) {
  request.headers["host"] = "examplebucket.s3.amazonaws.com";
  return Sign(request, kExampleKeys, "us-east-1", kExampleTime).at("authorization");
}

TEST(Signature, MatchesTheExamplesOfAws) {
  const HttpRequest get =
      Api().RequestFor({.key = "test.txt", .range = host::ByteRange{0, 10}}, ExampleBucket(),
                       kExampleKeys, UploadChecksum::kCrc32c, kExampleTime);
  EXPECT_EQ(get.url, "https://examplebucket.s3.amazonaws.com/test.txt");
  EXPECT_EQ(get.headers.at("authorization"),
            "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
            "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, "
            "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  const Headers put = {
      {"date", "Fri, 24 May 2013 00:00:00 GMT"},
      {"x-amz-content-sha256", "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072"},
      {"x-amz-storage-class", "REDUCED_REDUNDANCY"}};
  EXPECT_THAT(AuthorizationOf({"PUT", EncodePath("/test$file.text"), "", put}),
              EndsWith("98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"));
  EXPECT_THAT(AuthorizationOf({"GET", "/", EncodeQuery({{"lifecycle", ""}}), {}}),
              EndsWith("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"));
  EXPECT_THAT(AuthorizationOf({"GET", "/", EncodeQuery({{"prefix", "J"}, {"max-keys", "2"}}), {}}),
              EndsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST(S3Request, NamesTheBucketInThePathOrTheHost) {
  BucketConfig bucket = ExampleBucket("p/");
  const auto list = [&] {
    return Api().RequestFor({.kind = Kind::kList, .key = "a/", .groups_folders = true}, bucket,
                            {"id", "secret", "token"}, UploadChecksum::kCrc32c, kExampleTime);
  };
  const std::string query = "?delimiter=%2F&list-type=2&prefix=p%2Fa%2F";
  EXPECT_EQ(list().url, "https://examplebucket.s3.amazonaws.com/" + query);
  bucket.addressing = Addressing::kPath;
  bucket.endpoint = {.host = "::1", .port = 9000};
  EXPECT_EQ(list().url, "http://[::1]:9000/examplebucket" + query);
  EXPECT_EQ(list().headers.at("host"), "[::1]:9000");
  EXPECT_THAT(list().headers.at("authorization"), HasSubstr(";x-amz-security-token,"));
}

std::expected<Reply, Failure> Interpreted(const Operation& operation, HttpResponse response) {
  return Interpret(operation, ExampleBucket("p/"), {"id", "secret", "hunter2"},
                   std::move(response));
}

HttpResponse ErrorResponse(int status, const std::string& code, const std::string& more = "") {
  return {.status = status, .body = "<Error><Code>" + code + "</Code>" + more + "</Error>"};
}

TEST(S3Response, SaysWhatToFixAndWhetherToRetry) {
  using enum Error::Kind;
  struct Case {
    HttpResponse response;
    Error::Kind kind;
    Remedy remedy;
    std::string advice;
  };
  const std::vector<Case> cases = {
      {ErrorResponse(403, "AccessDenied"), kReadOnly, Remedy::kNone, "need s3:PutObject"},
      {ErrorResponse(403, "RequestTimeTooSkewed"), kUnavailable, Remedy::kNone, "clocks"},
      {ErrorResponse(404, "NoSuchBucket"), kInvalid, Remedy::kNone, "create the bucket"},
      {ErrorResponse(400, "AuthorizationHeaderMalformed", "<Region>eu-west-1</Region>"), kInvalid,
       Remedy::kNone, "set --bucket_region=eu-west-1"},
      {{301, {{"x-amz-bucket-region", "eu-west-2"}}}, kInvalid, Remedy::kNone, "=eu-west-2"},
      {ErrorResponse(400, "ExpiredToken", "<Message>hunter2\n\xC3\xA4</Message>"), kReadOnly,
       Remedy::kRenewCredentials, "ExpiredToken (***   )"},
      {ErrorResponse(400, "RequestTimeout"), kUnavailable, Remedy::kRetry, "400 RequestTimeout"},
      {ErrorResponse(400, "BadDigest", "<Message>checksum</Message>"), kUnavailable, Remedy::kRetry,
       "in transit"},
      {ErrorResponse(400, "InvalidArgument", "<Message>No x-amz-checksum</Message>"), kInvalid,
       Remedy::kUseMd5, "InvalidArgument"},
      {ErrorResponse(307, "TemporaryRedirect"), kUnavailable, Remedy::kRetry, "307"},
      {ErrorResponse(400, "InvalidArgument", "<Details>why</Details>"), kInvalid, Remedy::kNone,
       "why"},
      {{429}, kUnavailable, Remedy::kRetry, "429"},
      {{502, {}, "<html>"}, kUnavailable, Remedy::kRetry, "502"},
      {{413}, kInvalid, Remedy::kNone, "32 MiB"},
      {{200, {}, "<html>"}, kUnavailable, Remedy::kNone, "no ETag"},
  };
  for (const Case& each : cases) {
    const auto reply = Interpreted({.kind = Kind::kPut}, each.response);
    ASSERT_FALSE(reply) << each.advice;
    EXPECT_THAT(reply.error().error.message, HasSubstr(each.advice));
    EXPECT_EQ(reply.error().error.kind, each.kind) << each.advice;
    EXPECT_EQ(reply.error().remedy, each.remedy) << each.advice;
  }
}

TEST(S3Response, MeansAMissingObjectOnlyWithTheCodeOfS3) {
  EXPECT_EQ(Interpreted({}, ErrorResponse(404, "NoSuchKey")).error().error.kind,
            Error::Kind::kNotFound);
  EXPECT_EQ(Interpreted({}, {404, {}, "no route"}).error().error.kind, Error::Kind::kUnavailable);
  EXPECT_TRUE(Interpreted({.kind = Kind::kDelete}, ErrorResponse(404, "NoSuchKey")));
  EXPECT_FALSE(Interpreted({.kind = Kind::kDelete}, ErrorResponse(404, "NoSuchBucket")));
}

TEST(S3Response, MustBeTheRequestedRange) {
  const auto accepts = [](int status, const std::string& bounds, const std::string& body) {
    return Interpreted({.range = host::ByteRange{2, 3}},
                       {status, {{"content-range", bounds}}, body})
        .has_value();
  };
  EXPECT_TRUE(accepts(206, "bytes 2-4/10", "234"));
  EXPECT_TRUE(accepts(206, "bytes 2-3/4", "23"));
  EXPECT_FALSE(accepts(206, "bytes 2-3/10", "23"));
  EXPECT_FALSE(accepts(206, "bytes 0-2/10", "012"));
  EXPECT_FALSE(accepts(206, "bytes 2-4/10", "23"));
  EXPECT_FALSE(accepts(200, "", "012"));
}

TEST(S3Response, MustBeACompleteListingOfThePrefix) {
  const auto listed = [](const std::string& entries) {
    return Interpreted({.kind = Kind::kList},
                       {200, {}, "<ListBucketResult>" + entries + "</ListBucketResult>"});
  };
  EXPECT_THAT(listed("<Contents><Key>p/a&amp;b</Key><Size>3</Size></Contents>"
                     "<Contents><Key>p/folder/</Key><Size>0</Size></Contents>")
                  .value()
                  .listing.objects,
              testing::ElementsAre(host::ListedObject{"a&b", 3}));
  EXPECT_FALSE(listed("<Contents><Key>other/a</Key><Size>3</Size></Contents>"));
  EXPECT_FALSE(listed("<Contents><Key>p/a</Key><Size>-3</Size></Contents>"));
  EXPECT_FALSE(listed("<IsTruncated>true</IsTruncated>"));
  EXPECT_EQ(listed("<Contents>").error().remedy, Remedy::kRetry);
  EXPECT_FALSE(Interpreted({.kind = Kind::kList}, {200, {}, "<ListAllMyBucketsResult/>"}));
}

}  // namespace
}  // namespace weir::cloud::s3
