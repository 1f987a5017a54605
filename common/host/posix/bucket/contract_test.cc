// SPDX-License-Identifier: Apache-2.0
// The real store against a server that checks signatures: any of those in tests/s3.
#include <glog/logging.h>

#include <array>
#include <cstdio>

#include "common/host/posix/bucket/credential_source.h"
#include "common/host/posix/bucket/store_fixture.h"

namespace weir::host {
namespace {

std::string KeysFile() { return testing::TempDir() + "/keys-" + std::to_string(getpid()); }

// The server exits when the pipe closes.
const std::string& StoreEndpoint() {
  static const std::unique_ptr<FILE, decltype(&pclose)> kServer(
      popen(
          ("exec /usr/bin/python3 -B -m tests.s3.store --credentials='" + KeysFile() + "'").c_str(),
          "re"),
      pclose);
  static const std::string kEndpoint = [] {
    std::array<char, 100> line{};
    CHECK(kServer != nullptr);
    CHECK(fgets(line.data(), line.size(), kServer.get()) != nullptr) << "the store did not start";
    const std::string text = line.data();
    return text.substr(0, text.find('\n'));
  }();
  return kEndpoint;
}

bool IsAzurite() { return StoreEndpoint().ends_with("/weirtest"); }

cloud::BucketConfig RealBucket(const std::string& path) {
  return cloud::ReadBucketFlags({.bucket = (IsAzurite() ? "azure://weirtest/" : "s3://") + path,
                                 .endpoint = StoreEndpoint(),
                                 .credentials = "file:" + KeysFile()})
      .value()
      .value();
}

std::unique_ptr<ObjectStoreWorld> MakeRealStore() {
  static int prefixes = 0;
  const auto config = RealBucket("weir/contract/" + std::to_string(++prefixes));
  return std::make_unique<cloud::TestStore>(config, cloud::ClientLimits());
}

INSTANTIATE_TEST_SUITE_P(Real, ObjectStoreContract, testing::Values(&MakeRealStore));

TEST(RealStore, SaysWhichKeyIsWrongWithoutQuotingIt) {
  cloud::BucketConfig config = RealBucket("weir");
  config.credentials = cloud::Credentials{"weirtest", "hunter22"};
  cloud::TestStore wrong_secret(config);
  const auto put = wrong_secret.Put("key", std::string(16 << 20, 'x'));
  EXPECT_EQ(KindOf(put), Error::Kind::kReadOnly);
  EXPECT_THAT(ErrorOf(put), testing::HasSubstr("the secret in --bucket_credentials"));
  EXPECT_THAT(ErrorOf(put), testing::Not(testing::HasSubstr("hunter2")));
  if (IsAzurite()) return;
  cloud::TestStore wrong_id(
      cloud::BucketAt(StoreEndpoint(), cloud::Credentials{"nobody", "hunter2"}));
  EXPECT_THAT(ErrorOf(wrong_id.Get("key")), testing::HasSubstr("check the access key id"));
}

TEST(RealStore, TellsAMissingBucketFromAMissingObject) {
  const auto config = RealBucket("absent");
  if (!cloud::LoadCredentials(config.credentials, nullptr)->sas.empty()) {
    GTEST_SKIP() << "the SAS token is for one container";
  }
  const auto listed = cloud::TestStore(config).List({});
  EXPECT_EQ(KindOf(listed), Error::Kind::kInvalid);
  EXPECT_THAT(ErrorOf(listed), testing::HasSubstr("or correct --bucket"));
}

}  // namespace
}  // namespace weir::host
