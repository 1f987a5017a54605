// SPDX-License-Identifier: Apache-2.0
#include "common/host/endpoint.h"

#include <gtest/gtest.h>

namespace weir::host {
namespace {

TEST(EndpointTest, HostOfDropsPortAndBrackets) {
  EXPECT_EQ(HostOf("node-1:9092"), "node-1");
  EXPECT_EQ(HostOf("node-1"), "node-1");
  EXPECT_EQ(HostOf("[2001:db8::1]:9092"), "2001:db8::1");
  EXPECT_EQ(HostOf("2001:db8::1"), "2001:db8::1");
  EXPECT_EQ(HostOf("[::ffff:10.0.0.7]:50000"), "10.0.0.7");
  EXPECT_EQ(HostOf(""), "");
}

TEST(EndpointTest, ANameThatBeginsLikeALoopbackAddressIsNone) {
  for (const char* host : {"localhost", "127.0.0.1", "127.8.9.10", "::1"}) {
    EXPECT_TRUE(IsLoopback(host)) << host;
  }
  for (const char* host : {"127.0.0.1.example.com", "127.1.2.3.4", "localhost.example", "::", ""}) {
    EXPECT_FALSE(IsLoopback(host)) << host;
  }
}

}  // namespace
}  // namespace weir::host
