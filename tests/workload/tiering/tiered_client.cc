// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/tiering/tiered_client.h"

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "storage/kafka/schema/alter_replica_log_dirs.h"
#include "storage/kafka/schema/delete_records.h"
#include "tests/cluster/consenting_call.h"
#include "tests/kafka/coordinated/transactor.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::workload {
namespace {

using host::Task;

constexpr Duration kRequestTimeout = std::chrono::seconds(2);

class RecordDeleter final : public TieredClient {
 public:
  RecordDeleter(TieredTopic topic, Duration interval) : TieredClient(std::move(topic), interval) {}

 private:
  Task<void> Step() override {
    const PartitionIndex index = DrawPartition();
    checker::TieredPartition& partition = topic_.PartitionAt(index);
    const Offset end = partition.log.end();
    // Usually in the bucket, and sometimes beyond its end.
    const Offset before = agent_.OneIn(4) ? end : DrawOffset(partition.start.given_up(), end);
    const kafka::DeleteRecordsRequest request{
        .topics = {{topic_.topic.name, {{index.value(), before.value()}}}},
        .timeout_ms = kafka::coordinated::MillisecondsOf(kRequestTimeout)};
    partition.start.DeletionRequested(before);
    const auto reply = co_await agent_.Ask<kafka::DeleteRecordsApi>(
        topic_.LeaderOf(index), request, agent_.DrawVersion<kafka::DeleteRecordsApi>(),
        [](const kafka::DeleteRecordsResponse& response) {
          return response.topics.at(0).partitions.at(0).error_code;
        });
    if (reply.ok()) partition.start.DeletionConfirmed(before);
  }
};

class TieringSwitcher final : public TieredClient {
 public:
  TieringSwitcher(TieredTopic topic, Duration interval)
      : TieredClient(std::move(topic), interval),
        admin_(agent_.host(), topic_.cluster.routing(), {.overall = kRequestTimeout}) {}

 private:
  // Without deletion, turning it off makes the replicas download what they lack.
  Task<void> Step() override {
    const bool is_on = topic_.PartitionAt(PartitionIndex(0)).start.config().tiering.is_enabled;
    const bool stops_uploads = agent_.OneIn(4);
    admin::v1::UpdateConfigsRequest request;
    request.set_name("configs/topics/" + topic_.topic.name);
    const auto set = [&request](const char* key, const char* value) {
      auto* config = request.add_set();
      config->set_key(key);
      config->set_value(value);
    };
    set("remote.storage.enable", !is_on || agent_.OneIn(2) ? "true" : "false");
    set("remote.log.delete.on.disable", agent_.OneIn(3) ? "true" : "false");
    set("remote.log.copy.disable", stops_uploads ? "true" : "false");
    // As in Kafka, a topic that does not upload has no local retention of its own.
    set("local.retention.ms", stops_uploads ? "-2" : "500");
    request.set_request_id(agent_.host().random.NextUuid().ToBytes());
    co_await host::AwaitDone([&](auto done) {
      cluster::CallWithConsent<admin::v1::UpdateConfigsResponse>(
          admin_, "Configs/UpdateConfigs", request,
          lifetime_.Bind([done = std::move(done)](auto) mutable { done(); }));
    });
  }

  client::Admin admin_;
  Lifetime lifetime_;
};

class DiskMover final : public TieredClient {
 public:
  DiskMover(TieredTopic topic, Duration interval) : TieredClient(std::move(topic), interval) {}

 private:
  Task<void> Step() override {
    const PartitionIndex index = DrawPartition();
    const std::vector<metadata::Replica>& replicas = topic_.AssignmentOf(index).replicas;
    const auto drawn = static_cast<size_t>(agent_.Draw(1, static_cast<int>(replicas.size())));
    const auto node = static_cast<size_t>(replicas[drawn - 1].node.value() - 1);
    cluster::Cluster& cluster = topic_.cluster;
    const size_t disks = cluster.world().process(cluster.node_names()[node]).disk_count();
    const std::string path = "/disk-" + std::to_string(agent_.Draw(0, static_cast<int>(disks) - 1));
    const kafka::AlterReplicaLogDirsRequest request{
        .dirs = {{path, {{topic_.topic.name, {index.value()}}}}}};
    const host::Endpoint endpoint = cluster.kafka_bootstrap()[node];
    kafka::Line& line =
        lines_.try_emplace(endpoint, agent_.host(), endpoint, kRequestTimeout).first->second;
    co_await host::AwaitDone([&](auto done) {
      line.Ask<kafka::AlterReplicaLogDirsApi>(
          request, agent_.DrawVersion<kafka::AlterReplicaLogDirsApi>(),
          [done = std::move(done)](const auto* /*response*/) mutable { done(); });
    });
  }

  std::map<host::Endpoint, kafka::Line> lines_;
};

class KeyUpdater final : public TieredClient {
 public:
  KeyUpdater(TieredTopic topic, Duration interval)
      : TieredClient(std::move(topic), interval),
        transactor_(agent_, topic_.topic.name + "-updater", kRequestTimeout) {}

 private:
  static constexpr int kLiveKeys = 12;
  static constexpr int kWritesPerNewKey = 10;

  Task<void> Step() override {
    const PartitionIndex index = DrawPartition();
    if (!agent_.OneIn(5)) {
      co_await kafka::queues::ProduceBatch(agent_, topic_.topic.name, index, DrawBatch());
      co_return;
    }
    if (!transactor_.is_ready()) co_await transactor_.Init();
    const auto offset = co_await transactor_.ProduceBatch(topic_.topic, index, DrawBatch());
    co_await (offset && !agent_.OneIn(3) ? transactor_.Commit() : transactor_.Abort());
  }

  Bytes DrawBatch() {
    std::vector<kafka::queues::Message> messages(static_cast<size_t>(agent_.Draw(1, 4)));
    for (kafka::queues::Message& message : messages) {
      const int key = (++written_ / kWritesPerNewKey) + agent_.Draw(1, kLiveKeys);
      message.key = "key-" + std::to_string(key);
      if (!agent_.OneIn(3)) message.value = std::to_string(written_) + std::string(80, '.');
    }
    return kafka::queues::BatchOf(
        messages, agent_.host().clock.WallNow(),
        agent_.OneIn(4) ? codec::Compression::kLz4 : codec::Compression::kNone);
  }

  kafka::coordinated::Transactor transactor_;
  int written_ = 0;
};

}  // namespace

std::unique_ptr<TieredClient> MakeRecordDeleter(TieredTopic topic, Duration interval) {
  return std::make_unique<RecordDeleter>(std::move(topic), interval);
}

std::unique_ptr<TieredClient> MakeTieringSwitcher(TieredTopic topic, Duration interval) {
  return std::make_unique<TieringSwitcher>(std::move(topic), interval);
}

std::unique_ptr<TieredClient> MakeDiskMover(TieredTopic topic, Duration interval) {
  return std::make_unique<DiskMover>(std::move(topic), interval);
}

std::unique_ptr<TieredClient> MakeKeyUpdater(TieredTopic topic, Duration interval) {
  return std::make_unique<KeyUpdater>(std::move(topic), interval);
}

}  // namespace weir::workload
