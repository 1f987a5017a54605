// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "common/host/posix/bucket/azure/flags.h"

namespace weir::cloud::azure {
namespace {

const BucketFlags kFlags{.bucket = "azure://shop/events/a//b/", .credentials = "managed-identity"};

std::string Unset(const char* /*name*/) { return ""; }

TEST(AzureFlags, DeriveTheEndpointFromTheAccount) {
  const BucketConfig config = ConfigOf(kFlags, Unset).value();
  EXPECT_EQ(config.Location(), "azure://shop/events/a/b");
  EXPECT_EQ(config.endpoint.ToString(), "https://shop.blob.core.windows.net/");
  EXPECT_EQ(config.checksum, UploadChecksum::kMd5);
}

TEST(AzureFlags, SayWhatWouldBeRight) {
  const std::vector<std::tuple<std::string BucketFlags::*, std::string, std::string>> cases = {
      {&BucketFlags::bucket, "azure://events", "the container has 3 to 63"},
      {&BucketFlags::bucket, "azure://shop/a--b", "single hyphens"},
      {&BucketFlags::bucket, "azure://shop.blob.core.windows.net/events", "account has 3 to 24"},
      {&BucketFlags::bucket, "azure://shop/events/p?sig=hunter2", "belongs in the file"},
      {&BucketFlags::bucket, "azure://shop/events/p.", "end with a dot"},
      {&BucketFlags::region, "westeurope", "only for S3"},
      {&BucketFlags::endpoint, "https://shop.test/events", "cannot have a path"},
      {&BucketFlags::endpoint, "https://shop.test/shop", "cannot have a path"},
      {&BucketFlags::endpoint, "https://shop.dfs.core.windows.net", "write .blob."},
      {&BucketFlags::endpoint, "http://shop.test", "begins with https://"},
      {&BucketFlags::credentials, "sig=hunter2", "managed-identity or workload-identity"},
      {&BucketFlags::credentials, "environment", "AZURE_STORAGE_KEY"},
      {&BucketFlags::credentials, "workload-identity", "label the pod"},
  };
  for (const auto& [flag, value, words] : cases) {
    BucketFlags flags = kFlags;
    flags.*flag = value;
    const auto config = ConfigOf(flags, Unset);
    ASSERT_FALSE(config) << value;
    EXPECT_THAT(config.error().message, testing::HasSubstr(words));
    EXPECT_FALSE(config.error().message.contains("hunter2"));
  }
}

}  // namespace
}  // namespace weir::cloud::azure
