// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/ask_controller.h"

#include <gmock/gmock.h>

namespace weir::storage {
namespace {

std::string MessageOf(const host::CallStatus& status) {
  return ControllerResponseOf<node::v1::RouteMetadataIndex>(status, {}).error().message;
}

TEST(AskController, KeepsTheControllersReasonForAnUnsupportedRequest) {
  const Refusal refusal{ErrorCode::kUnsupportedVersion, "tiered storage needs level 5"};
  EXPECT_EQ(MessageOf(edge::ToStatus(refusal)), refusal.message);
}

TEST(AskController, SaysToUpgradeAControllerThatLacksTheMethod) {
  EXPECT_THAT(MessageOf({host::StatusCode::kUnimplemented}), testing::HasSubstr("upgrade all"));
}

}  // namespace
}  // namespace weir::storage
