// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/curl/http_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::host {
namespace {

TEST(HttpClient, SpeaksOnlyHttpAndSaysWhyItFailed) {
  const auto response = HttpClient(1).Exchange({.method = "GET", .url = "file:///dev/null"}, {},
                                               [] { return false; });
  ASSERT_FALSE(response.value());
  EXPECT_THAT(response.value().error().message, testing::HasSubstr("file"));
}

}  // namespace
}  // namespace weir::host
