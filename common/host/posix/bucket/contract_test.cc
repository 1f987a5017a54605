// SPDX-License-Identifier: Apache-2.0
// The real store against a server that checks signatures: that of tests/s3, MinIO or SeaweedFS.
#include <glog/logging.h>

#include <array>
#include <cstdio>

#include "common/host/posix/bucket/store_fixture.h"

namespace weir::host {
namespace {

// The server exits when the pipe closes.
const std::string& StoreEndpoint() {
  static const std::unique_ptr<FILE, decltype(&pclose)> kServer(
      popen("exec /usr/bin/python3 -B -m tests.s3.store", "re"), pclose);
  static const std::string kEndpoint = [] {
    std::array<char, 100> line{};
    CHECK(kServer != nullptr);
    CHECK(fgets(line.data(), line.size(), kServer.get()) != nullptr) << "the store did not start";
    const std::string text = line.data();
    return text.substr(0, text.find('\n'));
  }();
  return kEndpoint;
}

std::unique_ptr<ObjectStoreWorld> MakeRealStore() {
  static int prefixes = 0;
  cloud::BucketConfig config = cloud::BucketAt(StoreEndpoint());
  config.prefix = "contract/" + std::to_string(++prefixes) + "/";
  return std::make_unique<cloud::TestStore>(config, cloud::ClientLimits());
}

INSTANTIATE_TEST_SUITE_P(Real, ObjectStoreContract, testing::Values(&MakeRealStore));

TEST(RealStore, SaysWhichKeyIsWrongWithoutQuotingIt) {
  cloud::TestStore wrong_secret(
      cloud::BucketAt(StoreEndpoint(), cloud::Credentials{"weirtest", "hunter2"}));
  const auto put = wrong_secret.Put("key", std::string(16 << 20, 'x'));
  EXPECT_EQ(KindOf(put), Error::Kind::kReadOnly);
  EXPECT_THAT(ErrorOf(put), testing::HasSubstr("check the secret in --bucket_credentials"));
  EXPECT_THAT(ErrorOf(put), testing::Not(testing::HasSubstr("hunter2")));
  cloud::TestStore wrong_id(
      cloud::BucketAt(StoreEndpoint(), cloud::Credentials{"nobody", "hunter2"}));
  EXPECT_THAT(ErrorOf(wrong_id.Get("key")), testing::HasSubstr("check the access key id"));
}

TEST(RealStore, TellsAMissingBucketFromAMissingObject) {
  cloud::BucketConfig config = cloud::BucketAt(StoreEndpoint());
  config.name = "absent";
  const auto listed = cloud::TestStore(config).List({});
  EXPECT_EQ(KindOf(listed), Error::Kind::kInvalid);
  EXPECT_THAT(ErrorOf(listed), testing::HasSubstr("create the bucket"));
}

}  // namespace
}  // namespace weir::host
