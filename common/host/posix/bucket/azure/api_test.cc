// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "common/host/posix/bucket/azure/api.h"
#include "common/host/posix/bucket/azure/shared_key.h"
#include "common/host/posix/bucket/azure/tokens.h"

namespace weir::cloud::azure {
namespace {

using Kind = Operation::Kind;

const BucketConfig kContainer{.api = &Api(),
                              .account = "shop",
                              .name = "events",
                              .prefix = "p/",
                              .endpoint = {.is_https = true, .host = "shop.test", .port = 443}};
const Credentials kSas{.sas = "sv=1&sig=hunter2%3D"};

// The expected signature is from the tests of Microsoft's go-autorest.
TEST(SharedKey, MatchesTheExampleOfMicrosoft) {
  const HttpRequest request{.method = "GET",
                            .headers = {{"content-type", "application/json"},
                                        {"x-ms-date", "Wed, 23 Sep 2015 16:40:05 GMT"},
                                        {"x-ms-version", "2015-02-21"}}};
  EXPECT_EQ(SharedKeyAuthorization(request, {"golangrocksonazure", "/some/blob.dat"}, "YmFy"),
            "SharedKey golangrocksonazure:nYRqgbumDOTPs+Vv1FLH+hm0KPjwwt+Fmj/i16W+lO0=");
}

TEST(AzureRequest, UploadsABlockBlobWithItsDigest) {
  const Operation put{
      .kind = Kind::kPut, .key = "a b", .content = {Bytes::FromString("123456789")}};
  const HttpRequest request = Api().RequestFor(put, kContainer, kSas, UploadChecksum::kMd5, {0});
  EXPECT_EQ(request.url, "https://shop.test/events/p/a%20b?" + kSas.sas);
  EXPECT_EQ(request.headers, (Headers{{"content-md5", "JfnnlDI7RTiF9RgfG2JNCw=="},
                                      {"content-type", "application/octet-stream"},
                                      {"x-ms-blob-type", "BlockBlob"},
                                      {"x-ms-date", "Thu, 01 Jan 1970 00:00:00 GMT"},
                                      {"x-ms-version", "2020-10-02"}}));
}

TEST(AzureRequest, ListsAThousandBlobsFromAMarker) {
  const Operation list{.kind = Kind::kList, .groups_folders = true, .continuation = "2!m"};
  EXPECT_EQ(Api().RequestFor(list, kContainer, kSas, UploadChecksum::kMd5, {}).url,
            "https://shop.test/events?comp=list&delimiter=%2F&marker=2%21m&maxresults=1000"
            "&prefix=p%2F&restype=container&" +
                kSas.sas);
}

std::expected<Reply, Failure> Listed(const std::string& content) {
  return Interpret(
      {.kind = Kind::kList}, kContainer, kSas,
      {200, {}, "\xEF\xBB\xBF<EnumerationResults>" + content + "</EnumerationResults>"});
}

TEST(AzureResponse, ListsBlobsAndFoldersButNoDirectories) {
  const auto page = Listed(
      "<Blobs><Blob><Name>p/a</Name><Properties><Content-Length>3</Content-Length></Properties>"
      "</Blob><Blob><Name>p/d</Name><Properties><ResourceType>directory</ResourceType>"
      "<Content-Length>0</Content-Length></Properties></Blob>"
      "<BlobPrefix><Name>p/f/</Name></BlobPrefix></Blobs><NextMarker/>");
  EXPECT_THAT(page.value().listing.objects, testing::ElementsAre(host::ListedObject{"a", 3}));
  EXPECT_THAT(page->listing.folders, testing::ElementsAre("f/"));
  EXPECT_EQ(page->listing.continuation, "");
  EXPECT_EQ(Listed("<Blobs/><NextMarker>m</NextMarker>").value().listing.continuation, "m");
  EXPECT_FALSE(Listed("<Containers/><NextMarker/>"));
}

TEST(AzureResponse, SaysWhetherToRetryAndHidesTheSignature) {
  using enum Error::Kind;
  using enum Failure::Remedy;
  const std::vector<std::tuple<int, std::string, Error::Kind, Failure::Remedy>> cases = {
      {404, "BlobNotFound", kNotFound, kNone},
      {404, "ContainerNotFound", kInvalid, kNone},
      {404, "ResourceNotFound", kInvalid, kNone},
      {400, "Md5Mismatch", kUnavailable, kRetry},
      {500, "OperationTimedOut", kUnavailable, kRetry},
      {503, "ServerBusy", kUnavailable, kRetry},
      {401, "InvalidAuthenticationInfo", kReadOnly, kRenewCredentials},
      {403, "AuthorizationPermissionMismatch", kReadOnly, kNone},
      {409, "BlobArchived", kUnreadable, kNone},
  };
  for (const auto& [status, code, kind, remedy] : cases) {
    const std::string body =
        "<Error><Code>" + code + "</Code><Message>hunter2=\nRequestId:1</Message></Error>";
    const auto reply = Interpret({}, kContainer, kSas, {status, {}, body});
    ASSERT_FALSE(reply) << code;
    EXPECT_EQ(reply.error().error.kind, kind) << code;
    EXPECT_EQ(reply.error().remedy, remedy) << code;
    EXPECT_THAT(reply.error().error.message, testing::HasSubstr(code + " (***)"));
  }
}

TEST(AzureToken, ExpiresWhenItsIssuerSays) {
  const auto expiration = [](const std::string& fields) {
    const HttpResponse response{200, {}, R"({"access_token": "t", )" + fields + "}"};
    return ParseTokenResponse(response, "", {5000}).value().expiration;
  };
  EXPECT_EQ(expiration(R"("expires_in": "60", "expires_on": "9")"), WallTime{9000});
  EXPECT_EQ(expiration(R"("expires_in": 60)"), WallTime{65'000});
}

}  // namespace
}  // namespace weir::cloud::azure
