// SPDX-License-Identifier: Apache-2.0
#include "common/access/authorization/access_control.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "common/access/audit/audit_log.h"
#include "common/security/identity.h"
#include "tests/sim/world.h"

namespace weir::access {
namespace {

using security::AuthorizationMode;
using security::Operation;
using security::Resource;

class AccessControlTest : public testing::Test {
 protected:
  AccessControlTest() { image_.cluster_id = ClusterId(Uuid::FromRandom(1, 1)); }

  void AllowReading(AccessControl& control, const std::string& topic) {
    image_.security.acls.Set({.resource_name = topic, .principal = "User:ANONYMOUS"}, {});
    control.Publish(image_);
  }
  Answer<void> Read(AccessControl& control, std::string_view topic) {
    return control.Authorize(caller_, "Fetch", Operation::kRead, Resource::Topic(topic));
  }

  sim::World world_{1};
  AuditLog audit_{world_.AddProcess("node-1").host(), nullptr};
  metadata::Image image_;
  const host::Caller caller_{.address = "10.0.0.1:50000"};
};

TEST_F(AccessControlTest, BeforeTheAclsAreLoadedTheErrorIsRetriable) {
  AccessControl control({.mode = AuthorizationMode::kEnforce}, audit_);
  control.Publish({});
  EXPECT_EQ(Read(control, "orders").error().code, ErrorCode::kBrokerNotAvailable);
  EXPECT_EQ(audit_.counts().denials, 0);
  AllowReading(control, "orders");
  EXPECT_TRUE(Read(control, "orders"));
  EXPECT_EQ(Read(control, "other").error().code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(audit_.counts().denials, 1);
}

TEST_F(AccessControlTest, WhileOffItAllowsEverythingAndRecordsNothing) {
  AccessControl control({}, audit_);
  control.Publish(image_);
  EXPECT_TRUE(Read(control, "orders"));
  EXPECT_EQ(control.AuthorizedOperations(caller_, Resource::Topic("orders")), 0xdf8);
  EXPECT_EQ(control.AuthorizedOperations(caller_, Resource::Group("g")), 0xd48);
  EXPECT_EQ(control.AuthorizedOperations(caller_, Resource::Cluster()), 0x1fa0);
  EXPECT_EQ(audit_.counts().denials + audit_.counts().would_deny, 0);
}

TEST_F(AccessControlTest, InLogModeAListingIsRecordedOnlyIfItWouldBeEmpty) {
  AccessControl control({.mode = AuthorizationMode::kLog}, audit_);
  const auto list = [&] {
    ListingFilter filter(control, caller_, "Metadata", Operation::kDescribe,
                         security::ResourceType::kTopic);
    for (const char* topic : {"a", "b", "c"}) EXPECT_TRUE(filter.Shows(topic));
  };
  control.Publish(image_);
  list();
  EXPECT_EQ(audit_.counts().would_deny, 1);
  AllowReading(control, "b");
  list();
  EXPECT_EQ(audit_.counts().would_deny, 1);
}

TEST_F(AccessControlTest, SubscribersMayComeAndGoDuringAChange) {
  std::shared_ptr<const void> first, second, third;
  std::string calls;
  AccessControl control({}, audit_);
  control.Publish(image_);
  first = control.WhenChanged([&] {
    first.reset();
    second.reset();
    third = control.WhenChanged([&] { calls += '3'; });
    calls += '1';
  });
  second = control.WhenChanged([&] { calls += '2'; });

  ++image_.index;
  control.Publish(image_);
  EXPECT_EQ(calls, "");
  AllowReading(control, "a");
  EXPECT_EQ(calls, "1");
  image_.security.users.Set("alice", {});
  control.Publish(image_);
  EXPECT_EQ(calls, "13");
}

TEST(HostOf, DropsThePortAndTheBrackets) {
  EXPECT_EQ(HostOf({.address = "10.0.0.1:9092"}), "10.0.0.1");
  EXPECT_EQ(HostOf({.address = "[::1]:9092"}), "::1");
  EXPECT_EQ(HostOf({.address = "[::ffff:10.0.0.1]:9092"}), "10.0.0.1");
  EXPECT_EQ(HostOf({.address = "fe80::1"}), "fe80::1");
  EXPECT_EQ(HostOf({}), "");
}

}  // namespace
}  // namespace weir::access
