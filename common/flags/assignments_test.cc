// SPDX-License-Identifier: Apache-2.0
#include "common/flags/assignments.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>

#include "common/flags/addresses.h"

namespace weir::flags {
namespace {

Names Known() { return {"id", "data", "rack", "kafka_listen", "controllers"}; }

std::string Read(std::string_view text) {
  const auto all = ParseFile("f", text, Known());
  if (!all) return all.error().message;
  std::string said;
  for (const Assignment& each : *all) said += each.flag + "[" + each.value.value_or("on") + "]";
  return said;
}

TEST(FlagFile, IsReadAsPeopleWriteIt) {
  for (const char* text :
       {"kafka_listen=:9092", "--kafka_listen=:9092\n", " kafka-listen = :9092 # all\r\n",
        "---\nkafka_listen: ':9092'", "kafka_listen :9092\r", "WEIR_KAFKA_LISTEN=\":9092\" # all",
        "# ports\n\nkafka.listen=:9092\t\n"}) {
    EXPECT_EQ(Read(text), "kafka_listen[:9092]") << text;
  }
  EXPECT_EQ(Read("rack=\ndata=/a#1\nid\nrack= # none\nrack='a # b'"),
            "rack[]data[/a#1]id[on]rack[]rack[a # b]");
}

TEST(FlagFile, NamesTheLineAndWhatWasMeant) {
  EXPECT_EQ(Read("id=1\r\n\r\ncontrolers=a:1"),
            "f, line 3: 'controlers' is no flag; did you mean controllers?");
  EXPECT_EQ(Read("zookeeper.connect=a"),
            "f, line 1: 'zookeeper.connect' is no flag; --help lists them");
  EXPECT_THAT(Read("data=\"/a\",\"/b\""), testing::HasSubstr("around the whole value"));
}

TEST(Environment, RefusesWhatIsNearlyAFlag) {
  for (const auto& [typed, meant] : {std::pair("WEIR_RAKC", "WEIR_RACK?"),
                                     {"WEIR_CONTROLLER", "WEIR_CONTROLLERS?"},
                                     {"WEIR_KAFKA_LISTENERS", "WEIR_KAFKA_LISTEN?"}}) {
    const auto read = ParseEnvironment({std::string(typed) + "=a"}, Known());
    ASSERT_FALSE(read) << typed;
    EXPECT_THAT(read.error().message, testing::EndsWith(meant));
  }
}

TEST(Environment, LeavesOthersTheirVariables) {
  const auto read =
      ParseEnvironment({"RACK=b", "WEIR_RACK=a=b", "WEIR_BOOTSTRAP=a:1", "WEIR_BIN=/x",
                        "WEIR_PORT=tcp://10.0.0.1:9092", "WEIR_CONTROLLERS_SERVICE_HOST=10.0.0.1",
                        "WEIR_PORT_9092_TCP_PORT=9092", "WEIR_CLI_TLS_CA=ca.crt"},
                       Known());
  ASSERT_TRUE(read);
  ASSERT_EQ(read->assignments.size(), 1u);
  EXPECT_EQ(read->assignments[0].value, "a=b");
  EXPECT_EQ(read->ignored, Names{"WEIR_BIN"});
}

TEST(Environment, IgnoresServiceLinksThatAreNearlyAFlag) {
  const auto read = ParseEnvironment(
      {"WEIR_CONTROLLER_PORT=tcp://10.0.0.1:9190", "WEIR_CONTROLLERS_PORT=udp://10.0.0.1:9190",
       "WEIR_CONTROLLER_PORT_9190_UDP_ADDR=10.0.0.1", "WEIR_CONTROLLER_SERVICE_PORT_GRPC=9190"},
      Known());
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_THAT(read->assignments, testing::IsEmpty());
  EXPECT_THAT(read->ignored, testing::IsEmpty());
  EXPECT_FALSE(ParseEnvironment({"WEIR_CONTROLLER=tcp://a:1"}, Known()));
}

TEST(KafkaProperties, PointToOurNames) {
  EXPECT_EQ(Read("log.dirs=/a"),
            "f, line 1: 'log.dirs' is no flag; that is Kafka's name, and here it is data");
  EXPECT_THAT(NoSuchFlag("--broker.id", Known()), testing::EndsWith("here it is --id"));
  EXPECT_THAT(NoSuchFlag("WEIR_LISTENERS", Known()), testing::EndsWith("WEIR_KAFKA_LISTEN"));
  EXPECT_THAT(NoSuchFlag("listeners", {"listen"}), testing::EndsWith("here it is listen"));
  EXPECT_THAT(Read("log.retention.hours=24"), testing::EndsWith("weir config set"));
}

TEST(Addresses, AreReadAsMeant) {
  for (const char* text :
       {"a:1,[::1]:2", "a:1, [::1]:2,", "\"a:1 ,[::1]:2\"\r", "['a:1', '[::1]:2']"}) {
    EXPECT_EQ(AddressesIn("--c", text).value_or(Names()), (Names{"a:1", "[::1]:2"})) << text;
  }
}

TEST(Addresses, AreRefusedWithTheCause) {
  for (const auto& [text, cause] : {std::pair("a:1 b:2", "need commas between them"),
                                    {"a:1;b:2", "need commas between them"},
                                    {"1@a:1", "leave out 1@"},
                                    {"PLAINTEXT://a:1", "leave out PLAINTEXT://"},
                                    {"$(HOST):1", "expanded its variable"}}) {
    const auto read = AddressesIn("--c", text);
    ASSERT_FALSE(read) << text;
    EXPECT_THAT(read.error().message, testing::EndsWith(cause));
  }
}

}  // namespace
}  // namespace weir::flags
