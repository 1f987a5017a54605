// SPDX-License-Identifier: Apache-2.0
// Flags and credentials as people write them. Nothing here connects anywhere.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "common/host/posix/bucket/bucket_flags.h"
#include "common/host/posix/bucket/s3/access_keys.h"

namespace weir::cloud {
namespace {

using testing::HasSubstr;
using Variables = std::map<std::string, std::string>;

Result<std::optional<BucketConfig>> Parsed(const BucketFlags& flags, Variables variables = {}) {
  return ParseBucketFlags(flags, [&](const char* name) { return variables[name]; });
}

BucketConfig Accepted(const BucketFlags& flags, const Variables& variables = {}) {
  return Parsed(flags, variables).value().value();
}

TEST(BucketFlags, AreOptional) { EXPECT_FALSE(Parsed({}).value().has_value()); }

TEST(BucketFlags, DeriveTheEndpointFromTheRegion) {
  const BucketConfig aws = Accepted({.bucket = "s3://logs//a/b/", .credentials = "file:/k#dev"},
                                    {{"AWS_REGION", "eu-west-1"}});
  EXPECT_EQ(aws.Location(), "s3://logs/a/b");
  EXPECT_EQ(aws.prefix, "a/b/");
  EXPECT_EQ(aws.endpoint.Origin(), "https://s3.eu-west-1.amazonaws.com");
  EXPECT_EQ(aws.addressing, Addressing::kVirtualHost);
  EXPECT_EQ(std::get<CredentialsFile>(aws.credentials).path, "/k");
  EXPECT_EQ(std::get<CredentialsFile>(aws.credentials).profile, "dev");
  EXPECT_EQ(Accepted({.bucket = "s3://a.b", .region = "r", .credentials = "file:k"}).addressing,
            Addressing::kPath);
}

TEST(BucketFlags, NeedNoRegionWithAnEndpoint) {
  const BucketConfig config = Accepted(
      {.bucket = "s3://logs", .endpoint = "http://minio:9000/", .credentials = "environment"},
      {{"AWS_ACCESS_KEY_ID", "id"}, {"AWS_SECRET_ACCESS_KEY", "secret"}});
  EXPECT_EQ(config.Location(), "s3://logs");
  EXPECT_EQ(config.region, "us-east-1");
  EXPECT_EQ(config.addressing, Addressing::kPath);
  EXPECT_EQ(std::get<Credentials>(config.credentials), (Credentials{"id", "secret"}));
}

TEST(BucketFlags, TakeTheEndpointsOfCredentialsFromTheEnvironment) {
  const auto source = [](const std::string& name) {
    return Accepted({.bucket = "s3://logs", .region = "r", .credentials = name},
                    {{"AWS_ROLE_ARN", "role"},
                     {"AWS_WEB_IDENTITY_TOKEN_FILE", "/jwt"},
                     {"AWS_ENDPOINT_URL_STS", "http://127.0.0.1:1"},
                     {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:2/keys?id=1"},
                     {"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://[::1]:3/"}})
        .credentials;
  };
  EXPECT_EQ(std::get<WebIdentity>(source("web-identity")).sts_url, "http://127.0.0.1:1");
  EXPECT_EQ(std::get<ContainerEndpoint>(source("container")).url, "http://127.0.0.1:2/keys?id=1");
  EXPECT_EQ(std::get<InstanceEndpoint>(source("instance")).origin, "http://[::1]:3");
}

TEST(BucketFlags, SayWhatIsWrongWithoutQuotingSecrets) {
  struct Mistake {
    std::string BucketFlags::* flag;
    std::string value;
    std::string advice;
  };
  const std::vector<Mistake> mistakes = {
      {&BucketFlags::bucket, "", "need --bucket="},
      {&BucketFlags::bucket, "logs", "must be s3://NAME"},
      {&BucketFlags::bucket, "s3://id:hunter2@logs", "must be s3://NAME"},
      {&BucketFlags::bucket, "s3://Logs", "lower-case"},
      {&BucketFlags::bucket, "s3://", "3 to 63"},
      {&BucketFlags::bucket, "s3://logs/a/../b", "cannot contain '..'"},
      {&BucketFlags::bucket, "s3://logs/a b", "cannot contain 'a b'"},
      {&BucketFlags::bucket, "s3://logs/" + std::string(600, 'a'), "longer than 512"},
      {&BucketFlags::endpoint, "", "needs --bucket_region"},
      {&BucketFlags::endpoint, "minio:9000", "must be https://HOST"},
      {&BucketFlags::endpoint, "http://id:hunter2@minio", "without a user name"},
      {&BucketFlags::endpoint, "https://minio/logs", "write https://minio,"},
      {&BucketFlags::region, "EU (Ireland)", "such as eu-west-1"},
      {&BucketFlags::addressing, "dns", "path or virtual-host"},
      {&BucketFlags::addressing, "virtual-host", "needs a host name"},
      {&BucketFlags::ca, "ca.pem", "begins with https://"},
      {&BucketFlags::credentials, "", "needs --bucket_credentials"},
      {&BucketFlags::credentials, "id:hunter2", "file:PATH, environment"},
      {&BucketFlags::credentials, "file:", "file:PATH, environment"},
      {&BucketFlags::credentials, "environment", "set both AWS_ACCESS_KEY_ID"},
      {&BucketFlags::credentials, "container", "set AWS_CONTAINER_CREDENTIALS_FULL_URI"},
      {&BucketFlags::credentials, "web-identity", "set AWS_ENDPOINT_URL_STS"},
  };
  for (const Mistake& mistake : mistakes) {
    BucketFlags flags{
        .bucket = "s3://logs", .endpoint = "http://127.0.0.1", .credentials = "file:k"};
    flags.*mistake.flag = mistake.value;
    const auto parsed =
        Parsed(flags, {{"AWS_ROLE_ARN", "a"}, {"AWS_WEB_IDENTITY_TOKEN_FILE", "b"}});
    ASSERT_FALSE(parsed) << mistake.value;
    EXPECT_THAT(parsed.error().message, HasSubstr(mistake.advice));
    EXPECT_THAT(parsed.error().message, testing::Not(HasSubstr("hunter2")));
  }
}

TEST(CredentialsFile, MayHaveAnyCommonForm) {
  for (const char* text : {
           "[other]\naws_access_key_id=no\naws_secret_access_key=no\n"
           "; a comment\n[default]\naws_access_key_id = id\naws_secret_access_key = s/+=\n",
           "[profile only]\nregion = r\naws_access_key_id=id\naws_secret_access_key=s/+=",
           "# keys\r\nexport "
           "AWS_ACCESS_KEY_ID=\"id\"\r\nAWS_SECRET_ACCESS_KEY='s/+='\r\n",
           "accessKey: id\nsecretKey: s/+=\n",
           "Access key ID,Secret access key\r\nid,s/+=\r\n",
           R"({"AccessKey": {"UserName": "u", "AccessKeyId": "id", "SecretAccessKey": "s/+="}})",
           R"({"url": "x", "accessKey": "id", "secretKey": "s/+=", "api": "s3v4", "n": 1})",
       }) {
    EXPECT_EQ(s3::ParseCredentials(text), (Credentials{"id", "s/+="})) << text;
  }
}

TEST(CredentialsFile, MaySayWhenItExpires) {
  const auto keys = s3::ParseCredentials(
      R"({"AccessKeyId": "id", "SecretAccessKey": "s", "Expiration": "2013-05-24T00:00:01.5Z"})");
  EXPECT_EQ(keys.value().expiration, WallTime{1'369'353'601'000});
}

TEST(CredentialsFile, NamesItsProfilesButNoSecret) {
  const std::string two = "[a]\naccess_key=1\nsecret_key=hunter2\n[b]\naccess_key=2\nsecret_key=s";
  EXPECT_EQ(s3::ParseCredentials(two, "b").value().access_key_id, "2");
  EXPECT_THAT(s3::ParseCredentials(two).error().message, HasSubstr("with one of: a, b"));
  for (const char* text : {"", "id:hunter2", "secret_key=hunter2", "{\"secretKey\": hunter2",
                           "access_key=id # mine\nsecret_key=hunter2"}) {
    const auto parsed = s3::ParseCredentials(text);
    ASSERT_FALSE(parsed) << text;
    EXPECT_THAT(parsed.error().message, testing::Not(HasSubstr("hunter2")));
  }
}

TEST(BucketFlags, ChooseMd5ForGoogle) {
  const BucketFlags flags{.bucket = "s3://logs",
                          .endpoint = "https://storage.googleapis.com",
                          .credentials = "file:/k"};
  EXPECT_EQ(Accepted(flags).checksum, UploadChecksum::kMd5);
}

}  // namespace
}  // namespace weir::cloud
