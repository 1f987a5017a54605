// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_bucket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::cli {
namespace {

using testing::ElementsAre;

DevState ClusterWithOneNode() {
  return {.processes = {{.name = "controller-1", .command = {"controller"}},
                        {.name = "node-1", .command = {"storage"}}}};
}

TEST(DevBucket, GivesOnlyNodesTheFlagsWithAbsolutePaths) {
  DevState state = ClusterWithOneNode();
  const DevBucketFlags flags = {{"bucket", "s3://weir"},
                                {"bucket_ca", "/etc/ca.pem"},
                                {"bucket_credentials", "file:keys#dev"},
                                {"bucket_region", ""}};
  EXPECT_TRUE(SetBucketFlags(state, flags, "/srv").value());
  EXPECT_THAT(state.processes[0].command, ElementsAre("controller"));
  EXPECT_THAT(state.processes[1].command,
              ElementsAre("storage", "--bucket=s3://weir", "--bucket_ca=/etc/ca.pem",
                          "--bucket_credentials=file:/srv/keys#dev"));
  EXPECT_FALSE(SetBucketFlags(state, flags, "/srv").value());
}

TEST(DevBucket, KeepsTheFlagsUntilOthersAreGiven) {
  DevState state = ClusterWithOneNode();
  state.processes[1].command = {"storage", "--bucket=s3://old", "--bucket_region=old", "--id=1"};
  EXPECT_FALSE(SetBucketFlags(state, {{"bucket", ""}}, "/srv").value());
  EXPECT_FALSE(SetBucketFlags(state, {{"bucket", "s3://new"}}, "/srv").has_value());
  EXPECT_EQ(state.processes[1].command.size(), 4U);
  EXPECT_TRUE(
      SetBucketFlags(state, {{"bucket", "s3://new"}, {"bucket_credentials", "environment"}}, "/srv")
          .value());
  EXPECT_THAT(state.processes[1].command, ElementsAre("storage", "--id=1", "--bucket=s3://new",
                                                      "--bucket_credentials=environment"));
}

}  // namespace
}  // namespace weir::cli
