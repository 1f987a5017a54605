// SPDX-License-Identifier: Apache-2.0
// The client by which features read and write records, under ACLs, quotas and a failover.
#include "storage/internal_client/internal_client.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "common/records/batch_builder.h"
#include "storage/shard/shard_core.h"
#include "storage/storage_node.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

using std::chrono::seconds;
using storage::InternalClient;
using enum security::Operation;

class InternalClientTest : public SecuredPortsTest {
 protected:
  PartitionId orders() { return {cluster_.metadata().TopicNamed("orders")->id, PartitionIndex(0)}; }
  int leader() { return cluster_.metadata().partitions.Find(orders())->leader.value(); }
  int follower() { return leader() % 3 + 1; }

  InternalClient At(int node) {
    return cluster_.node("node-" + std::to_string(node))->shards().front()->core().client;
  }
  InternalClient As(const std::string& user, int node) {
    auto identity =
        std::make_shared<const security::Identity>(security::Identity{.principal = "User:" + user});
    return At(node).As({.caller = {.address = "10.0.0.1", .identity = identity}});
  }
  void LimitTo1000BytesPerSecond(const std::string& user) {
    ASSERT_TRUE(security_.SetQuota({.user = {security::QuotaName::Kind::kExact, user}},
                                   {{"producer_byte_rate", 1000}, {"consumer_byte_rate", 1000}}));
    Wait(seconds(1));
  }

  // Runs `start(done)` on the client's strand, and waits for `done`, which must come later.
  template <class T, class Start>
  Answer<T> Await(const InternalClient& client, Start start) {
    std::optional<Answer<T>> result;
    client.host().strand.Post([&] {
      start([&](Answer<T> answer) { result = std::move(answer); });
      EXPECT_FALSE(result.has_value());
    });
    CHECK(cluster_.world().RunUntil([&] { return result.has_value(); }, seconds(60)));
    return *std::move(result);
  }
  Answer<Offset> Produce(const InternalClient& client, size_t bytes = 10) {
    records::BatchBuilder builder;
    builder.Add(client.host().clock.WallNow(), std::nullopt, std::string(bytes, 'x'));
    return Await<Offset>(client, [&](auto done) {
      host::Spawn<Answer<Offset>>(client.Produce(orders(), builder.Build()), done);
    });
  }
  Answer<partition::FetchOutcome> Fetch(const InternalClient& client) {
    return Await<partition::FetchOutcome>(client, [&](auto done) {
      client.Fetch({.partition = orders(), .offset = Offset(0), .max_bytes = 1 << 20}, done);
    });
  }
  template <class T>
  static ErrorCode CodeOf(const Answer<T>& answer) {
    return answer ? ErrorCode::kNone : answer.error().code;
  }
};

TEST_F(InternalClientTest, AppendsAtTheLeaderFromAnyNode) {
  const Offset first = Produce(At(follower())).value();
  EXPECT_EQ(Produce(At(leader())).value(), first + 1);
  EXPECT_EQ(Fetch(At(leader())).value().next, first + 2);
}

TEST_F(InternalClientTest, HasTheRightsOfItsPrincipal) {
  AddUser("writer", {May(kWrite, security::Resource::Topic("orders"))});
  AddUser("reader", {May(kRead, security::Resource::Topic("orders"))});
  Wait(seconds(1));
  const Offset first = Produce(As("writer", follower())).value();
  const auto denied = Produce(As("reader", follower()));
  ASSERT_EQ(CodeOf(denied), ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(denied.error().message, "User:reader needs WRITE on topic orders");
  EXPECT_EQ(Fetch(As("reader", leader())).value().next, first + 1);
  EXPECT_EQ(CodeOf(Fetch(As("writer", leader()))), ErrorCode::kTopicAuthorizationFailed);
}

TEST_F(InternalClientTest, IsChargedToTheQuotasOfItsPrincipal) {
  AddUser("alice", {May(kAll, security::Resource::Topic("orders"))});
  LimitTo1000BytesPerSecond("alice");
  EXPECT_EQ(CodeOf(Produce(As("alice", leader()), 100'000)), ErrorCode::kNone);
  EXPECT_EQ(CodeOf(Produce(As("alice", leader()))), ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_EQ(CodeOf(Fetch(As("alice", leader()))), ErrorCode::kNone);
  EXPECT_EQ(CodeOf(Fetch(As("alice", leader()))), ErrorCode::kThrottlingQuotaExceeded);

  const InternalClient exempt = At(leader());
  EXPECT_EQ(CodeOf(Produce(exempt)), ErrorCode::kNone);
  EXPECT_EQ(CodeOf(Fetch(exempt)), ErrorCode::kNone);
}

TEST_F(InternalClientTest, RetriesAtTheNextLeader) {
  using Response = admin::v1::ProduceRecordResponse;
  const InternalClient client = At(follower());
  records::BatchBuilder builder;
  builder.Add(client.host().clock.WallNow(), std::nullopt, "again");
  node::v1::LeaderAppendRequest request;
  partition::PutId(orders(), &request);
  request.set_batch(builder.Build().ToString());
  const auto ask = [&](Duration patience) {
    return Await<Response>(client, [&](auto done) {
      host::Spawn<Answer<Response>>(
          client.AskWithRetries(orders(), node::v1::LeaderRecords::kAppend, request, patience),
          done);
    });
  };
  cluster_.Kill("node-" + std::to_string(leader()));
  EXPECT_NE(CodeOf(ask({})), ErrorCode::kNone);
  EXPECT_EQ(CodeOf(ask(seconds(30))), ErrorCode::kNone);
}

}  // namespace
}  // namespace weir::edges
