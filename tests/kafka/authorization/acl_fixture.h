// SPDX-License-Identifier: Apache-2.0
// A secured cluster with two threads on each node, and the user bob, whose ACLs a test changes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/access/security_services.h"
#include "common/metadata/internal_topics.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {

class AclTest : public SecuredKafkaTest {
 protected:
  using Operation = security::Operation;
  using Resource = security::Resource;

  explicit AclTest(security::Settings settings = cluster::SecuredSettings(),
                   const std::shared_ptr<cluster::RecordedAudit>& audit =
                       std::make_shared<cluster::RecordedAudit>())
      : SecuredKafkaTest({.threads = 2, .security = std::move(settings), .audit = audit}),
        audit_(audit) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(SecuredKafkaTest::SetUp());
    AddUser("bob");
    ActAs("bob");
  }

  void Grant(Operation operation, Resource resource) {
    ASSERT_TRUE(security_.AddAcls({cluster::Allow(principal_, operation, resource)}));
  }
  void Revoke(Operation operation, Resource resource) {
    ASSERT_TRUE(security_.RemoveAcls({cluster::Allow(principal_, operation, resource)}));
  }

  static std::string_view Named(int16_t code) { return NameOf(static_cast<ErrorCode>(code)); }

  // Creates both internal topics, and waits until their coordinators are loaded.
  void StartCoordinators() {
    const security::Acl group = cluster::Allow("User:*", Operation::kAll, Resource::Group("first"));
    const security::Acl id =
        cluster::Allow("User:*", Operation::kAll, Resource::TransactionalId("first"));
    ASSERT_TRUE(security_.AddAcls({group, id}));
    Ask<FindCoordinatorApi>("node-1", {.key_type = 0, .coordinator_keys = {"first"}});
    Ask<FindCoordinatorApi>("node-1", {.key_type = 1, .coordinator_keys = {"first"}});
    ASSERT_TRUE(security_.RemoveAcls({group, id}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));
    cluster_.world().RunFor(std::chrono::seconds(1));
  }
  std::string GroupCoordinator(std::string_view id) { return Home(metadata::kOffsetsTopic, id); }
  std::string TransactionCoordinator(std::string_view id) {
    return Home(metadata::kTransactionsTopic, id);
  }

  OffsetCommitRequest CommitOf(std::string_view group, const std::vector<std::string>& topics) {
    OffsetCommitRequest commit{.group_id = group};
    for (const std::string& topic : topics) {
      commit.topics.push_back(
          {.topic_id = TopicNamed(topic), .partitions = {{.committed_offset = 7}}});
    }
    return commit;
  }
  ProduceRequest ProduceOf(const std::string& topic) {
    return {.acks = -1,
            .timeout_ms = 10'000,
            .topic_data = {{.topic_id = TopicNamed(topic),
                            .partition_data = {{.records = Pieces{BatchOf({"value"})}}}}}};
  }

  // Of all replicas, those of the internal topics included.
  int64_t StoredOffsets() {
    int64_t sum = 0;
    for (const std::string& name : cluster_.node_names()) {
      for (const auto& [id, record] : image().partitions) {
        const partition::Partition* replica = cluster_.node(name)->Find(id);
        if (replica == nullptr || replica->log() == nullptr) continue;
        sum += replica->log()->end().value() - replica->log()->start().value();
      }
    }
    return sum;
  }
  int64_t Audited(int64_t access::AuditCounts::* count) {
    int64_t sum = 0;
    for (const std::string& name : cluster_.node_names()) {
      for (const auto& shard : cluster_.node(name)->shards()) {
        sum += shard->security().audit.counts().*count;
      }
    }
    return sum;
  }

  std::string principal_ = "User:bob";
  const std::shared_ptr<cluster::RecordedAudit> audit_;

 private:
  std::string Home(const char* topic, std::string_view key) {
    return LeaderOf(topic, metadata::HomeOf(image(), topic, key).value().index.value());
  }
};

}  // namespace weir::kafka
