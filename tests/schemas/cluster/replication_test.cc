// SPDX-License-Identifier: Apache-2.0
// The schema registry's log on a simulated cluster, under failovers, compaction and lost replicas.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/edge/methods.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/schemas.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster_fixture.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using metadata::kSchemasTopic;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::HasSubstr;

template <class Response>
using Pending = std::shared_ptr<std::optional<Answer<Response>>>;

class SchemaLog : public cluster::ClusterTest {
 protected:
  SchemaLog()
      : ClusterTest(11, {.controllers = 1,
                         .threads = 2,
                         .place_node = [this](const std::string&, host::Host host, auto& config) {
                           config.features.schemas = config_;
                           return host;
                         }}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_EQ(Register("node-1", "first", "a"), 1);
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  }
  void TearDown() override {
    planted_bug = {};
    ClusterTest::TearDown();
  }

  template <class Request, class Response>
  Pending<Response> Start(const std::string& node, rpc::Method<Request, Response> method,
                          const Request& request) {
    auto pending = std::make_shared<std::optional<Answer<Response>>>();
    cluster_.client_process().host().network.Call(
        node + ":9292", method, edge::Encode(request), kPatience,
        [pending](const host::CallStatus& status, const Bytes& bytes) {
          Response response;
          if (status.ok() && edge::Decode(bytes, &response)) {
            *pending = response;
          } else {
            *pending = std::unexpected(edge::ToRefusal(status));
          }
        });
    return pending;
  }
  template <class Response>
  Answer<Response> Finish(const Pending<Response>& pending) {
    cluster_.world().RunUntil([&] { return pending->has_value(); });
    return pending->value_or(Refuse(ErrorCode::kUnknownServerError, "no response"));
  }

  // Two schemas with the same field and different types are incompatible.
  Pending<v1::RegisterSchemaResponse> StartRegistering(const std::string& node,
                                                       const std::string& subject,
                                                       const std::string& field,
                                                       const std::string& type = "int") {
    v1::RegisterSchemaRequest request;
    request.set_subject(subject);
    request.mutable_schema()->set_text(R"({"type":"record","name":"R","fields":[{"name":")" +
                                       field + R"(","type":["null",")" + type +
                                       R"("],"default":null}]})");
    return Start(node, v1::Schemas::kRegisterSchema, request);
  }
  int32_t Register(const std::string& node, const std::string& subject, const std::string& field) {
    const auto response = Finish(StartRegistering(node, subject, field));
    EXPECT_TRUE(response) << response.error().message;
    return response ? response->version().id() : -1;
  }
  ErrorCode Read(const std::string& node, int32_t id) {
    v1::GetSchemaRequest request;
    request.set_id(id);
    const auto response = Finish(Start(node, v1::Schemas::kGetSchema, request));
    return response ? ErrorCode::kNone : response.error().code;
  }
  int32_t LatestVersion(const std::string& node, const std::string& subject) {
    v1::GetSchemaVersionRequest request;
    request.set_subject(subject);
    const auto response = Finish(Start(node, v1::Schemas::kGetSchemaVersion, request));
    return response ? response->version().version() : -1;
  }
  void Destroy(const std::string& node, const std::string& subject) {
    v1::DeleteSchemasRequest request;
    request.set_subject(subject);
    for (const bool is_permanent : {false, true}) {
      request.set_permanent(is_permanent);
      ASSERT_TRUE(Finish(Start(node, v1::Schemas::kDeleteSchemas, request)));
    }
  }

  std::string Leader() { return NameOf(RecordOf(kSchemasTopic).leader); }
  std::string Follower(size_t index = 0) {
    std::vector<std::string> nodes = cluster_.node_names();
    std::erase(nodes, Leader());
    return nodes.at(index);
  }
  // Its clients still reach it.
  void Isolate(const std::string& node) {
    for (const char* other : {"controller-1", "node-1", "node-2", "node-3"}) {
      if (other != node) cluster_.world().network().Cut(node, other, sim::CutKind::kStalls);
    }
  }
  std::string Finding(const std::string& reason) {
    const auto health =
        Call<v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth", v1::GetHealthRequest());
    for (const v1::Finding& each : health.findings()) {
      if (each.reason() == reason) return each.message();
    }
    return "";
  }

  // How many of a round of conflicting registrations, one at each node, are accepted.
  int AcceptedConflicts() {
    std::vector<Pending<v1::RegisterSchemaResponse>> calls;
    calls.push_back(StartRegistering("node-1", "raced", "x", "int"));
    calls.push_back(StartRegistering("node-2", "raced", "x", "string"));
    calls.push_back(StartRegistering("node-3", "raced", "x", "boolean"));
    int accepted = 0;
    for (const auto& call : calls) accepted += Finish(call).has_value() ? 1 : 0;
    return accepted;
  }
  // A registration that a node which is cut off has not seen.
  ErrorCode ReadAtIsolatedLeader() {
    const std::string deposed = Leader();
    const std::string other = Follower();
    Isolate(deposed);
    return Read(deposed, Register(other, "first", "b"));
  }

  Config config_{.is_enabled = true};
};

TEST_F(SchemaLog, ServesARegistrationOnEveryNodeAtOnce) {
  const std::string slow = Follower();
  cluster_.world().network().SetDelay(Leader(), slow, milliseconds(1), milliseconds(80));
  for (int32_t version = 2; version < 12; ++version) {
    const int32_t id = Register(Follower(1), "first", "f" + std::to_string(version));
    if (version % 2 == 0) EXPECT_EQ(Read(slow, id), ErrorCode::kNone);
    EXPECT_EQ(LatestVersion(slow, "first"), version);
  }
  EXPECT_EQ(Read(slow, 99), ErrorCode::kResourceNotFound);
}

TEST_F(SchemaLog, AcceptsOneOfConflictingRegistrations) { EXPECT_EQ(AcceptedConflicts(), 1); }

TEST_F(SchemaLog, AcceptsConflictsIfTheLeaderTrustsAnOutdatedCheck) {
  if (!kHasPlantedBugs) GTEST_SKIP();
  planted_bug = "schemas: an outdated check counts";
  EXPECT_GT(AcceptedConflicts(), 1);
}

TEST_F(SchemaLog, GivesDistinctIdsAndKeepsReadingWhileLeadersCrash) {
  std::set<int32_t> ids = {1};
  for (int round = 0; round < 8; ++round) {
    const std::string leader = Leader();
    const std::vector<std::string> others = {Follower(0), Follower(1)};
    std::vector<Pending<v1::RegisterSchemaResponse>> calls;
    for (size_t i = 0; i < 6; ++i) {
      const std::string field = "f" + std::to_string(round) + "_" + std::to_string(i);
      calls.push_back(StartRegistering(others[i % 2], "s" + std::to_string(i / 2), field));
    }
    cluster_.world().RunFor(milliseconds(round));
    cluster_.PowerLoss(leader);
    const Instant crashed_at = cluster_.world().now();
    EXPECT_EQ(Read(others[0], 1), ErrorCode::kNone);
    EXPECT_LT(cluster_.world().now() - crashed_at, milliseconds(5));
    EXPECT_EQ(LatestVersion(others[1], "first"), 1);
    for (const auto& call : calls)
      EXPECT_TRUE(ids.insert(Finish(call).value().version().id()).second);
    cluster_.Restart(leader);
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  }
  RestartAllNodes();
  for (const int32_t id : ids) EXPECT_EQ(Read("node-2", id), ErrorCode::kNone) << id;
  EXPECT_EQ(LatestVersion("node-3", "s0"), 16);
}

TEST_F(SchemaLog, NeverReportsAMissFromANodeThatIsCutOff) {
  const std::string deposed = Leader();
  EXPECT_EQ(ReadAtIsolatedLeader(), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(Read(deposed, 1), ErrorCode::kNone);
  cluster_.world().network().HealAll();
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  EXPECT_EQ(Read(deposed, 2), ErrorCode::kNone);
}

TEST_F(SchemaLog, ReportsAFalseMissIfItIsNotConfirmed) {
  if (!kHasPlantedBugs) GTEST_SKIP();
  planted_bug = "schemas: a miss is not confirmed";
  EXPECT_EQ(ReadAtIsolatedLeader(), ErrorCode::kResourceNotFound);
}

TEST_F(SchemaLog, ForgetsASchemaWhoseTombstoneANodeHasMissed) {
  Configure(std::string("topics/") + kSchemasTopic, {{"delete.retention.ms", "1000"},
                                                     {"min.cleanable.dirty.ratio", "0.01"},
                                                     {"internal.segment.bytes", "1024"}});
  const std::string away = Follower(0);
  const std::string other = Follower(1);
  const int32_t highest = Register(away, "doomed", "b");
  Isolate(away);
  Destroy(other, "doomed");
  for (int i = 0; i < 40; ++i) {
    EXPECT_EQ(Read(other, highest), ErrorCode::kResourceNotFound);
    cluster_.world().RunFor(seconds(2));
  }
  cluster_.world().network().HealAll();
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  cluster_.world().RunFor(seconds(10));
  EXPECT_EQ(Read(away, highest), ErrorCode::kResourceNotFound);
  RestartAllNodes();
  EXPECT_EQ(Register(away, "doomed", "b"), highest + 1);
}

TEST_F(SchemaLog, IsAFindingWhileItHasNoLeader) {
  const std::string survivor = Follower();
  v1::ReassignPartitionsRequest request;
  request.add_moves()->set_name(std::string("topics/") + kSchemasTopic + "/partitions/0");
  request.mutable_moves(0)->add_replicas(RecordOf(kSchemasTopic).leader.value());
  Configure("cluster", {{"offsets.topic.replication.factor", "1"}});
  Change("Partitions/ReassignPartitions", request);
  ASSERT_TRUE(
      cluster_.world().RunUntil([&] { return RecordOf(kSchemasTopic).replicas.size() == 1; }));
  const std::string leader = Leader();
  cluster_.Kill(leader);
  // Each of the node's two threads waits once.
  const Instant before = cluster_.world().now();
  for (int i = 0; i < 20; ++i) EXPECT_EQ(LatestVersion(survivor, "first"), 1);
  EXPECT_LT(cluster_.world().now() - before, seconds(3));
  EXPECT_THAT(Finish(StartRegistering(survivor, "first", "b")).error().message,
              HasSubstr("__weir_schemas is not available"));
  EXPECT_THAT(Finding("schema_registry_unavailable"), HasSubstr("it has no leader"));
  cluster_.Restart(leader);
  EXPECT_EQ(Register(survivor, "first", "b"), 2);
  cluster_.world().RunFor(seconds(3));
  EXPECT_EQ(Finding("schema_registry_unavailable"), "");
}

TEST_F(SchemaLog, IsAFindingBeforeItsMemoryIsUsedUp) {
  config_.memory_bytes = 64 << 10;
  RestartAllNodes();
  Answer<v1::RegisterSchemaResponse> response;
  for (int i = 0; i < 100 && response; ++i) {
    const std::string name = "f" + std::to_string(i);
    response = Finish(StartRegistering("node-1", name, name));
  }
  ASSERT_FALSE(response);
  EXPECT_THAT(response.error().message, HasSubstr("raise --schema_registry_memory_mib"));
  cluster_.world().RunFor(seconds(3));
  EXPECT_THAT(Finding("schema_registry_full"), HasSubstr("of the 48 KiB"));
}

TEST_F(SchemaLog, ImportsAndServesASchemaThatWouldNotBeAcceptedAsNew) {
  v1::RegisterSchemaRequest request;
  request.set_subject("old");
  request.mutable_schema()->set_text(
      R"({"type":"record","name":"R","fields":[{"name":"f","type":"string","default":null}]})");
  EXPECT_THAT(Finish(Start("node-1", v1::Schemas::kRegisterSchema, request)).error().message,
              HasSubstr("R.f: the default null"));
  v1::RegisterSchemaRequest import = request;
  import.set_id(70);
  import.set_force(true);
  ASSERT_TRUE(Finish(Start("node-2", v1::Schemas::kRegisterSchema, import)));
  EXPECT_EQ(Finish(Start("node-3", v1::Schemas::kRegisterSchema, request))->version().id(), 70);
}

TEST_F(SchemaLog, TakesNoRecordFromAClient) {
  v1::ProduceRecordRequest request;
  request.set_name(std::string("topics/") + kSchemasTopic);
  request.set_key("key");
  EXPECT_EQ(Finish(Start("node-1", v1::Records::kProduceRecord, request)).error().code,
            ErrorCode::kInvalidTopicException);
}

TEST_F(SchemaLog, IsCreatedByNoReadAndFoundByANodeWhoseMetadataIsLate) {
  DeleteTopic(kSchemasTopic);
  EXPECT_EQ(Read("node-2", 1), ErrorCode::kResourceNotFound);
  EXPECT_TRUE(Finish(Start("node-2", v1::Schemas::kListSubjects, v1::ListSubjectsRequest())));
  EXPECT_EQ(cluster_.metadata().TopicNamed(kSchemasTopic), nullptr);
  Configure("cluster", {{"offsets.topic.replication.factor", "1"}});
  cluster_.world().network().SetDelay("controller-1", "node-2", milliseconds(300),
                                      milliseconds(300));
  EXPECT_EQ(Read("node-2", Register("node-1", "first", "a")), ErrorCode::kNone);
}

TEST_F(SchemaLog, IsServedButNotCreatedWhereTheRegistryIsOff) {
  config_.is_enabled = false;
  RestartAllNodes();
  EXPECT_EQ(Register("node-1", "first", "b"), 2);
  DeleteTopic(kSchemasTopic);
  EXPECT_EQ(Read("node-2", 1), ErrorCode::kOperationNotAttempted);
  EXPECT_THAT(Finish(StartRegistering("node-1", "first", "a")).error().message,
              HasSubstr("--schema_registry_listen"));
}

}  // namespace
}  // namespace weir::registry
