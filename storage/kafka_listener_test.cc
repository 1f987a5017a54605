// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka_listener.h"

#include <gtest/gtest.h>

namespace weir::storage {
namespace {

using Listeners = std::vector<KafkaListener>;

Listeners Parsed(const std::string& text) {
  auto parsed = ParseKafkaListeners("--kafka_listen", text);
  EXPECT_TRUE(parsed) << parsed.error();
  return parsed.value_or(Listeners());
}

std::string WordsFor(const std::string& text) {
  auto parsed = ParseKafkaListeners("--kafka_listen", text);
  return parsed ? "" : parsed.error().message;
}

TEST(KafkaListener, IsWrittenAsEndpointByNameOrAsKafkaDoes) {
  EXPECT_EQ(Parsed(""), Listeners());
  EXPECT_EQ(Parsed("127.0.0.1:9092"), (Listeners{{"kafka", "127.0.0.1:9092"}}));
  EXPECT_EQ(Parsed("in=[::1]:9092,out=a.example:9094"),
            (Listeners{{"in", "[::1]:9092"}, {"out", "a.example:9094"}}));
  EXPECT_EQ(Parsed("PLAINTEXT://:9092,OUT://10.0.0.1:0"),
            (Listeners{{"PLAINTEXT", "0.0.0.0:9092"}, {"OUT", "10.0.0.1:0"}}));
}

TEST(KafkaListener, MayBeNamedForItsSecurityProtocol) {
  EXPECT_TRUE(ParseKafkaListeners("--kafka_listen", "SSL://a:1,SASL_SSL://a:2,SASL_PLAINTEXT=a:3"));
}

TEST(KafkaListener, SaysWhatWasWrongAndWhatWouldBeRight) {
  for (const char* text : {"9092", "here", "a:b", "a:99999", "a:-1", "a:", "::1:9092", "a b:1",
                           "a:1,,b=b:2", "in=", "[]:1", "a/b:1"}) {
    EXPECT_TRUE(WordsFor(text).contains("is not host:port, as in 10.0.0.1:9092")) << text;
  }
  EXPECT_TRUE(WordsFor("client=a:1").contains("can be called 'client'"));
  EXPECT_TRUE(WordsFor("internal://a:1").contains("can be called 'internal'"));
  EXPECT_TRUE(WordsFor("a:1,b:2").contains("two listeners are called 'kafka': give each a name"));
  EXPECT_TRUE(WordsFor("=a:1").contains("is no name for a listener"));
  std::string many = "n0=a:1";
  for (int i = 1; i < 15; ++i) many += ",n" + std::to_string(i) + "=a:1";
  EXPECT_TRUE(WordsFor(many).contains("14 at most"));
}

TEST(Advertised, NamesTheMachineWhereEveryAddressIsBound) {
  const Listeners listen = Parsed("in=0.0.0.0:0,six=[::]:9093,out=:9094,local=127.0.0.1:9095");
  auto advertised = CompleteAdvertised(listen, Parsed("out=weir.example:443"), "host-1");
  ASSERT_TRUE(advertised) << advertised.error();
  EXPECT_EQ(ToldToClients({"in", "0.0.0.0:7"}, *advertised), "host-1:7");
  EXPECT_EQ(ToldToClients(listen[1], *advertised), "host-1:9093");
  EXPECT_EQ(ToldToClients(listen[2], *advertised), "weir.example:443");
  EXPECT_EQ(ToldToClients(listen[3], *advertised), "127.0.0.1:9095");
}

TEST(Advertised, IsWhereClientsCanConnect) {
  const Listeners listen = Parsed(":9092");
  auto nowhere = CompleteAdvertised(listen, Parsed(":9092"), "host-1");
  ASSERT_FALSE(nowhere);
  EXPECT_TRUE(nowhere.error().message.contains("nobody can connect to 0.0.0.0:9092"));
  auto unknown = CompleteAdvertised(listen, Parsed("PLAINTEXT://a:1"), "host-1");
  ASSERT_FALSE(unknown);
  EXPECT_TRUE(unknown.error().message.contains("no listener 'PLAINTEXT' in --kafka_listen"));
}

}  // namespace
}  // namespace weir::storage
