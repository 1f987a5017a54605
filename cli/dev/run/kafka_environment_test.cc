// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/run/kafka_environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::cli {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(KafkaEnvironment, ListensWhereItAdvertisesByDefault) {
  EXPECT_EQ(ReadKafkaEnvironment({})->advertised, "PLAINTEXT://localhost:9092");
  EXPECT_EQ(ReadKafkaEnvironment(
                {{"KAFKA_ADVERTISED_LISTENERS", "internal://kafka:29092, HOST://localhost:9092"}})
                ->listeners,
            "INTERNAL://:29092,HOST://:9092");
}

TEST(KafkaEnvironment, LeavesOutTheControllersListener) {
  const auto read =
      ReadKafkaEnvironment({{"KAFKA_LISTENERS", "CONTROLLER://:9093,PLAINTEXT://:9092"},
                            {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"}});
  EXPECT_EQ(read->listeners, "PLAINTEXT://:9092");
}

TEST(KafkaEnvironment, OpensNoSecureListenerAsPlaintext) {
  EXPECT_FALSE(ReadKafkaEnvironment({{"KAFKA_LISTENERS", "SASL_SSL://:9092"}}));
  EXPECT_FALSE(ReadKafkaEnvironment(
      {{"KAFKA_LISTENERS", "OUT://:9092"}, {"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "OUT:SSL"}}));
}

TEST(KafkaEnvironment, IgnoresTheBlanksThatAnEnvFileKeeps) {
  const auto read = ReadKafkaEnvironment(
      {{"KAFKA_LOG_RETENTION_HOURS", "168 "}, {"KAFKA_LOG_RETENTION_MS", "\r"}});
  EXPECT_THAT(read.value().settings, ElementsAre(Pair("retention.ms", "604800000")));
}

TEST(KafkaEnvironment, AppliesOrNamesEachVariable) {
  const auto read = ReadKafkaEnvironment({{"KAFKA_LOG_RETENTION_HOURS", "1"},
                                          {"KAFKA_LOG_RETENTION_MINUTES", "2"},
                                          {"KAFKA_RETENTION_MS", "1"},
                                          {"KAFKA_NODE_ID", "1"},
                                          {"KAFKA_NUM_PARTITIONS", "3"},
                                          {"PATH", "/bin"}});
  EXPECT_THAT(read->settings,
              ElementsAre(Pair("num.partitions", "3"), Pair("retention.ms", "120000")));
  EXPECT_THAT(read->ignored,
              ElementsAre("KAFKA_LOG_RETENTION_HOURS", "KAFKA_NODE_ID", "KAFKA_RETENTION_MS"));
  EXPECT_THAT(ReadKafkaEnvironment({{"KAFKA_NUM_PARTITIONS", "many"}}).error().message,
              testing::StartsWith("KAFKA_NUM_PARTITIONS"));
}

}  // namespace
}  // namespace weir::cli
