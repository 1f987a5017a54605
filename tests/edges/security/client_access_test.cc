// SPDX-License-Identifier: Apache-2.0
// What a user with few ACLs can do and see through a node's client port.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/access/grpc/open_calls.h"
#include "common/edge/methods.h"
#include "common/records/batch_builder.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/log/log.pb.h"
#include "storage/grpc/coordination_service.h"
#include "storage/grpc/topic_acls.h"
#include "storage/storage_node.h"
#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

using security::Operation;
using security::Resource;
using Strings = std::vector<std::string>;

constexpr char kAppend[] = "/weir.log.v1.Log/Append";
constexpr char kAppendStream[] = "/weir.log.v1.Log/AppendStream";
constexpr char kFetch[] = "/weir.log.v1.Log/Fetch";
constexpr char kFetchStream[] = "/weir.log.v1.Log/FetchStream";
constexpr char kLocate[] = "/weir.log.v1.Log/Locate";
constexpr Resource kOrders = Resource::Topic("orders");
constexpr Resource kPayroll = Resource::Topic("payroll");

template <class Items>
Strings NamesOf(const Items& items) {
  Strings names;
  for (const auto& item : items) names.push_back(item.name());
  return names;
}

class ClientAccess : public SecuredPortsTest {
 protected:
  ClientAccess() : SecuredPortsTest(cluster::SecuredSettings(), /*threads=*/2) {}

  std::string AppendTo(const std::string& topic) {
    records::BatchBuilder builder;
    builder.Add(cluster_.client_process().host().clock.WallNow(), "key", "for " + topic);
    log::v1::AppendRequest request;
    request.set_topic_id(cluster_.metadata().TopicNamed(topic)->id.ToBytes());
    request.set_acks(-1);
    request.set_records(builder.Build().ToString());
    return request.SerializeAsString();
  }

  void AddPasswordUser(const std::string& name, const security::Acl& acl) {
    ASSERT_TRUE(security_.CreateUser(name));
    ASSERT_TRUE(security_.AddAcls({acl}));
    AddCaller(name, cluster::PasswordCredentials(name, cluster::PasswordOf(name)));
  }

  // With offsets in both topics.
  void CreateGroups(const Strings& groups) {
    for (const std::string& group : groups) {
      const std::string seek =
          "name: 'groups/" + group + "' topics: ['orders', 'payroll'] offset: 0";
      for (int tries = 0; !CallAdmin(kAdmin, "Groups/SeekGroup", seek).status.ok(); ++tries) {
        ASSERT_LT(tries, 20);
        Wait(std::chrono::seconds(1));
      }
    }
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));
    Wait(std::chrono::seconds(2));
  }

  // The names on all pages of size 1. No page, with its token, may hold any of `hidden`.
  template <class Response, class ItemsOf>
  Strings ListAll(const std::string& caller, const std::string& method, const std::string& text,
                  ItemsOf items_of, const Strings& hidden) {
    Strings names;
    std::string token;
    do {
      const Received page =
          CallAdmin(caller, method, text + " page_size: 1 page_token: '" + token + "'");
      const auto response = page.As<Response>();
      for (const std::string& word : hidden) EXPECT_FALSE(response.DebugString().contains(word));
      for (const std::string& name : NamesOf(items_of(response))) names.push_back(name);
      token = response.next_page_token();
    } while (!token.empty());
    return names;
  }
};

// Each method is admitted with one operation on a resource, and refused with all the others.
TEST_F(ClientAccess, OneAclIsEnoughAsInKafka) {
  struct Case {
    std::string method;
    Operation operation;
    Resource resource;
  };
  const Resource group = Resource::Group("payroll");
  const Resource id = Resource::TransactionalId("payroll");
  const Resource all = Resource::Cluster();
  const std::vector<Case> cases = {
      {"log.v1.Log/InitProducer", Operation::kWrite, kOrders},
      {"log.v1.Log/InitProducer", Operation::kIdempotentWrite, all},
      {"log.v1.Log/Append", Operation::kWrite, kPayroll},
      {"log.v1.Log/Fetch", Operation::kRead, kPayroll},
      {"log.v1.Log/FetchStream", Operation::kRead, kPayroll},
      {"log.v1.Log/Offsets", Operation::kDescribe, kPayroll},
      {"log.v1.Log/OffsetForTime", Operation::kDescribe, kPayroll},
      {"log.v1.Log/DeleteRecords", Operation::kDelete, kPayroll},
      {"admin.v1.Topics/CreateTopic", Operation::kCreate, kPayroll},
      {"admin.v1.Topics/CreateTopic", Operation::kCreate, all},
      {"admin.v1.Topics/DeleteTopic", Operation::kDelete, kPayroll},
      {"admin.v1.Topics/DeleteTopic", Operation::kDelete, all},
      {"admin.v1.Topics/GetTopic", Operation::kDescribe, kPayroll},
      {"admin.v1.Topics/AddPartitions", Operation::kAlter, kPayroll},
      {"admin.v1.Partitions/ListPartitions", Operation::kDescribe, kPayroll},
      {"admin.v1.Partitions/ReassignPartitions", Operation::kAlter, all},
      {"admin.v1.Partitions/AcceptLoss", Operation::kAlter, all},
      {"admin.v1.Configs/GetConfigs", Operation::kDescribeConfigs, kPayroll},
      {"admin.v1.Configs/UpdateConfigs", Operation::kAlterConfigs, kPayroll},
      {"admin.v1.Groups/GetGroup", Operation::kDescribe, group},
      {"admin.v1.Groups/SeekGroup", Operation::kRead, group},
      {"admin.v1.Groups/DeleteGroup", Operation::kDelete, group},
      {"admin.v1.Transactions/GetTransaction", Operation::kDescribe, id},
      {"admin.v1.Transactions/AbortTransaction", Operation::kWrite, id},
      {"admin.v1.Transactions/AbortHangingTransactions", Operation::kAlter, all},
      {"admin.v1.Transactions/AbortHangingTransactions", Operation::kClusterAction, all},
      {"admin.v1.Users/SetPassword", Operation::kAlter, all},
      {"admin.v1.Acls/CreateAcls", Operation::kAlter, all},
      {"admin.v1.Quotas/UpdateQuota", Operation::kAlterConfigs, all},
      {"admin.v1.Quotas/ListQuotas", Operation::kDescribeConfigs, all},
      {"admin.v1.Cluster/InspectSnapshot", Operation::kAlter, all},
      {"node.v1.Witness/Testify", Operation::kClusterAction, all},
  };
  int users = 0;
  for (const auto& [name, operation, resource] : cases) {
    const std::string method = "/weir." + name;
    const std::string with = "user-" + std::to_string(++users);
    const std::string without = "user-" + std::to_string(++users);
    AddUser(with, {May(operation, resource)});
    AddUser(without, {May(Operation::kAll, resource), cluster::Deny("", operation, resource)});
    EXPECT_TRUE(Call(with, kClientPort, method, ProbeOf(method)).is_admitted()) << name;
    // ALL on the cluster includes the other of its two alternatives.
    if (name.ends_with("/AbortHangingTransactions")) continue;
    EXPECT_TRUE(Call(without, kClientPort, method, ProbeOf(method)).is_denied()) << name;
  }
}

TEST_F(ClientAccess, ConfigsBelongToTheirTopicGroupOrCluster) {
  AddUser("alice", {May(Operation::kAlterConfigs, kOrders)});
  AddUser("bob", {May(Operation::kAlterConfigs, Resource::Group("orders"))});
  AddUser("carol", {May(Operation::kAlterConfigs, Resource::Cluster())});
  const std::map<std::string, std::string> owners = {{"topics/orders", "alice"},
                                                     {"groups/orders", "bob"},
                                                     {"cluster", "carol"},
                                                     {"nodes/1", "carol"}};
  for (const auto& [name, owner] : owners) {
    for (const char* user : {"alice", "bob", "carol"}) {
      const Received received =
          CallAdmin(user, "Configs/UpdateConfigs", "name: 'configs/" + name + "'");
      EXPECT_EQ(received.is_admitted(), user == owner) << user << " " << name;
    }
  }
}

TEST_F(ClientAccess, ADenialSaysWhatIsMissingAndNotWhetherItExists) {
  AddUser("bob");
  for (const std::string topic : {"payroll", "nowhere"}) {
    const Received denied = CallAdmin("bob", "Topics/GetTopic", "name: 'topics/" + topic + "'");
    EXPECT_EQ(denied.reason(), "TOPIC_AUTHORIZATION_FAILED");
    const edge::Hints hints = {{"principal", "User:bob"},
                               {"operation", "DESCRIBE"},
                               {"resource_type", "TOPIC"},
                               {"resource", topic}};
    EXPECT_EQ(edge::ReasonOf(denied.status).hints, hints);
  }
  const auto located =
      Call("bob", kClientPort, kLocate, Request(kLocate, "topics: ['payroll', 'nowhere']"))
          .As<log::v1::LocateResponse>();
  ASSERT_EQ(located.topics_size(), 2);
  for (const auto& topic : located.topics()) {
    EXPECT_EQ(topic.error_code(), static_cast<int>(ErrorCode::kTopicAuthorizationFailed));
    EXPECT_EQ(topic.topic_id(), "");
  }
}

TEST_F(ClientAccess, ADenialByIdHidesTheName) {
  AddUser("bob", {May(Operation::kAll, kOrders)});
  const std::string remove = "/weir.admin.v1.Topics/DeleteTopic";
  for (const std::string& method : {std::string(kFetch), remove}) {
    const Received denied = Call("bob", kClientPort, method, Request(method, "", "payroll"));
    EXPECT_TRUE(denied.is_denied());
    EXPECT_FALSE((denied.status.message + denied.status.details).contains("payroll"));
  }
  // The id decides, whatever name comes with it.
  EXPECT_TRUE(Call("bob", kClientPort, remove, Request(remove, "name: 'topics/orders'", "payroll"))
                  .is_denied());
  EXPECT_EQ(
      Call("bob", kClientPort, kFetch, Request(kFetch, "topic_id: '0123456789abcdef'")).reason(),
      "UNKNOWN_TOPIC_ID");
  EXPECT_TRUE(Call("bob", kClientPort, remove, Request(remove, "", "orders")).status.ok());
}

// Of a field that comes twice, Protobuf takes the last.
TEST_F(ClientAccess, ARequestIsAuthorizedAsItsMethodReadsIt) {
  AddUser("alice", {May(Operation::kWrite, kOrders)});
  const std::string both = AppendTo("orders") + Request(kAppend, "", "payroll");
  EXPECT_TRUE(Call("alice", LeaderOf("payroll"), kAppend, both).is_denied());
  EXPECT_EQ(Call("alice", kClientPort, kAppend, "\xff").reason(), "INVALID_REQUEST");
  const std::string long_name = "name: 'topics/" + std::string(40'000, 'x') + "'";
  EXPECT_EQ(CallAdmin("alice", "Topics/GetTopic", long_name).reason(), "INVALID_REQUEST");
}

TEST_F(ClientAccess, ListingsShowOnlyTheTopicsThatMayBeDescribed) {
  for (const char* topic : {"audit", "returns", "salaries"}) {
    ASSERT_TRUE(cluster_.CreateTopic(topic, 1, 1, {}));
  }
  AddUser("alice",
          {May(Operation::kRead, kOrders), May(Operation::kWrite, Resource::Topic("returns"))});
  Strings hidden = {"audit", "payroll", "salaries"};
  for (const std::string& name : Strings(hidden)) {
    hidden.push_back(cluster_.metadata().TopicNamed(name)->id.ToString());
  }
  auto topics = [](const auto& response) { return response.topics(); };
  using admin::v1::ListTopicsResponse;
  EXPECT_EQ(ListAll<ListTopicsResponse>("alice", "Topics/ListTopics", "", topics, hidden),
            (Strings{"topics/orders", "topics/returns"}));
  EXPECT_EQ(ListAll<ListTopicsResponse>("alice", "Topics/ListTopics",
                                        "filter: 'replication_factor = 1'", topics, hidden),
            Strings{"topics/returns"});
  auto partitions = [](const auto& response) { return response.partitions(); };
  EXPECT_EQ(ListAll<admin::v1::ListPartitionsResponse>("alice", "Partitions/ListPartitions",
                                                       "parent: 'topics/-'", partitions, hidden)
                .size(),
            2);
  const auto located = Call("alice", kClientPort, kLocate, "").As<log::v1::LocateResponse>();
  EXPECT_EQ(located.topics_size(), 2);
  EXPECT_FALSE(located.DebugString().contains("payroll"));
}

TEST_F(ClientAccess, ListingsShowOnlyTheGroupsThatMayBeDescribed) {
  // In one coordinator partition, so that its pages have hidden groups too.
  ASSERT_TRUE(
      CallAdmin(kAdmin, "Configs/UpdateConfigs",
                "name: 'configs/cluster' set {key: 'offsets.topic.num.partitions' value: '1'}")
          .status.ok());
  ASSERT_TRUE(security_.AwaitNodes());
  CreateGroups({"a-hidden", "b-hidden", "c", "d-hidden", "e", "f-hidden"});
  AddUser("alice", {May(Operation::kRead, Resource::Group("c")),
                    May(Operation::kDescribe, Resource::Group("e"))});
  AddUser("bob", {May(Operation::kDescribe, Resource::Cluster())});
  auto groups = [](const auto& response) { return response.groups(); };
  using admin::v1::ListGroupsResponse;
  for (const char* text : {"", "filter: 'state = Empty'"}) {
    EXPECT_EQ(ListAll<ListGroupsResponse>("alice", "Groups/ListGroups", text, groups, {"hidden"}),
              (Strings{"groups/c", "groups/e"}));
  }
  EXPECT_EQ(ListAll<ListGroupsResponse>("bob", "Groups/ListGroups", "", groups, {}).size(), 6);
}

TEST_F(ClientAccess, AGroupShowsAndSeeksOnlyThePermittedTopics) {
  CreateGroups({"g"});
  AddUser("alice", {May(Operation::kRead, Resource::Group("g")), May(Operation::kRead, kOrders)});
  const auto group =
      CallAdmin("alice", "Groups/GetGroup", "name: 'groups/g'").As<admin::v1::Group>();
  ASSERT_EQ(group.positions_size(), 1);
  EXPECT_EQ(group.positions(0).topic(), "orders");

  const std::string seek = "name: 'groups/g' offset: 0 ";
  EXPECT_TRUE(CallAdmin("alice", "Groups/SeekGroup", seek + "topics: 'orders'").status.ok());
  EXPECT_TRUE(CallAdmin("alice", "Groups/SeekGroup", seek + "topics: 'payroll'").is_denied());
  const Received everywhere = CallAdmin("alice", "Groups/SeekGroup", seek);
  EXPECT_TRUE(everywhere.is_denied());
  EXPECT_FALSE(everywhere.status.message.contains("payroll"));
  ASSERT_TRUE(security_.AddAcls({cluster::Allow("User:alice", Operation::kRead, kPayroll)}));
  EXPECT_EQ(
      CallAdmin("alice", "Groups/SeekGroup", seek).As<admin::v1::SeekGroupResponse>().moves_size(),
      2);
}

TEST_F(ClientAccess, DeletingOffsetsNeedsDeleteOnTheGroupAndReadOnTheTopic) {
  CreateGroups({"g"});
  AddUser("alice", {May(Operation::kDelete, Resource::Group("g")), May(Operation::kRead, kOrders)});
  AddUser("bob", {May(Operation::kRead, Resource::Group("g")), May(Operation::kRead, kOrders)});
  const auto erase = [&](const std::string& user, const std::string& topic) {
    return CallAdmin(user, "Groups/DeleteGroupOffsets", "name: 'groups/g' topic: '" + topic + "'");
  };
  EXPECT_EQ(erase("bob", "orders").reason(), "GROUP_AUTHORIZATION_FAILED");
  EXPECT_EQ(erase("alice", "payroll").reason(), "TOPIC_AUTHORIZATION_FAILED");
  EXPECT_TRUE(erase("alice", "orders").status.ok());
  const auto group =
      CallAdmin(kAdmin, "Groups/GetGroup", "name: 'groups/g'").As<admin::v1::Group>();
  ASSERT_EQ(group.positions_size(), 1);
  EXPECT_EQ(group.positions(0).topic(), "payroll");
}

TEST_F(ClientAccess, ATransactionShowsOnlyThePermittedTopics) {
  AddUser("alice", {May(Operation::kDescribe, kOrders)});
  admin::v1::Transaction transaction;
  transaction.add_partitions("topics/orders/partitions/0");
  transaction.add_partitions("topics/payroll/partitions/0");
  admin::v1::ListTransactionsResponse listed;
  *listed.add_transactions() = transaction;
  admin::v1::AbortTransactionResponse aborted;
  for (const std::string& each : transaction.partitions())
    aborted.add_hanging()->set_partition(each);
  const std::map<std::string, Pieces> responses = {
      {"/weir.admin.v1.Transactions/GetTransaction", edge::Encode(transaction)},
      {"/weir.admin.v1.Transactions/ListTransactions", edge::Encode(listed)},
      {"/weir.admin.v1.Transactions/AbortTransaction", edge::Encode(aborted)}};
  host::Methods methods = grpc_edge::CoordinatorForwardMethods(nullptr, nullptr, nullptr);
  for (const auto& [name, response] : responses) {
    methods[name] =
        host::UnaryMethod([response](const host::Caller&, const Bytes&, host::Reply reply) {
          reply(host::CallStatus::Ok(), response);
        });
  }
  methods = grpc_edge::WithTopicAcls(methods, &cluster_.node("node-1")->security().access);
  const host::Caller alice{.identity = std::make_shared<security::Identity>("User:alice")};
  for (const auto& [name, response] : responses) {
    std::string shown;
    std::get<host::UnaryMethod>(methods.at(name))(
        alice, {}, [&](auto, const Pieces& got) { shown = Join(got).ToString(); });
    EXPECT_TRUE(shown.contains("orders")) << name;
    EXPECT_FALSE(shown.contains("payroll")) << name;
  }
}

TEST_F(ClientAccess, AUserMayExplainOnlyItsOwnAccess) {
  AddUser("bob");
  const std::string what =
      " operation: OPERATION_READ resource_type: RESOURCE_TYPE_TOPIC resource_name: 'orders'";
  EXPECT_TRUE(CallAdmin("bob", "Acls/ExplainAccess", what).status.ok());
  EXPECT_TRUE(CallAdmin("bob", "Acls/ExplainAccess", "principal: 'User:bob'" + what).status.ok());
  EXPECT_TRUE(CallAdmin("bob", "Acls/ExplainAccess", "principal: 'User:alice'" + what).is_denied());
  EXPECT_TRUE(
      CallAdmin("bob", "Acls/ExplainAccess", "principal: 'User:bob' groups: 'Group:ops'" + what)
          .is_denied());
}

// The messages are sent while the password is still being checked.
TEST_F(ClientAccess, AnAppendStreamChecksEachMessageAndKeepsTheirOrder) {
  const security::Acl acl = cluster::Allow("User:alice", Operation::kWrite, kOrders);
  AddPasswordUser("alice", acl);
  const auto appends = Open("alice", LeaderOf("orders"), kAppendStream, AppendTo("orders"));
  for (const char* topic : {"payroll", "orders"})
    appends->stream->Send({Bytes::FromString(AppendTo(topic))});
  Wait(std::chrono::seconds(2));
  ASSERT_TRUE(security_.RemoveAcls({acl}));
  appends->stream->Send({Bytes::FromString(AppendTo("orders"))});
  appends->stream->Finish(host::CallStatus::Ok());
  Wait(std::chrono::seconds(1));
  EXPECT_TRUE(appends->has_ended && appends->status.ok()) << appends->status;
  std::vector<int> codes;
  for (size_t i = 0; i < appends->messages.size(); ++i) {
    codes.push_back(appends->As<log::v1::AppendResponse>(i).error_code());
  }
  EXPECT_EQ(codes, (std::vector{0, 29, 0, 29}));
  EXPECT_EQ(appends->As<log::v1::AppendResponse>(2).base_offset(), 1);
}

TEST_F(ClientAccess, WaitingReadsEndWhenTheirAclOrUserIsDeleted) {
  const security::Acl of_alice = cluster::Allow("User:alice", Operation::kRead, kOrders);
  AddPasswordUser("alice", of_alice);
  AddPasswordUser("bob", cluster::Allow("User:bob", Operation::kRead, kOrders));
  AddUser("carol", {May(Operation::kRead, kOrders)});
  std::map<std::string, std::vector<std::shared_ptr<Received>>> reads;
  for (const char* user : {"alice", "bob", "carol"}) {
    for (const char* method : {kFetch, kFetchStream}) {
      reads[user].push_back(
          Open(user, LeaderOf("orders"), method, Request(method, "max_wait_ms: 60000", "orders")));
    }
  }
  Wait(std::chrono::seconds(1));
  for (const auto& [user, waiting] : reads) {
    for (const auto& read : waiting) ASSERT_FALSE(read->has_ended) << user << ": " << read->status;
  }
  ASSERT_TRUE(security_.RemoveAcls({of_alice}));
  ASSERT_TRUE(security_.DeleteUser("bob"));
  Wait(std::chrono::milliseconds(100));
  for (const auto& read : reads["alice"]) EXPECT_TRUE(read->is_denied()) << read->status;
  for (const auto& read : reads["bob"]) EXPECT_TRUE(read->is_unauthenticated()) << read->status;

  ASSERT_TRUE(Call(kAdmin, LeaderOf("orders"), kAppend, AppendTo("orders")).status.ok());
  Wait(std::chrono::seconds(1));
  for (const auto& [user, waiting] : reads) {
    for (const auto& read : waiting) {
      const bool has_record =
          !read->messages.empty() && read->messages.back().contains("for orders");
      EXPECT_EQ(has_record, user == "carol") << user;
    }
  }
}

TEST_F(ClientAccess, AnOpenCallEndsWhenItsTokenExpires) {
  const host::Host host = cluster_.client_process().host();
  access::SecurityServices services(host, {});
  const metadata::Image image;
  access::OpenCalls calls(host, services, [&]() -> auto& { return image; });
  const security::Identity identity{.principal = "User:alice",
                                    .method = security::LoginMethod::kOAuth,
                                    .expires_at = WallTime{host.clock.WallNow().ms + 70'000}};
  std::vector<host::StatusCode> revoked;
  const access::OpenCall call{
      .caller = {.identity = std::make_shared<security::Identity>(identity)},
      .revoke = [&](const auto& status) { revoked.push_back(status.code); }};
  const auto held = calls.Watch(call);
  calls.Watch(call).reset();
  Wait(std::chrono::seconds(69));
  EXPECT_TRUE(revoked.empty());
  // 30 s of clock skew are allowed.
  Wait(std::chrono::seconds(33));
  EXPECT_EQ(revoked, std::vector{host::StatusCode::kUnauthenticated});
}

}  // namespace
}  // namespace weir::edges
