// SPDX-License-Identifier: Apache-2.0
// Record search, ProduceRecord and routes with schemas, on a secured simulated cluster.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "common/edge/methods.h"
#include "common/metadata/internal_topics.h"
#include "common/schema/framing.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/schemas.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster_fixture.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using security::Operation;
using security::Resource;
using std::chrono::seconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr char kOrderSchema[] = R"({"type": "record", "name": "Order", "fields": [
    {"name": "city", "type": "string"}, {"name": "total", "type": "int"}]})";
constexpr char kSalarySchema[] = R"({"type": "record", "name": "Salary", "fields": [
    {"name": "employee", "type": "string"}, {"name": "bonus", "type": "int"}]})";
constexpr char kContextSetting[] = "confluent.schema.validation.context.name";
constexpr char kLargeOrders[] = R"({"value": {"total": [{"numeric": [">", 10]}]}})";

// It fits both schemas. Avro's lengths and numbers below 64 are doubled, in one byte.
std::string Order(int32_t id, const std::string& city, int total) {
  const std::string payload =
      static_cast<char>(2 * city.size()) + city + static_cast<char>(2 * total);
  return schema::Framed(id, schema::Format::kAvro, {payload});
}

class Decoding : public cluster::ClusterTest {
 protected:
  Decoding()
      : ClusterTest(7, {.controllers = 1,
                        .threads = 2,
                        .security = cluster::SecuredSettings(),
                        .place_node = [this](const std::string&, host::Host host, auto& config) {
                          config.features.schemas.is_enabled = is_enabled_;
                          return host;
                        }}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    // The registry's log is then on one node, from which another can be cut off.
    Configure("cluster",
              {{"offsets.topic.num.partitions", "1"}, {"offsets.topic.replication.factor", "1"}});
    user_ = &cluster_.AddClient("ann", cluster::UserCertificate("ann"));
    for (const char* topic : {"orders", "large", "broken"}) {
      ASSERT_TRUE(cluster_.CreateTopic(topic, 1, 1, {{"compression.type", "zstd"}}));
      Allow(Operation::kRead, Resource::Topic(topic));
      Allow(Operation::kWrite, Resource::Topic(topic));
    }
  }

  void Allow(Operation operation, Resource resource) {
    ASSERT_TRUE(changes_.AddAcls({cluster::Allow("User:ann", operation, resource)}));
  }

  template <class Request, class Response>
  Answer<Response> CallAs(sim::Process& caller, rpc::Method<Request, Response> method,
                          const std::string& text, Request request = {}) {
    EXPECT_TRUE(google::protobuf::TextFormat::MergeFromString(text, &request)) << text;
    std::optional<Answer<Response>> outcome;
    const auto done = [&](const host::CallStatus& status, const Bytes& bytes) {
      Response response;
      outcome = status.ok() && edge::Decode(bytes, &response)
                    ? Answer<Response>(response)
                    : std::unexpected(edge::ToRefusal(status));
    };
    caller.host().network.Call(entry_ + ":9292", method, edge::Encode(request), kPatience, done);
    cluster_.world().RunUntil([&] { return outcome.has_value(); });
    return outcome.value_or(Refuse(ErrorCode::kRequestTimedOut, "no response"));
  }
  template <class Request, class Response>
  Response Ask(rpc::Method<Request, Response> method, const std::string& text,
               Request request = {}) {
    const Answer<Response> response = CallAs(*user_, method, text, std::move(request));
    EXPECT_TRUE(response) << text << ": " << response.error();
    return response.value_or(Response());
  }
  template <class Request, class Response>
  std::string ErrorOf(rpc::Method<Request, Response> method, const std::string& text) {
    const Answer<Response> response = CallAs(*user_, method, text);
    if (response) return "none";
    return std::string(weir::NameOf(response.error().code)) + ": " + response.error().message;
  }

  int32_t Register(const std::string& subject, const std::string& text,
                   v1::Schema::Type type = v1::Schema::TYPE_AVRO) {
    v1::RegisterSchemaRequest request;
    request.set_subject(subject);
    request.mutable_schema()->set_type(type);
    request.mutable_schema()->set_text(text);
    const auto response =
        CallAs(cluster_.client_process(), v1::Schemas::kRegisterSchema, "", request);
    EXPECT_TRUE(response) << response.error();
    return response ? response->version().id() : -1;
  }

  v1::SearchRecordsResponse Search(const std::string& text, const std::string& topic = "orders") {
    const auto found = Ask(v1::Records::kSearchRecords,
                           "name: 'topics/" + topic + "' start: START_OLDEST " + text);
    EXPECT_THAT(found.unavailable(), IsEmpty());
    return found;
  }
  Values JsonFound(const std::string& text, const std::string& topic = "orders") {
    const v1::SearchRecordsResponse found = Search(text, topic);
    Values values;
    for (const v1::Record& each : found.records()) values.push_back(each.decoded_value().json());
    return values;
  }

  void CreateRoute(const std::string& pattern = kLargeOrders) {
    Ask(v1::Routes::kCreateRoute,
        "name: 'routes/large' source: 'orders' from_beginning: true invalid_target: 'broken' "
        "rules { target: 'large' pattern: '" +
            pattern + "' }");
  }
  template <class Condition>
  v1::Route AwaitRoute(Condition holds) {
    v1::Route route;
    for (int i = 0; i < 200; ++i) {
      cluster_.world().RunFor(std::chrono::milliseconds(500));
      route = Ask(v1::Routes::kGetRoute, "name: 'routes/large'").route();
      if (holds(route)) return route;
    }
    ADD_FAILURE() << "the route stays as it is: " << route.ShortDebugString();
    return route;
  }
  void AwaitRouted(int64_t count) {
    AwaitRoute([count](const v1::Route& route) {
      const v1::RouteCounts& counts = route.counts();
      return counts.matched() + counts.unmatched() + counts.invalid() == count;
    });
  }

  void Move(const std::string& topic, NodeId node) {
    if (RecordOf(topic).leader == node) return;
    v1::ReassignPartitionsRequest request;
    auto* move = request.add_moves();
    move->set_name("topics/" + topic + "/partitions/0");
    move->add_replicas(node.value());
    Call<v1::ReassignPartitionsResponse>(cluster_.admin(), "Partitions/ReassignPartitions",
                                         request);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return RecordOf(topic).leader == node; }));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
  // Moves all topics to one node that does not have the registry's log, and returns its name.
  std::string MoveAwayFromRegistry() {
    const NodeId node(RecordOf(metadata::kSchemasTopic).leader.value() % 3 + 1);
    for (const char* topic : {"orders", "large", "broken"}) Move(topic, node);
    return NameOf(node);
  }

  bool is_enabled_ = true;
  sim::Process* user_ = nullptr;
  // The node that is called.
  std::string entry_ = "node-1";
};

TEST_F(Decoding, SearchesDownloadsAndTestsWithTheSchemasThatTheCallerMayRead) {
  const int32_t order = Register("orders-value", kOrderSchema);
  const int32_t salary = Register("payroll-value", kSalarySchema);
  entry_ = NameOf(RecordOf(metadata::kSchemasTopic).leader);
  MoveAwayFromRegistry();
  const std::string key = schema::Framed(Register("orders-key", R"("long")"), {}, {"\x0e"});
  Send("orders",
       {Order(order, "Oslo", 5), Order(order, "Lima", 40), Order(salary, "Bo", 40),
        Order(order, "Rome", 1).substr(0, 8), Order(99, "Nice", 40), R"({"total": 11})"},
       key);

  const auto all = Search("").records();
  ASSERT_EQ(all.size(), 6);
  EXPECT_EQ(all[0].compression(), "zstd");
  EXPECT_EQ(all[0].value(), Order(order, "Oslo", 5));
  EXPECT_EQ(all[0].decoded_key().json(), "7");
  EXPECT_EQ(all[0].decoded_value().type(), "AVRO");
  EXPECT_THAT(all[2].decoded_value().error(), HasSubstr("needs READ"));
  EXPECT_THAT(all[2].ShortDebugString(), AllOf(Not(HasSubstr("bonus")), Not(HasSubstr("payroll"))));
  EXPECT_THAT(all[3].decoded_value().error(), HasSubstr("city"));
  EXPECT_FALSE(all[4].has_decoded_value() || all[5].has_decoded_value());
  EXPECT_THAT(JsonFound("conditions { part: PART_JSON_FIELD path: 'total' "
                        "comparison: COMPARISON_GREATER operand: '10' }"),
              ElementsAre(R"({"city":"Lima","total":40})", ""));
  EXPECT_THAT(JsonFound("conditions { operand: 'bonus' }"), IsEmpty());

  const std::string download = "name: 'topics/orders' decoded: true offset: ";
  EXPECT_EQ(Ask(v1::Records::kDownloadRecord, download + "0").data(),
            R"({"city":"Oslo","total":5})");
  EXPECT_EQ(Ask(v1::Records::kDownloadRecord, download + "0 key: true").data(), "7");
  EXPECT_THAT(ErrorOf(v1::Records::kDownloadRecord, download + "2"), HasSubstr("AUTHORIZATION"));
  EXPECT_THAT(ErrorOf(v1::Records::kDownloadRecord, download + "3"), HasSubstr("INVALID_RECORD"));
  EXPECT_THAT(ErrorOf(v1::Records::kDownloadRecord, download + "4"), HasSubstr("names no schema"));

  const auto tested =
      Ask(v1::Routes::kTestRoute,
          R"(topic: 'orders' rules { pattern: '{"key": [7], "value.total": [40]}' })");
  std::vector<std::string> verdicts;
  for (const auto& each : tested.results()) {
    verdicts.push_back(each.invalid() ? "invalid" : std::to_string(each.matched_rules_size()));
  }
  EXPECT_THAT(verdicts, ElementsAre("0", "invalid", "invalid", "invalid", "1", "0"));
  EXPECT_THAT(tested.ShortDebugString(), AllOf(HasSubstr("city"), Not(HasSubstr("bonus"))));

  Allow(Operation::kRead, Resource::Subject("payroll-value"));
  EXPECT_THAT(JsonFound("conditions { operand: 'bonus' }"),
              ElementsAre(R"({"employee":"Bo","bonus":40})"));
  ASSERT_TRUE(changes_.AddAcls(
      {cluster::Deny("User:ann", Operation::kRead, Resource::Subject("orders-value"))}));
  EXPECT_THAT(JsonFound("conditions { operand: 'total' }"), ElementsAre(""));
}

TEST_F(Decoding, ProduceRecordEncodesJsonWithASubjectThatTheCallerMayRead) {
  const int32_t order = Register("orders-value", kOrderSchema);
  Register("orders-key", R"({"type": "integer"})", v1::Schema::TYPE_JSON);
  Register("events", R"(syntax = "proto3"; message A {} message B { string name = 1; })",
           v1::Schema::TYPE_PROTOBUF);
  const std::string topic = "name: 'topics/orders' ";
  const std::string oslo = topic + R"(value: '{"city": "Oslo", "total": 5}' )";
  Ask(v1::Records::kProduceRecord, oslo + "value_schema {} key: '7' key_schema { version: 1 }");
  Ask(v1::Records::kProduceRecord, oslo + "value_schema {} validate_only: true");
  Ask(v1::Records::kProduceRecord, topic + "key: 'gone' value_schema {}");

  const std::string event =
      topic + R"(value: '{"name": "x"}' value_schema { subject: 'events' message: 'B' })";
  const std::pair<std::string, std::string> mistakes[] = {
      {event, "AUTHORIZATION"},
      {oslo + "value_schema { version: 2 }", "Its latest is 1"},
      {oslo + "value_schema { message: 'B' }", "no Protobuf schema"},
      {oslo + "key: '\"a\"' key_schema {}", "INVALID_RECORD: the key does not fit version 1"},
      {topic + R"(value: '{"city": 1, "total": 5}' value_schema {} validate_only: true)", "city"}};
  for (const auto& [request, words] : mistakes) {
    EXPECT_THAT(ErrorOf(v1::Records::kProduceRecord, request), HasSubstr(words));
  }
  Allow(Operation::kRead, Resource::Subject("events"));
  Ask(v1::Records::kProduceRecord, event);

  const auto all = Search("").records();
  ASSERT_EQ(all.size(), 3);
  EXPECT_EQ(all[0].value(), Order(order, "Oslo", 5));
  EXPECT_EQ(all[0].decoded_key().json(), "7");
  EXPECT_FALSE(all[1].has_value());
  EXPECT_EQ(all[2].decoded_value().json(), R"({"@type":"B","name":"x"})");
}

TEST_F(Decoding, ARouteWaitsUntilItsNodeHasHeardOfAnId) {
  const int32_t first = Register("orders-value", kOrderSchema);
  const std::string registry = NameOf(RecordOf(metadata::kSchemasTopic).leader);
  const std::string source = MoveAwayFromRegistry();
  CreateRoute();
  Send("orders", {Order(first, "Oslo", 5), Order(first, "Lima", 40)});
  AwaitRouted(2);

  cluster_.world().network().Cut(source, registry, sim::CutKind::kBreaks);
  // What the node knows needs no registry.
  Send("orders", {Order(first, "Bern", 41)});
  entry_ = source;
  AwaitRouted(3);
  entry_ = registry;
  const int32_t second = Register("orders-value", R"({"type": "record", "name": "Order", "fields": [
      {"name": "town", "type": "string", "default": ""}, {"name": "total", "type": "int"}]})");
  entry_ = source;
  Send("orders", {Order(second, "Rome", 42), Order(99, "Nice", 43), Order(first, "Riga", 44)});
  AwaitRoute([](const v1::Route& route) { return !route.stuck_reason().empty(); });
  cluster_.world().RunFor(seconds(8));
  const auto health =
      Call<v1::GetHealthResponse>(cluster_.admin(), "Cluster/GetHealth", v1::GetHealthRequest());
  EXPECT_THAT(health.ShortDebugString(), HasSubstr("cannot look up the schema of a record"));
  EXPECT_THAT(Consume("broken"), IsEmpty());

  cluster_.world().network().HealAll();
  AwaitRouted(6);
  RestartAllNodes();
  Send("orders", {Order(second, "Graz", 45)});
  AwaitRouted(7);
  EXPECT_THAT(Consume("large"), ElementsAre(Order(first, "Lima", 40), Order(first, "Bern", 41),
                                            Order(second, "Rome", 42), Order(first, "Riga", 44),
                                            Order(second, "Graz", 45)));
  EXPECT_THAT(Consume("broken"), ElementsAre(Order(99, "Nice", 43)));
  // The copies have no subject of their own, and their reader may read that of the source.
  EXPECT_EQ(JsonFound("", "large").at(2), R"({"town":"Rome","total":42})");
}

TEST_F(Decoding, ARouteDoesNotTakeANewIdOfAContextForAnOldOne) {
  const int32_t id = Register("payroll-value", kSalarySchema);
  Allow(Operation::kRead, Resource::Subject("*"));
  const std::string registry = NameOf(RecordOf(metadata::kSchemasTopic).leader);
  const std::string source = MoveAwayFromRegistry();
  CreateRoute();
  Send("orders", {"{}"});
  AwaitRouted(1);

  cluster_.world().network().Cut(source, registry, sim::CutKind::kBreaks);
  entry_ = registry;
  ASSERT_EQ(Register(":.shop:orders-value", kOrderSchema), id);
  Send("orders", {Order(id, "Lima", 40)});
  cluster_.world().RunFor(seconds(2));
  cluster_.world().network().HealAll();
  AwaitRoute(
      [](const v1::Route& route) { return route.stuck_reason().contains("several contexts"); });
  Configure("cluster", {{kContextSetting, ".shop"}});
  AwaitRouted(2);
  EXPECT_THAT(Consume("large"), ElementsAre(Order(id, "Lima", 40)));
}

TEST_F(Decoding, NothingDecodesASharedIdUntilTheTopicNamesItsContext) {
  const int32_t id = Register("orders-value", kSalarySchema);
  ASSERT_EQ(Register(":.shop:orders-value", kOrderSchema), id);
  Allow(Operation::kRead, Resource::Subject("*"));
  CreateRoute();
  Send("orders", {Order(id, "Lima", 40), Order(id, "Oslo", 5)});
  AwaitRoute([](const v1::Route& route) { return route.next_step().contains("schema context"); });
  const v1::DecodedField shown = Search("").records().at(0).decoded_value();
  EXPECT_TRUE(shown.is_ambiguous());
  EXPECT_THAT(shown.json(), IsEmpty());
  EXPECT_THAT(Ask(v1::Routes::kTestRoute, "name: 'routes/large'").results().at(0).hold_reason(),
              HasSubstr(kContextSetting));

  // The route does not run while the context is named, so it has to find the record again.
  Ask(v1::Routes::kPauseRoute, "name: 'routes/large'");
  Configure("cluster", {{kContextSetting, ".shop"}});
  ASSERT_TRUE(changes_.AwaitNodes());
  Ask(v1::Routes::kResumeRoute, "name: 'routes/large'");
  AwaitRouted(2);
  EXPECT_THAT(Consume("large"), ElementsAre(Order(id, "Lima", 40)));
  EXPECT_THAT(Consume("broken"), IsEmpty());
  EXPECT_EQ(JsonFound("").at(0), R"({"city":"Lima","total":40})");
}

TEST_F(Decoding, ARoutesNextLeaderIgnoresASchemaThatItsPredecessorDidNotHave) {
  const int32_t next = Register("orders-key", R"("long")") + 1;
  CreateRoute();
  // The target refuses its record, so the route stays before both.
  Configure("topics/large", {{"max.message.bytes", "1"}});
  Send("orders", {Order(next + 1, "Nice", 40), R"({"total": 11})", Order(next, "Lima", 40)});
  AwaitRoute([](const v1::Route& route) { return !route.stuck_reason().empty(); });
  ASSERT_EQ(Consume("broken").size(), 2U);
  ASSERT_EQ(Register("orders-value", kOrderSchema), next);
  RestartAllNodes();
  Configure("topics/large", {{"max.message.bytes", "9999"}});
  Send("orders", {Order(next, "Graz", 45)});
  AwaitRouted(4);
  EXPECT_THAT(Consume("large"), ElementsAre(R"({"total": 11})", Order(next, "Graz", 45)));
}

TEST_F(Decoding, ARouteUsesANewContextForTheRecordsAfterTheChange) {
  const int32_t id = Register("orders-value", kSalarySchema);
  ASSERT_EQ(Register(":.shop:Order", kOrderSchema), id);
  Allow(Operation::kRead, Resource::Subject("*"));
  CreateRoute();
  Send("orders", {Order(id, "Oslo", 40)});
  AwaitRouted(1);
  Ask(v1::Routes::kPauseRoute, "name: 'routes/large'");
  ASSERT_TRUE(changes_.AwaitNodes());
  Send("orders", {Order(id, "Bern", 40)});
  Configure("topics/orders", {{"confluent.schema.validation.context.name", ".shop"}});
  ASSERT_TRUE(changes_.AwaitNodes());
  Send("orders", {Order(id, "Lima", 40)});
  Ask(v1::Routes::kResumeRoute, "name: 'routes/large'");
  AwaitRoute([](const v1::Route& route) { return route.stuck_reason().contains("other schemas"); });
  Configure("cluster", {{"confluent.schema.validation.context.name", ".shop"}});
  AwaitRouted(3);
  EXPECT_THAT(Consume("large"), ElementsAre(Order(id, "Lima", 40)));
}

TEST_F(Decoding, NeitherValidationNorTheLogRevealsAnotherTeamsSchema) {
  v1::ProduceRecordRequest cut;
  cut.set_value(Order(Register("Salary", kSalarySchema), "Bo", 40).substr(0, 8));
  Configure("topics/orders", {{"confluent.value.schema.validation", "true"},
                              {"confluent.value.subject.name.strategy", "RecordNameStrategy"},
                              {"weir.schema.validation.scope", "payload"}});
  Allow(Operation::kRead, Resource::Topic("*"));
  EXPECT_THAT(ErrorOf(v1::Records::kProduceRecord, "name: 'topics/orders' " + cut.DebugString()),
              AllOf(HasSubstr("INVALID_RECORD"), Not(HasSubstr("bonus"))));
  EXPECT_THAT(ErrorOf(v1::Records::kSearchRecords, "name: 'topics/__weir_schemas'"),
              HasSubstr("AUTHORIZATION"));
  Allow(Operation::kAlter, Resource::Cluster());
  EXPECT_EQ(ErrorOf(v1::Records::kSearchRecords, "name: 'topics/__weir_schemas'"), "none");
}

TEST_F(Decoding, ARouteIsHeldByASchemaThatItsOwnerMayNotRead) {
  const std::string salary = Order(Register("payroll-value", kSalarySchema), "Bo", 40);
  CreateRoute(R"({"value": {"bonus": [40]}})");
  Send("orders", {"{}", salary});
  const v1::Route held = AwaitRoute([](const auto& each) { return !each.stuck_reason().empty(); });
  EXPECT_THAT(held.stuck_reason(), AllOf(HasSubstr("offset 1"), HasSubstr("owner needs READ")));
  Allow(Operation::kRead, Resource::Subject("payroll-value"));
  AwaitRouted(2);
  EXPECT_THAT(Consume("large"), ElementsAre(salary));
}

class WithoutRegistry : public Decoding {
 protected:
  WithoutRegistry() { is_enabled_ = false; }
};

TEST_F(WithoutRegistry, RecordsStayBytes) {
  CreateRoute();
  Send("orders", {Order(1, "Lima", 40)});
  AwaitRouted(1);
  EXPECT_THAT(Consume("broken"), ElementsAre(Order(1, "Lima", 40)));
  EXPECT_FALSE(Search("").records().at(0).has_decoded_value());
  EXPECT_THAT(
      ErrorOf(v1::Records::kProduceRecord, "name: 'topics/orders' value: '1' value_schema {}"),
      HasSubstr("the schema registry is off"));
  EXPECT_EQ(cluster_.metadata().TopicNamed(metadata::kSchemasTopic), nullptr);
}

}  // namespace
}  // namespace weir::registry
