// SPDX-License-Identifier: Apache-2.0
// ShareFetch and ShareAcknowledge: sessions, locks, errors, ACLs and quotas. What the end of a
// connection releases is in tests/planted.
#include <chrono>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/kafka/share_fetch_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;

class ShareFetchTest : public ShareFetchFixture {};

TEST_F(ShareFetchTest, DeliversEachRecordToOneMemberUntilItIsAccepted) {
  Set(kGroupResource, "workers", "share.record.lock.duration.ms", "15000");
  Consumer& a = Start("a");
  Consumer& b = Start("b");
  const Fetched first = Fetch(a, FromLogs(), 1);
  EXPECT_EQ(AcquiredIn(first), "0-0#1");
  EXPECT_TRUE(first.frame.view().contains("first"));
  EXPECT_EQ(first.response.acquisition_lock_timeout_ms, 15'000);
  EXPECT_EQ(AcquiredIn(Fetch(b)), "");
  EXPECT_EQ(Acknowledge(b, 0, kAccept), "INVALID_RECORD_STATE");

  const auto waiting = StartWaiting(b);
  EXPECT_EQ(Acknowledge(a, 0, kRelease, 1), "NONE");
  EXPECT_EQ(AcquiredIn(Await(waiting, seconds(1))), "0-0#2");

  Append("logs", 0, "second");
  const Fetched both = Fetch(b, FromLogs({{0, 0, {kAccept}}}));
  EXPECT_EQ(NameOfCode(FirstOf(both).acknowledge_error_code), "NONE");
  EXPECT_EQ(AcquiredIn(both), "1-1#1");
  cluster_.world().RunFor(seconds(16));
  EXPECT_EQ(AcquiredIn(Fetch(a)), "1-1#2");

  int64_t counted = 0;
  for (const auto& shard : cluster_.node(leader_)->shards()) {
    counted += shard->records()->traffic().fetched.records;
  }
  EXPECT_EQ(counted, 4);
}

TEST_F(ShareFetchTest, SplitsABatchOnlyInRecordLimitMode) {
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  Append("logs", 0, BatchOf({"1", "2", "3", "4"}));
  ShareFetchRequest request = FromLogs();
  request.max_records = 0;
  EXPECT_EQ(AcquiredIn(Fetch(a, request)), "");
  request.max_records = 2;
  EXPECT_EQ(AcquiredIn(Fetch(a, request)), "1-4#1");
  Append("logs", 0, BatchOf({"5", "6", "7", "8"}));
  request.share_acquire_mode = 1;
  EXPECT_EQ(AcquiredIn(Fetch(a, request)), "5-6#1");
  request.share_acquire_mode = 2;
  EXPECT_EQ(NameOfCode(Fetch(a, request).response.error_code), "INVALID_REQUEST");
}

TEST_F(ShareFetchTest, RenewsALockOnlyInARequestThatSaysSo) {
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  EXPECT_EQ(Acknowledge(a, 0, kRenew, 1), "INVALID_REQUEST");
  EXPECT_EQ(Acknowledge(a, 0, 5), "INVALID_REQUEST");
  ShareFetchRequest renewal = FromLogs({{0, 0, {kRenew}}});
  EXPECT_EQ(NameOfCode(FirstOf(Fetch(a, renewal)).acknowledge_error_code), "INVALID_REQUEST");
  renewal.is_renew_ack = true;
  EXPECT_EQ(NameOfCode(Fetch(a, renewal).response.error_code), "INVALID_REQUEST");
  --a.epoch;

  Append("logs", 0, "second");
  cluster_.world().RunFor(seconds(20));
  const Fetched renewed =
      Fetch(a, {.max_bytes = 0, .is_renew_ack = true, .topics = renewal.topics});
  EXPECT_EQ(NameOfCode(FirstOf(renewed).acknowledge_error_code), "NONE");
  EXPECT_EQ(AcquiredIn(renewed), "");
  cluster_.world().RunFor(seconds(20));
  EXPECT_EQ(Acknowledge(a, 0, kRenew), "NONE");
  cluster_.world().RunFor(seconds(20));
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "NONE");
}

TEST_F(ShareFetchTest, ServesASessionOnlyInOrderAndOnItsConnection) {
  Consumer& a = Start("a");
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "INVALID_SHARE_SESSION_EPOCH");
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "SHARE_SESSION_NOT_FOUND");
  a.epoch = 0;
  EXPECT_EQ(NameOfCode(Fetch(a, FromLogs({{0, 0, {kAccept}}})).response.error_code),
            "INVALID_REQUEST");
  a.epoch = 0;
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  // Connections take turns among the threads.
  for (int i = 0; i < 2; ++i) {
    Consumer& elsewhere = Start("a");
    elsewhere.epoch = 1;
    EXPECT_EQ(Acknowledge(elsewhere, 0, kAccept), "SHARE_SESSION_NOT_FOUND");
  }
  a.epoch = 2;
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "INVALID_SHARE_SESSION_EPOCH");
  a.epoch = 0;
  EXPECT_EQ(AcquiredIn(Fetch(a)), "");
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "NONE");

  for (const std::string& id : {std::string(), std::string(37, 'm')}) {
    EXPECT_EQ(NameOfCode(Fetch(Start(id)).response.error_code), "INVALID_REQUEST");
  }
}

TEST_F(ShareFetchTest, ReleasesWhatTheLastRequestOfASessionLeaves) {
  Append("logs", 0, "second");
  Append("logs", 0, "third");
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-2#1");
  a.epoch = -1;
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "NONE");
  a.epoch = 1;
  EXPECT_EQ(Acknowledge(a, 1, kAccept), "SHARE_SESSION_NOT_FOUND");

  Consumer& b = Start("b");
  ASSERT_EQ(AcquiredIn(Fetch(b)), "1-2#2");
  b.epoch = -1;
  const Fetched last = Fetch(b, FromLogs({{1, 1, {kAccept}}}));
  EXPECT_EQ(NameOfCode(FirstOf(last).acknowledge_error_code), "NONE");
  EXPECT_EQ(AcquiredIn(last), "");
  EXPECT_EQ(AcquiredIn(Fetch(Start("c"))), "2-2#3");
}

TEST_F(ShareFetchTest, LetsAConsumerThatPrefetchesAcknowledgeSoon) {
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  ShareFetchRequest prefetch = FromLogs();
  prefetch.max_wait_ms = 5000;
  Instant began = now();
  EXPECT_EQ(AcquiredIn(Fetch(a, prefetch)), "");
  EXPECT_LT(MillisecondsSince(began), 100);

  prefetch.topics = FromLogs({{0, 0, {kAccept}}}).topics;
  began = now();
  EXPECT_EQ(AcquiredIn(Fetch(a, prefetch)), "");
  EXPECT_GE(MillisecondsSince(began), 5000);
}

TEST_F(ShareFetchTest, LimitsTheSessionsOfANode) {
  Set(kBrokerResource, "", "group.share.max.share.sessions", "2");
  std::multiset<std::string_view> codes;
  for (const char* id : {"a", "b", "c", "d"}) {
    codes.insert(NameOfCode(Fetch(Start(id)).response.error_code));
  }
  EXPECT_EQ(codes.count("NONE"), 2U);
  EXPECT_EQ(codes.count("SHARE_SESSION_LIMIT_REACHED"), 2U);
  consumers_.clear();
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(NameOfCode(Fetch(Start("e")).response.error_code), "NONE");
}

TEST_F(ShareFetchTest, TakesTurnsAmongItsPartitionsUntilItForgetsOne) {
  const std::string node = BusiestWith("orders");
  const std::vector<int32_t> led = Leaderships("orders").at(node);
  const TopicId orders = TopicNamed("orders");
  Consumer& a = Start("a", node);
  ShareFetchRequest request = FromLogs();
  request.topics = {{orders, {{led.at(0)}, {led.at(1)}}}};
  ASSERT_EQ(AcquiredIn(Fetch(a, request)), "");
  for (int i = 0; i < 20; ++i) Append("orders", led.at(i % 2), "value");

  request.topics.clear();
  request.max_records = 1;
  const auto partitions_of_four_fetches = [&] {
    std::set<int32_t> seen;
    for (int i = 0; i < 4; ++i) {
      seen.insert(FirstOf(Fetch(a, request)).partition_index);
      Await(Send<ShareAcknowledgeApi>(a, {}));
    }
    return seen;
  };
  EXPECT_EQ(partitions_of_four_fetches(), (std::set{led.at(0), led.at(1)}));
  request.forgotten_topics_data = {{orders, {led.at(0)}}};
  EXPECT_EQ(partitions_of_four_fetches(), std::set{led.at(1)});
}

TEST_F(ShareFetchTest, ReportsWhatDoesNotExistBesideTheRecordsOfWhatDoes) {
  ShareFetchRequest request = FromLogs();
  request.topics.front().partitions.push_back({7});
  request.topics.push_back({Uuid::FromRandom(1, 2), {{0}}});
  const Fetched fetched = Fetch(Start("a"), request);
  EXPECT_EQ(AcquiredIn(fetched), "0-0#1");
  std::multiset<std::string_view> codes;
  for (const auto& topic : fetched.response.responses) {
    for (const auto& partition : topic.partitions) codes.insert(NameOfCode(partition.error_code));
  }
  EXPECT_EQ(codes, (std::multiset<std::string_view>{"NONE", "UNKNOWN_TOPIC_ID",
                                                    "UNKNOWN_TOPIC_OR_PARTITION"}));

  request.topics.front().partitions.resize(10'001);
  EXPECT_EQ(NameOfCode(Fetch(Start("b"), request).response.error_code), "INVALID_REQUEST");
}

TEST_F(ShareFetchTest, SlowsDownAMemberOfAnUnknownGroupWithAnErrorThatClientsSurvive) {
  Consumer& a = Start("a");
  ShareFetchRequest request = FromLogs();
  request.group_id = "nobody";
  const Instant began = now();
  for (int i = 0; i < 6; ++i) {
    EXPECT_EQ(NameOfCode(FirstOf(Fetch(a, request)).error_code), "UNKNOWN_TOPIC_OR_PARTITION");
  }
  EXPECT_GE(MillisecondsSince(began), 500);
}

TEST_F(ShareFetchTest, NamesTheLeaderAtAnotherNode) {
  Consumer& a = Start("a", leader_ == "node-1" ? "node-2" : "node-1");
  const Fetched fetched = Fetch(a);
  EXPECT_EQ(NameOfCode(FirstOf(fetched).error_code), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ("node-" + std::to_string(FirstOf(fetched).current_leader.leader_id), leader_);
  EXPECT_EQ(FirstOf(fetched).current_leader.leader_epoch, EpochOf("logs", 0));
  EXPECT_EQ(fetched.response.node_endpoints.at(0).host, leader_);

  const auto acknowledged =
      Await(Send<ShareAcknowledgeApi>(a, {.topics = {{logs_, {{0, {{0, 0, {kAccept}}}}}}}}));
  const auto& partition = acknowledged.response.responses.at(0).partitions.at(0);
  EXPECT_EQ(NameOfCode(partition.error_code), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ("node-" + std::to_string(partition.current_leader.leader_id), leader_);
  EXPECT_EQ(acknowledged.response.node_endpoints.at(0).host, leader_);
}

TEST_F(ShareFetchTest, KeepsAConfirmedAcceptWhenTheLeaderIsKilledDuringAWait) {
  Append("logs", 0, "second");
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-1#1");
  ASSERT_EQ(Acknowledge(a, 0, kAccept), "NONE");
  StartWaiting(a);
  cluster_.Kill(leader_);
  cluster_.world().RunFor(seconds(5));
  EXPECT_TRUE(AcquiredIn(Fetch(Start("a", LeaderOf("logs", 0)))).starts_with("1-1#"));
  cluster_.Restart(leader_);
  EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
}

TEST_F(ShareFetchTest, EndsAWaitWhenARightIsRevoked) {
  Consumer& a = Start("a");
  ASSERT_EQ(AcquiredIn(Fetch(a)), "0-0#1");
  auto waiting = StartWaiting(a);
  DenyAlice(security::Resource::Topic("unrelated"));
  EXPECT_FALSE(waiting->has_value());
  const security::Acl on_topic = DenyAlice(security::Resource::Topic("logs"));
  EXPECT_EQ(NameOfCode(FirstOf(Await(waiting, seconds(1))).error_code),
            "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_EQ(Acknowledge(a, 0, kAccept), "TOPIC_AUTHORIZATION_FAILED");
  // The partition is in the session, and the request does not name it.
  EXPECT_EQ(NameOfCode(FirstOf(Fetch(a, {.max_records = 1})).error_code),
            "TOPIC_AUTHORIZATION_FAILED");
  ASSERT_TRUE(security_.RemoveAcls({on_topic}));

  waiting = StartWaiting(a);
  const security::Acl on_group = DenyAlice(security::Resource::Group("workers"));
  EXPECT_EQ(NameOfCode(Await(waiting, seconds(1)).response.error_code),
            "GROUP_AUTHORIZATION_FAILED");
  Append("logs", 0, "second");
  ASSERT_TRUE(security_.RemoveAcls({on_group}));
  EXPECT_EQ(AcquiredIn(Fetch(a)), "1-1#1");
}

TEST_F(ShareFetchTest, HoldsAConsumerToItsQuotaAndDeliversNoRecordTwice) {
  constexpr int kRecords = 50;
  for (int i = 1; i < kRecords; ++i) Append("logs", 0, BatchOfSize(930));
  LimitAlice({{"consumer_byte_rate", 1000}});
  Consumer& a = Start("a");
  const Instant began = now();
  int64_t next = 0;
  int throttled = 0;
  std::vector<ShareFetchRequest::AcknowledgementBatch> acks;
  while (next < kRecords && MillisecondsSince(began) < 100'000) {
    const Fetched fetched = Fetch(a, FromLogs(std::exchange(acks, {})));
    throttled += fetched.response.throttle_time_ms > 0 ? 1 : 0;
    if (AcquiredIn(fetched).empty()) continue;
    EXPECT_EQ(fetched.response.throttle_time_ms, 0);
    for (const auto& [first, last, count] : FirstOf(fetched).acquired_records) {
      ASSERT_EQ(first, std::exchange(next, last + 1));
      ASSERT_EQ(count, 1);
      acks.push_back({first, last, {kAccept}});
    }
  }
  EXPECT_EQ(next, kRecords);
  EXPECT_GT(throttled, 0);
  // In virtual time. The first ten seconds' worth is free.
  EXPECT_GT(MillisecondsSince(began), 30'000);
}

}  // namespace
}  // namespace weir::kafka
