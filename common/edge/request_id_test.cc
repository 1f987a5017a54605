// SPDX-License-Identifier: Apache-2.0
#include "common/edge/request_id.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/edge/methods.h"
#include "proto/admin/admin.pb.h"
#include "tests/sim/world.h"

namespace weir::edge {
namespace {

constexpr char kDelete[] = "/weir.admin.v1.Topics/DeleteTopic";

TEST(RequestId, IsGivenToAChangeThatHasNoneAndToNothingElse) {
  sim::World world(1);
  host::Random& random = world.AddProcess("node").host().random;
  admin::v1::DeleteTopicRequest request;
  request.set_name("topics/orders");
  const Bytes bare = Join(Encode(request));
  const Bytes identified = Identified(kDelete, bare, random);
  ASSERT_TRUE(Decode(identified, &request));
  EXPECT_EQ(request.name(), "topics/orders");
  EXPECT_EQ(request.request_id().size(), 16u);

  EXPECT_EQ(Identified(kDelete, identified, random), identified);
  EXPECT_EQ(Identified("/weir.admin.v1.Topics/GetTopic", bare, random), bare);
  // More bytes behind one that is cut short might make it a request for another topic.
  EXPECT_EQ(Identified(kDelete, bare.Slice(0, 5), random), bare.Slice(0, 5));
}

}  // namespace
}  // namespace weir::edge
