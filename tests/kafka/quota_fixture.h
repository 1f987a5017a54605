// SPDX-License-Identifier: Apache-2.0
// A secured cluster whose users alice and bob may do anything, and the topic logs, which has one
// partition. For tests of quotas; Ask and Connect are alice's.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "storage/kafka/schema/produce.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {

class QuotaFixture : public SecuredKafkaTest {
 protected:
  explicit QuotaFixture(size_t threads = 1)
      : SecuredKafkaTest({.threads = threads, .security = Permissive()}) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(SecuredKafkaTest::SetUp());
    ASSERT_TRUE(cluster_.CreateTopic("logs", 1, 3, {}));
    AddUser("alice");
    AddUser("bob");
    ActAs("alice");
    leader_ = LeaderOf("logs", 0);
    Append("logs", 0, "first");
  }

  static security::QuotaName Named(const std::string& name) {
    return {.kind = security::QuotaName::Kind::kExact, .name = name};
  }
  void LimitAlice(const std::map<std::string, double>& values) {
    ASSERT_TRUE(security_.SetQuota({.user = Named("alice")}, values));
  }

  Bytes BatchOfSize(size_t bytes) { return BatchOf({std::string(bytes, 'x')}); }
  ProduceRequest ProduceOf(size_t bytes, int16_t acks = -1) {
    ProduceRequest request{.acks = acks, .timeout_ms = 5000};
    request.topic_data.push_back({.name = "logs",
                                  .topic_id = TopicNamed("logs"),
                                  .partition_data = {{.records = Pieces{BatchOfSize(bytes)}}}});
    return request;
  }
  // Returns the throttle time. The request must succeed.
  int32_t Produce(Client& client, size_t bytes, int version = 9) {
    auto answer = std::make_shared<std::optional<Received<ProduceApi>>>();
    client.Send<ProduceApi>(ProduceOf(bytes), version, [answer](Received<ProduceApi> received) {
      answer->emplace(std::move(received));
    });
    cluster_.world().RunUntil([&] { return answer->has_value(); });
    const ProduceResponse response = answer->value_or(Received<ProduceApi>()).response;
    EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code, 0);
    return response.throttle_time_ms;
  }

  Instant now() { return cluster_.world().now(); }
  double MillisecondsSince(Instant then) {
    return std::chrono::duration<double, std::milli>(now() - then).count();
  }

  std::string leader_;

 private:
  static security::Settings Permissive() {
    security::Settings settings = cluster::SecuredSettings();
    settings.authorization.allows_everyone_if_no_acl_found = true;
    return settings;
  }
};

}  // namespace weir::kafka
