// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/curl/curl_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::host {
namespace {

TEST(CurlRequest, SpeaksOnlyHttpAndSaysWhyItFailed) {
  const CurlRequest request("file:///dev/null");
  EXPECT_EQ(request.error(), "");
  EXPECT_EQ(curl_easy_perform(request.handle()), CURLE_UNSUPPORTED_PROTOCOL);
  EXPECT_THAT(std::string(request.error()), testing::HasSubstr("file"));
  EXPECT_EQ(request.status(), 0);
}

}  // namespace
}  // namespace weir::host
