// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/ask_controller.h"

#include <gtest/gtest.h>

namespace weir::storage {
namespace {

std::string MessageOf(const host::CallStatus& status) {
  return ControllerResponseOf<node::v1::RouteMetadataIndex>(status, {}).error().message;
}

TEST(AskController, KeepsTheControllersReasonForAnUnsupportedRequest) {
  const Refusal refusal{ErrorCode::kUnsupportedVersion, "that needs a higher level"};
  EXPECT_EQ(MessageOf(edge::ToStatus(refusal)), refusal.message);
}

}  // namespace
}  // namespace weir::storage
