// SPDX-License-Identifier: Apache-2.0
// Every endpoint here is a server that the test has started on loopback.
#include "common/host/posix/bucket/credential_source.h"

#include <filesystem>
#include <fstream>

#include "common/host/posix/bucket/store_fixture.h"

namespace weir::cloud {
namespace {

namespace fs = std::filesystem;
using host::ErrorOf;
using testing::HasSubstr;

class S3Credentials : public testing::Test {
 protected:
  S3Credentials() {
    fs::remove_all(folder_);
    fs::create_directories(folder_);
  }

  std::string Write(const std::string& name, const std::string& text) {
    fs::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / "partial") << text;
    fs::rename(folder_ / "partial", folder_ / name);
    return folder_ / name;
  }

  // The access key id and the session token that the store sees, or the error.
  static std::string KeysSeen(TestStore& store) {
    const auto read = store.Get("key");
    return read ? *read : read.error().message;
  }

  static bool SeesEventually(TestStore& store, const std::string& keys) {
    return store.RunUntil([&] { return KeysSeen(store) == keys; });
  }

  static std::string JsonKeys(const std::string& id, const std::string& expiration) {
    return R"({"Code": "Success", "AccessKeyId": ")" + id +
           R"(", "SecretAccessKey": "s", "Token": "t", "Expiration": ")" + expiration + R"("})";
  }

  static constexpr const char* kPast = "2001-01-01T00:00:00Z";
  static constexpr const char* kFuture = "2200-01-01T00:00:00Z";

  const fs::path folder_ = fs::path(testing::TempDir()) / "credentials";
  const ScriptedServer bucket_{[](const httplib::Request& request, auto& response, int) {
    const std::string header = request.get_header_value("Authorization");
    const size_t start = header.find('=') + 1;
    const std::string id = header.substr(start, header.find('/') - start);
    response.body = id + " " + request.get_header_value("x-amz-security-token");
    if (id == "revoked") RespondWithError(response, 400, "ExpiredToken");
  }};
};

TEST_F(S3Credentials, RereadsAFileWhenItChanges) {
  const std::string path = Write("keys", "access_key=old\nsecret_key=s");
  TestStore store(BucketAt(bucket_.url(), CredentialsFile{path}));
  EXPECT_EQ(KeysSeen(store), "old ");
  Write("keys", "access_key=new\nsecret_key=s\nsession_token=t");
  EXPECT_TRUE(SeesEventually(store, "new t"));
}

TEST_F(S3Credentials, ReadsTheCurrentVersionOfAKubernetesSecret) {
  Write("..2026/AWS_ACCESS_KEY_ID", "id\n");
  Write("..2026/AWS_SECRET_ACCESS_KEY", "secret\n");
  const Credentials keys{"id", "secret"};
  EXPECT_EQ(LoadCredentials(CredentialsFile{folder_ / "..2026"}, nullptr), keys);
  EXPECT_THAT(ErrorOf(LoadCredentials(CredentialsFile{folder_}, nullptr)),
              HasSubstr(folder_.string() + ": it has no access key id"));
  fs::create_directory_symlink("..2026", folder_ / "..data");
  EXPECT_EQ(LoadCredentials(CredentialsFile{folder_}, nullptr), keys);
}

TEST_F(S3Credentials, RefusesUnusableFilesAtStartup) {
  BucketFlags flags{.bucket = "s3://weir",
                    .endpoint = "https://" + bucket_.address(),
                    .region = "r",
                    .credentials = "file:" + (folder_ / "keys").string()};
  EXPECT_THAT(ErrorOf(ReadBucketFlags(flags)), HasSubstr("keys: there is no such file"));
  flags.ca = Write("keys", "access_key=id\nsecret_key=s");
  EXPECT_THAT(ErrorOf(ReadBucketFlags(flags)), HasSubstr("--bucket_ca: "));
  flags.ca = "";
  EXPECT_EQ(ErrorOf(ReadBucketFlags(flags)), "");
}

TEST_F(S3Credentials, RenewsAWebIdentityWithTheCurrentToken) {
  const ScriptedServer sts([](const httplib::Request& request, auto& response, int) {
    EXPECT_EQ(request.get_param_value("Action"), "AssumeRoleWithWebIdentity");
    EXPECT_EQ(request.get_param_value("RoleArn"), "arn:aws:iam::1:role/a+b");
    response.body = "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>" +
                    request.get_param_value("WebIdentityToken") +
                    "</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t"
                    "</SessionToken><Expiration>" +
                    kPast + "</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>";
  });
  const WebIdentity identity{sts.url(), "arn:aws:iam::1:role/a+b", "weir", Write("jwt", "one\n")};
  TestStore store(BucketAt(bucket_.url(), identity));
  EXPECT_EQ(KeysSeen(store), "one t");
  Write("jwt", "two");
  EXPECT_TRUE(SeesEventually(store, "two t"));
}

TEST_F(S3Credentials, ReportsARejectedTokenWithoutQuotingIt) {
  const ScriptedServer sts([](auto&, auto& response, int) {
    response.status = 400;
    response.body =
        "<ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>Bad hunter2</Message>"
        "</Error></ErrorResponse>";
  });
  TestStore store(
      BucketAt(bucket_.url(), WebIdentity{sts.url(), "role", "weir", Write("jwt", "hunter2")}));
  EXPECT_THAT(KeysSeen(store), testing::EndsWith("status 400, InvalidIdentityToken: Bad ***"));
  EXPECT_EQ(bucket_.requests(), 0);
}

TEST_F(S3Credentials, RenewsEarlyIfTheStoreRejectsTheSession) {
  const ScriptedServer agent([](const httplib::Request& request, auto& response, int number) {
    EXPECT_EQ(request.get_header_value("Authorization"), "pod-token");
    response.body = JsonKeys(number == 1 ? "revoked" : "fresh", kFuture);
  });
  const ContainerEndpoint endpoint{agent.url() + "/v1/credentials", "", Write("t", "pod-token\n")};
  TestStore store(BucketAt(bucket_.url(), endpoint));
  EXPECT_TRUE(SeesEventually(store, "fresh t"));
}

TEST_F(S3Credentials, KeepsCredentialsAfterAFailedRenewalOnlyUntilTheyExpire) {
  for (const char* expiration : {kFuture, kPast}) {
    const ScriptedServer agent([expiration](auto&, auto& response, int number) {
      response.body = JsonKeys("id", expiration);
      if (number > 1) response.status = 500;
    });
    CredentialProvider provider(BucketAt(bucket_.url(), ContainerEndpoint{agent.url()}),
                                kImpatient.credentials_interval, [] {});
    // The third request shows that the second has been handled.
    for (; agent.requests() < 3; std::this_thread::yield()) provider.Renew();
    EXPECT_EQ(provider.Current().value().has_value(), expiration == kFuture);
  }
}

TEST_F(S3Credentials, UsesASessionTokenForInstanceMetadata) {
  const ScriptedServer metadata([](const httplib::Request& request, auto& response, int) {
    const std::string roles = "/latest/meta-data/iam/security-credentials/";
    if (request.method == "PUT" && request.path == "/latest/api/token" &&
        request.has_header("X-aws-ec2-metadata-token-ttl-seconds")) {
      response.body = "session";
    } else if (request.get_header_value("X-aws-ec2-metadata-token") != "session") {
      response.status = 401;
    } else if (request.path == roles) {
      response.body = "weir-role\n";
    } else if (request.path == roles + "weir-role") {
      response.body = JsonKeys("instance", kFuture);
    }
  });
  TestStore store(BucketAt(bucket_.url(), InstanceEndpoint{metadata.url()}));
  EXPECT_EQ(KeysSeen(store), "instance t");
  EXPECT_EQ(metadata.requests(), 3);
}

}  // namespace
}  // namespace weir::cloud
