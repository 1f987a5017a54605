// SPDX-License-Identifier: Apache-2.0
// Whether each admin method that changes something can destroy, and that it then asks. A new method
// fails here until it has a row.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "tests/edges/security/consent_fixture.h"

namespace weir::edges {
namespace {

using testing::HasSubstr;
using testing::Not;

const std::set<std::string> kDestroyNothing = {
    "Acls/CreateAcls",
    "Cluster/AddController",
    "Cluster/RemoveController",
    "Cluster/TransferLeadership",
    "Features/UpgradeFeature",
    "Mirrors/CheckMirror",
    "Mirrors/CreateMirror",
    "Mirrors/PauseMirror",
    "Mirrors/PromoteMirror",
    "Mirrors/ResumeMirror",
    "Nodes/RemoveNode",
    "Nodes/UndrainNode",
    "Operations/CancelOperation",
    "Operations/Rebalance",
    "Operations/UpdateOperation",
    "Partitions/CancelReassignments",
    "Processes/SetLogLevel",
    "Queues/AcknowledgeRecords",
    "Queues/ReceiveRecords",
    "Queues/RedriveQueue",
    "Quotas/UpdateQuota",
    "Records/ProduceRecord",
    "Restores/CreateBackup",
    "Restores/RestoreCluster",
    "Restores/RestoreTopic",
    "Roles/CreateRole",
    "Roles/UpdateRole",
    "Routes/CreateRoute",
    "Routes/PauseRoute",
    "Routes/ResumeRoute",
    "Routes/SetRouteOwner",
    "Schemas/RegisterSchema",
    "Schemas/UpdateSchemaSettings",
    "Tiering/CheckBucket",
    "Tiering/StartScrub",
    "Topics/CreateTopic",
    "Users/CreateUser",
    "Users/RetirePassword",
    "Users/SetPassword",
    "Users/UpdateCredentials",
};

// These need a Kafka client, a second cluster or corrupt records, so their effects are tested in
// tests/kafka, tests/mirroring, tests/tiering and tests/cluster.
const std::set<std::string> kDestroyElsewhere = {
    "Mirrors/DeleteMirror",          "Mirrors/FailBackMirror",
    "Mirrors/FailOverMirror",        "Mirrors/UpdateMirror",
    "Partitions/AcceptLoss",         "Restores/DiscardBackups",
    "Tiering/DiscardLostRecords",    "Transactions/AbortHangingTransactions",
    "Transactions/AbortTransaction",
};

struct Destruction {
  std::string method;
  std::string request;
  std::string effect;
  bool is_side_effect = false;
  // The topic solo has its only replica on node 3, and node 3 is dead.
  bool loses_node = false;
  friend void PrintTo(const Destruction& each, std::ostream* out) { *out << each.method; }
};

const std::vector<Destruction> kDestructions = {
    {"Acls/DeleteAcls", "filters { principal: 'Role:clerks' }",
     "deletes 1 ACL, which lifts 1 denial"},
    {"Configs/UpdateConfigs",
     "name: 'configs/topics/orders' set { key: 'retention.ms' value: '1' }",
     "older than 1ms: it has 5 records, and loses up to 5 records now", true},
    {"Groups/DeleteGroup", "name: 'groups/billing'", "committed offsets in 1 partition"},
    {"Groups/DeleteGroupOffsets", "name: 'groups/billing' topic: 'orders'",
     "in 1 partition of orders"},
    {"Groups/SeekGroup", "name: 'groups/billing' timestamp_ms: -1",
     "skip up to 3 records of orders"},
    {"Nodes/DecommissionNode", "name: 'nodes/3'", "solo/0 has no complete copy online", false,
     true},
    {"Nodes/DrainNode", "name: 'nodes/3'", "solo/0 has no complete copy online", false, true},
    {"Operations/ChangeReplication", "topics { name: 'topics/orders' replication_factor: 2 }",
     "deletes 1 replica of orders in 1 partition, and leaves a partition with 2", true},
    {"Partitions/ElectLeaders", "names: 'topics/pair/partitions/0' election: ELECTION_UNCLEAN",
     "elects a leader of pair/0 uncleanly: node 2 was not in sync", false, true},
    {"Partitions/ReassignPartitions", "moves { name: 'topics/orders/partitions/0' replicas: 1 }",
     "deletes 2 replicas of orders in 1 partition, and leaves a partition with 1", true},
    {"Queues/PurgeQueue", "name: 'queues/workers'", "discards up to 5 unfinished records"},
    {"Records/TrimRecords", "name: 'topics/orders' offset: 4",
     "deletes 4 records of orders\nroute copy reads orders\ngroup billing reads orders"},
    {"Roles/DeleteRole", "name: 'roles/clerks'", "deletes 1 ACL of role clerks"},
    {"Routes/DeleteRoute", "name: 'routes/copy'", "with its position in orders"},
    {"Routes/SkipRouteRecords", "name: 'routes/copy' ranges { start_offset: 0 end_offset: 1 }",
     "makes route copy never copy 1 record of orders"},
    {"Schemas/DeleteSchemas", "subject: 'orders-value'", "soft-deletes the versions 1"},
    {"Topics/AddPartitions", "name: 'topics/table' partition_count: 2",
     "moves keys of the compacted topic table", true},
    {"Topics/DeleteTopic", "name: 'topics/orders'",
     "deletes orders with 5 records\nroute copy reads orders\ngroup billing reads orders, and has "
     "0 "
     "members\nqueue workers reads orders"},
    {"Users/DeleteUser", "name: 'users/carol'", "the password and delegation tokens of user carol"},
};

using EveryChange = ConsentTest;

TEST_F(EveryChange, IsKnownToDestroyOrNot) {
  std::set<std::string> destroying = kDestroyElsewhere;
  for (const Destruction& each : kDestructions) destroying.insert(each.method);
  std::set<std::string> with_token;
  std::set<std::string> without_token;
  for (const auto& [path, is_stream] : served_.at(kClientPort)) {
    const auto* method = api::FindMethod(path);
    if (!path.starts_with("/weir.admin.") || !api::IsChange(*method)) continue;
    const bool has_token = method->input_type()->FindFieldByName("consent_token") != nullptr;
    (has_token ? with_token : without_token).insert(path.substr(path.rfind('.') + 1));
    if (has_token) EXPECT_NE(method->output_type()->FindFieldByName("effect"), nullptr) << path;
  }
  EXPECT_EQ(with_token, destroying);
  EXPECT_EQ(without_token, kDestroyNothing);
}

class Destroying : public ConsentTest, public testing::WithParamInterface<Destruction> {
 protected:
  void SetUp() override {
    ConsentTest::SetUp();
    Must("Groups/SeekGroup",
         "name: 'groups/workers' topics: 'orders' offset: 0 is_share_group: true");
    Must("Topics/CreateTopic", "topic: 'table' configs { key: 'cleanup.policy' value: 'compact' }");
    Produce(1, "table");
    // The target refuses every record, which holds the route at the first.
    Must("Topics/CreateTopic", "topic: 'tiny' configs { key: 'max.message.bytes' value: '20' }");
    Must("Routes/CreateRoute", R"(name: 'routes/copy' source: 'orders' from_beginning: true
                                  rules { pattern: '{"value": [1]}' target: 'tiny' })");
    Must("Schemas/RegisterSchema",
         R"(subject: 'orders-value' schema { type: TYPE_AVRO text: '"int"' })");
    ASSERT_TRUE(security_.CreateUser("carol"));
    ASSERT_TRUE(security_.CreateRole("clerks", {"User:carol"}));
    ASSERT_TRUE(security_.AddAcls({cluster::Deny("Role:clerks", security::Operation::kRead,
                                                 security::Resource::Topic("payroll"))}));
    Wait(std::chrono::seconds(5));
    if (GetParam().loses_node) LoseNode();
  }

  // Node 2 has fallen out of the ISR of pair, so it can lead that only uncleanly.
  void LoseNode() {
    Must("Topics/CreateTopic", "topic: 'solo' assignments { replicas: 3 }");
    Must("Topics/CreateTopic", R"(topic: 'pair' assignments { replicas: [3, 2] }
                                  configs { key: 'min.insync.replicas' value: '1' })");
    for (const char* node : {"node-2", "node-3"}) {
      cluster_.Kill(node);
      Wait(std::chrono::seconds(30));
    }
    cluster_.Restart("node-2");
    Wait(std::chrono::seconds(10));
  }
};

TEST_P(Destroying, ShowsItsEffectAndTakesOnlyItsOwnToken) {
  const auto& [method, request, text, is_side_effect, loses_node] = GetParam();
  const admin::v1::Effect effect = Preview(method, request);
  EXPECT_THAT(TextOf(effect), HasSubstr(text));
  EXPECT_EQ(effect.is_consent_required(), is_side_effect);
  const admin::v1::Effect other = Preview("Topics/DeleteTopic", "name: 'topics/payroll'");
  EXPECT_THAT(CallAdmin(kAdmin, method, request + With(other)).status.message,
              HasSubstr("consent_token must be the effect's token from the same request"));
  if (is_side_effect) {
    const Received refused = CallAdmin(kAdmin, method, request);
    EXPECT_EQ(refused.reason(), "CONSENT_REQUIRED");
    EXPECT_THAT(refused.status.message, HasSubstr(text));
  }
  EXPECT_EQ(TextOf(Preview(method, request)), TextOf(effect)) << "a refused call has changed it";
  EXPECT_THAT(TextOf(EffectOf(method, Must(method, request + With(effect)))), HasSubstr(text));
}

INSTANTIATE_TEST_SUITE_P(EachMethod, Destroying, testing::ValuesIn(kDestructions),
                         [](const auto& row) {
                           return row.param.method.substr(row.param.method.find('/') + 1);
                         });

using Confirmation = ConsentTest;

TEST_F(Confirmation, SparesTheRecordsThatCameAfterThePreview) {
  Must("Groups/SeekGroup",
       "name: 'groups/workers' topics: 'orders' offset: 0 is_share_group: true");
  const std::map<std::string, std::string> requests = {
      {"Groups/SeekGroup", "name: 'groups/billing' timestamp_ms: -1"},
      {"Queues/PurgeQueue", "name: 'queues/workers'"},
      {"Records/TrimRecords", "name: 'topics/orders' timestamp_ms: 9000000000000"}};
  std::map<std::string, admin::v1::Effect> effects;
  for (const auto& [method, request] : requests) effects[method] = Preview(method, request);
  Produce(3);
  for (const auto& [method, request] : requests) Must(method, request + With(effects[method]));
  EXPECT_EQ(CommittedByBilling(), 5);
  EXPECT_EQ(OffsetsOfOrders().log_start_offset(), 5);
  EXPECT_THAT(TextOf(Preview("Queues/PurgeQueue", "name: 'queues/workers'")),
              HasSubstr("3 unfinished records"));
}

TEST_F(Confirmation, IsRefusedForATopicThatWasRecreated) {
  const std::map<std::string, std::string> requests = {
      {"Configs/UpdateConfigs",
       "name: 'configs/topics/orders' set { key: 'retention.ms' value: '1' }"},
      {"Records/TrimRecords", "name: 'topics/orders' end: true"},
      {"Topics/DeleteTopic", "name: 'topics/orders'"}};
  std::map<std::string, admin::v1::Effect> effects;
  for (const auto& [method, request] : requests) effects[method] = Preview(method, request);
  Must("Topics/DeleteTopic", "name: 'topics/orders'");
  Must("Topics/CreateTopic", "topic: 'orders'");
  Produce(2);
  for (const auto& [method, request] : requests) {
    const Received refused = CallAdmin(kAdmin, method, request + With(effects[method]));
    EXPECT_EQ(refused.reason(), "CONSENT_REQUIRED") << method;
    EXPECT_THAT(refused.status.message, HasSubstr("2 records"));
  }
  EXPECT_EQ(OffsetsOfOrders().log_start_offset(), 0);
}

TEST_F(Confirmation, OfADeletionIsRefusedOnceItsCountHasMoreThanDoubled) {
  for (const auto& [topic, added, reason] : {std::tuple("payroll", 1, "CONSENT_REQUIRED"),
                                             {"orders", 6, "CONSENT_REQUIRED"},
                                             {"orders", 11, ""}}) {
    const std::string request = std::string("name: 'topics/") + topic + "'";
    const admin::v1::Effect effect = Preview("Topics/DeleteTopic", request);
    Produce(added, topic);
    EXPECT_EQ(CallAdmin(kAdmin, "Topics/DeleteTopic", request + With(effect)).reason(), reason);
  }
}

TEST_F(Confirmation, OfASettingIsRefusedOnceWhatIsAtStakeHasMoreThanDoubled) {
  std::map<std::string, admin::v1::Effect> effects;
  for (const char* request :
       {"name: 'configs/topics/orders' set { key: 'cleanup.policy' value: 'compact' }",
        "name: 'configs/cluster' set { key: 'offsets.retention.minutes' value: '1' }"}) {
    effects[request] = Preview("Configs/UpdateConfigs", request);
  }
  Produce(6);
  for (const std::string group : {"audit", "search"}) {
    Must("Groups/SeekGroup", "name: 'groups/" + group + "' topics: 'payroll' offset: 0");
  }
  Wait(std::chrono::seconds(30));
  for (const auto& [request, effect] : effects) {
    EXPECT_EQ(CallAdmin(kAdmin, "Configs/UpdateConfigs", request + With(effect)).reason(),
              "CONSENT_REQUIRED")
        << request;
  }
}

TEST_F(Confirmation, IsRefusedIfAnAclMatchesThatWasNotShown) {
  const std::string request = "filters { principal: 'User:dave' }";
  const auto orders = security::Resource::Topic("orders");
  ASSERT_TRUE(security_.AddAcls({cluster::Allow("User:dave", security::Operation::kRead, orders)}));
  const admin::v1::Effect effect = Preview("Acls/DeleteAcls", request);
  ASSERT_TRUE(security_.AddAcls({cluster::Deny("User:dave", security::Operation::kWrite, orders)}));
  EXPECT_EQ(CallAdmin(kAdmin, "Acls/DeleteAcls", request + With(effect)).reason(),
            "CONSENT_REQUIRED");
  EXPECT_EQ(cluster_.metadata().security.acls.size(), 2U);
}

TEST_F(Confirmation, ThatIsRepeatedGetsItsFirstResponse) {
  const std::map<std::string, std::string> requests = {
      {"Configs/UpdateConfigs",
       "request_id: '0123456789abcdef' name: 'configs/topics/orders' "
       "set { key: 'retention.ms' value: '1' }"},
      {"Topics/DeleteTopic", "request_id: 'fedcba9876543210' name: 'topics/orders'"}};
  for (const auto& [method, request] : requests) {
    const std::string confirmed = request + With(Preview(method, request));
    Must(method, confirmed);
    Must(method, confirmed);
  }
}

TEST_F(Confirmation, NamesNothingThatTheCallerMayNotDescribe) {
  AddUser("owner", {May(security::Operation::kDelete, security::Resource::Topic("orders"))});
  AddUser("tuner", {May(security::Operation::kAlterConfigs, security::Resource::Cluster())});
  const auto preview = [&](const char* user, const std::string& method, const std::string& text) {
    return EffectOf(method, CallAdmin(user, method, text + " validate_only: true")).DebugString();
  };
  const std::string deletion = preview("owner", "Topics/DeleteTopic", "name: 'topics/orders'");
  EXPECT_THAT(deletion, HasSubstr("a group that you may not see reads orders"));
  EXPECT_THAT(deletion, Not(HasSubstr("billing")));
  const std::string lowering =
      preview("tuner", "Configs/UpdateConfigs",
              "name: 'configs/cluster' set { key: 'retention.ms' value: '1' }");
  EXPECT_THAT(lowering, HasSubstr("at risk that are not named here"));
  EXPECT_THAT(lowering, Not(HasSubstr("orders")));
}

}  // namespace
}  // namespace weir::edges
