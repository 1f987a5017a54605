// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Queues under ACLs, quotas and the audit log.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "proto/admin/queues.pb.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

// The queue "workers" has read orders and payroll, and has the dead-letter topic "dlq.workers".
class QueuesAccess : public SecuredPortsTest {
 protected:
  using enum security::Operation;

  void SetUp() override {
    SecuredPortsTest::SetUp();
    ASSERT_TRUE(cluster_.CreateTopic("dlq.workers", 1, 3,
                                     {{"errors.deadletterqueue.group.enable", "true"}}));
    ASSERT_TRUE(CallAdmin(kAdmin, "Configs/UpdateConfigs",
                          "name: 'configs/groups/workers' set { key: "
                          "'errors.deadletterqueue.topic.name' value: 'dlq.workers' }")
                    .status.ok());
    for (const std::string topic : {"orders", "payroll"}) {
      ASSERT_TRUE(
          CallQueue(kAdmin, "ReceiveRecords", "wait_ms: 5000 topic: '" + topic + "'").status.ok());
    }
  }

  Received CallQueue(const std::string& caller, const std::string& method,
                     const std::string& text = "") {
    return CallAdmin(caller, "Queues/" + method, "name: 'queues/workers' " + text);
  }
  void Produce(const std::string& topic, const std::string& value) {
    ASSERT_TRUE(CallAdmin(kAdmin, "Records/ProduceRecord",
                          "name: 'topics/" + topic + "' value: '" + value + "'")
                    .status.ok());
  }
  Received NameDeadLetterTopic(const std::string& caller, const std::string& topic) {
    return CallAdmin(
        caller, "Configs/UpdateConfigs",
        "name: 'configs/groups/workers' set { key: 'errors.deadletterqueue.topic.name' value: '" +
            topic + "' }");
  }
  // Returns the queue's backlog a few seconds later.
  auto RejectOne() {
    Produce("orders", "poison");
    const auto received = CallQueue(kAdmin, "ReceiveRecords", "wait_ms: 5000 topic: 'orders'")
                              .As<admin::v1::ReceiveRecordsResponse>();
    for (const auto& record : received.records()) {
      CallQueue(kAdmin, "AcknowledgeRecords", "topic: 'orders' reject: '" + record.receipt() + "'");
    }
    Wait(std::chrono::seconds(3));
    return CallQueue(kAdmin, "GetQueue").As<admin::v1::Queue>().backlog();
  }
  static security::Acl OnTopic(security::Operation operation, std::string_view topic) {
    return May(operation, security::Resource::Topic(topic));
  }
  static security::Acl OnQueue(security::Operation operation) {
    return May(operation, security::Resource::Group("workers"));
  }
};

TEST_F(QueuesAccess, ConsumingAndPurgingNeedReadOnTheGroupAndTheTopic) {
  AddUser("worker", {OnQueue(kRead), OnTopic(kRead, "orders")});
  AddUser("reader", {OnQueue(kDescribe), OnTopic(kRead, "orders")});
  for (const std::string method : {"ReceiveRecords", "AcknowledgeRecords", "PurgeQueue"}) {
    const std::string field = method == "PurgeQueue" ? "topics: " : "topic: ";
    EXPECT_TRUE(CallQueue("worker", method, field + "'orders'").is_admitted()) << method;
    EXPECT_TRUE(CallQueue("worker", method, field + "'payroll'").is_denied()) << method;
    EXPECT_TRUE(CallQueue("reader", method, field + "'orders'").is_denied()) << method;
  }
  const Received all_topics = CallQueue("worker", "PurgeQueue");
  EXPECT_TRUE(all_topics.is_denied());
  EXPECT_FALSE(all_topics.status.message.contains("payroll"));
}

TEST_F(QueuesAccess, RedrivingNeedsReadOnTheDeadLettersAndWriteOnEveryTopic) {
  const std::vector<security::Acl> needed = {OnQueue(kRead), OnTopic(kRead, "dlq.workers"),
                                             OnTopic(kWrite, "orders"), OnTopic(kWrite, "payroll")};
  for (int missing = 0; missing < std::ssize(needed); ++missing) {
    std::vector<security::Acl> acls = needed;
    acls.erase(acls.begin() + missing);
    const std::string user = "user-" + std::to_string(missing);
    AddUser(user, acls);
    EXPECT_TRUE(CallQueue(user, "RedriveQueue").is_denied()) << missing;
  }
  AddUser("operator", needed);
  EXPECT_TRUE(CallQueue("operator", "RedriveQueue").status.ok());
}

TEST_F(QueuesAccess, DeadLettersHaveTheRightsOfWhoeverNamedTheirTopic) {
  AddUser("team", {OnQueue(kAll), OnTopic(kWrite, "dlq.workers")});
  EXPECT_TRUE(NameDeadLetterTopic("team", "dlq.others").is_denied());
  ASSERT_TRUE(NameDeadLetterTopic("team", "dlq.workers").status.ok());
  EXPECT_EQ(RejectOne().dead_letter_count(), 1);

  ASSERT_TRUE(security_.AddAcls(
      {cluster::Deny("User:team", kWrite, security::Resource::Topic("dlq.workers"))}));
  const auto held = RejectOne();
  EXPECT_EQ(held.awaiting_dead_letter(), 1);
  EXPECT_TRUE(held.dead_letter_error().contains("User:team")) << held.dead_letter_error();
  ASSERT_TRUE(NameDeadLetterTopic(kAdmin, "dlq.workers").status.ok());
  EXPECT_EQ(RejectOne().dead_letter_count(), 3);
}

TEST_F(QueuesAccess, ANodeCreatesADeadLetterTopicIfTheClusterAllowsIt) {
  ASSERT_TRUE(CallAdmin(kAdmin, "Configs/UpdateConfigs",
                        "name: 'configs/cluster' set { key: "
                        "'errors.deadletterqueue.auto.create.topics.enable' value: 'true' }")
                  .status.ok());
  ASSERT_TRUE(NameDeadLetterTopic(kAdmin, "dlq.new").status.ok());
  const auto backlog = RejectOne();
  EXPECT_EQ(backlog.dead_letter_count(), 1) << backlog.dead_letter_error();
}

TEST_F(QueuesAccess, ShowsOnlyWhatTheCallerMayDescribe) {
  Produce("orders", "a");
  Produce("payroll", "b");
  AddUser("alice", {OnQueue(kDescribe), OnTopic(kDescribe, "orders")});
  AddUser("bob");
  const auto queue = CallQueue("alice", "GetQueue").As<admin::v1::Queue>();
  EXPECT_EQ(queue.backlog().depth(), 1);
  EXPECT_FALSE(queue.ShortDebugString().contains("payroll"));
  EXPECT_TRUE(queue.settings().empty());
  auto list = [&](const std::string& caller) {
    return CallAdmin(caller, "Queues/ListQueues", "").As<admin::v1::ListQueuesResponse>();
  };
  ASSERT_EQ(list("alice").queues_size(), 1);
  EXPECT_EQ(list("alice").queues(0).topics_size(), 1);
  EXPECT_EQ(list(kAdmin).queues(0).backlog().depth(), 2);
  EXPECT_EQ(list("bob").queues_size(), 0);
}

TEST_F(QueuesAccess, AuditsOperatorsAndNotConsumers) {
  EXPECT_TRUE(CallQueue(kAdmin, "AcknowledgeRecords", "topic: 'orders' accept: 'x'").status.ok());
  EXPECT_TRUE(CallQueue(kAdmin, "PurgeQueue", "validate_only: true").status.ok());
  EXPECT_TRUE(CallQueue(kAdmin, "PurgeQueue").status.ok());
  EXPECT_TRUE(CallQueue(kAdmin, "RedriveQueue").status.ok());
  Wait(std::chrono::seconds(15));
  EXPECT_EQ(audit_.LinesWith({"PurgeQueue", "User:admin", "workers"}).size(), 1U);
  EXPECT_EQ(audit_.LinesWith({"RedriveQueue", "User:admin", "workers"}).size(), 1U);
  EXPECT_TRUE(audit_.LinesWith({"ReceiveRecords"}).empty());
  EXPECT_TRUE(audit_.LinesWith({"AcknowledgeRecords"}).empty());
}

TEST_F(QueuesAccess, CountsBytesAgainstTheCallersQuotas) {
  for (const std::string user : {"worker", "operator"}) {
    AddUser(user, {OnQueue(kRead), OnTopic(kAll, "*")});
    ASSERT_TRUE(security_.SetQuota(
        {.user = {security::QuotaName::Kind::kExact, user}},
        {{user == "worker" ? "consumer_byte_rate" : "producer_byte_rate", 1000}}));
  }
  Produce("orders", std::string(100'000, 'x'));
  const auto received = CallQueue("worker", "ReceiveRecords", "topic: 'orders'")
                            .As<admin::v1::ReceiveRecordsResponse>();
  ASSERT_EQ(received.records_size(), 1);
  EXPECT_EQ(CallQueue("worker", "ReceiveRecords", "topic: 'orders'").reason(),
            "THROTTLING_QUOTA_EXCEEDED");
  CallQueue("worker", "AcknowledgeRecords",
            "topic: 'orders' reject: '" + received.records(0).receipt() + "'");
  Wait(std::chrono::seconds(1));
  EXPECT_EQ(
      CallQueue("operator", "RedriveQueue").As<admin::v1::RedriveQueueResponse>().redriven_count(),
      1);
  EXPECT_EQ(CallQueue("operator", "RedriveQueue").reason(), "THROTTLING_QUOTA_EXCEEDED");
}

}  // namespace
}  // namespace weir::edges
