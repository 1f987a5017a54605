// SPDX-License-Identifier: Apache-2.0
#include "tests/tiering/tiering_fixture.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "proto/admin/records.pb.h"
#include "storage/features/tiering/tiering_feature.h"
#include "storage/shard/feature_list.h"
#include "tests/planted/bug_from_environment.h"

namespace weir::tier {

cluster::ClusterShape TieringTest::DefaultShape() {
  cluster::ClusterShape shape{.controllers = 1, .threads = 2};
  shape.bucket = std::make_shared<sim::SimBucket>(1);
  shape.place_node = [](const std::string&, host::Host host, storage::StorageNodeConfig& config) {
    config.features.tiering.page_entries = 4;
    config.features.tiering.retry_delay_max = std::chrono::seconds(2);
    return host;
  };
  return shape;
}

TieringTest::TieringTest(cluster::ClusterShape shape, uint64_t seed)
    : ClusterTest(seed, shape), bucket_(shape.bucket) {}

void TieringTest::SetUp() {
  PlantBugFromEnvironment();
  ASSERT_TRUE(cluster_.Boot()) << cluster_.Ailments();
  Configure("cluster", {{"offsets.topic.num.partitions", "1"}});
}

void TieringTest::CreateTopic(const std::string& topic, Configs configs, int replicas,
                              int partitions) {
  configs.emplace("remote.storage.enable", "true");
  configs.emplace("internal.segment.bytes", std::to_string(kSegmentBytes));
  ASSERT_TRUE(cluster_.CreateTopic(topic, partitions, replicas, configs));
  ASSERT_TRUE(changes_.AwaitNodes());
}

TieringTest::Values TieringTest::Produce(const std::string& topic, int count) {
  const host::Host host = cluster_.client_process().host();
  client::Producer producer(host, cluster_.routing(), {}, [](const auto& settled) {
    EXPECT_TRUE(settled.answer) << settled.answer.error().message;
  });
  Values values;
  for (int i = 0; i < count; ++i) {
    std::string& value = values.emplace_back(std::to_string(produced_count_++));
    value.resize(500, '.');
    producer.Send(topic, {.key = Bytes::FromString("key"),
                          .value = Bytes::FromString(value),
                          .timestamp = host.clock.WallNow()});
    EXPECT_TRUE(Await([&] { return producer.idle(); }));
  }
  return values;
}

TieringTest::Values TieringTest::ProduceAndUpload(const std::string& topic, int count) {
  Values values = Produce(topic, count);
  const Offset end = LeaderOf(topic).high_watermark();
  const Values closing = Produce(topic, kSegmentBytes / 500);
  values.insert(values.end(), closing.begin(), closing.end());
  EXPECT_TRUE(AwaitUploaded(topic, end.value()));
  return values;
}

void TieringTest::AppendAtLeader(const std::string& topic, Bytes batch) {
  partition::Partition& leader = LeaderOf(topic);
  const Offset end = leader.log()->end();
  ShardOf(topic, RecordOf(topic).leader).strand().Post([&leader, batch] {
    const auto appended = leader.AppendNow(batch, log::Origin::kCoordinator);
    EXPECT_TRUE(appended) << appended.error();
  });
  ASSERT_TRUE(Await([&] { return leader.high_watermark() > end; }));
}

void TieringTest::DeleteRecords(const std::string& topic, int64_t before) {
  auto request = Named<admin::v1::TrimRecordsRequest>("topics/" + topic);
  request.set_offset(before);
  Call<admin::v1::TrimRecordsResponse>(cluster_.admin(), "Records/TrimRecords", request);
}

bool TieringTest::Await(const std::function<bool()>& holds, Duration within) {
  return cluster_.world().RunUntil(holds, within);
}

bool TieringTest::AwaitUploaded(const std::string& topic, int64_t end, Duration within) {
  return Await([&] { return RemoteLogOf(topic).end >= Offset(end); }, within) &&
         changes_.AwaitNodes();
}

metadata::RemoteLog TieringTest::RemoteLogOf(const std::string& topic) {
  const metadata::RemoteLog* remote = cluster_.metadata().remote_logs.Find(FirstPartitionOf(topic));
  return remote != nullptr ? *remote : metadata::RemoteLog();
}

Root TieringTest::RootOf(const std::string& topic) {
  const auto root = DecodeRoot(RemoteLogOf(topic).root);
  CHECK(root) << root.error();
  return *root;
}

PartitionKeys TieringTest::KeysOf(const std::string& topic) {
  return {cluster_.metadata().bucket.origin, FirstPartitionOf(topic)};
}

std::vector<ManifestEntry> TieringTest::ObjectsOf(const std::string& topic) {
  std::vector<ManifestEntry> objects;
  if (const auto manifest = RootOf(topic).manifest)
    CollectObjects(KeysOf(topic), *manifest, objects);
  return objects;
}

void TieringTest::CollectObjects(const PartitionKeys& keys, const ObjectId& manifest,
                                 std::vector<ManifestEntry>& objects) {
  const std::string key = keys.ManifestKey(manifest);
  ASSERT_TRUE(bucket_->objects().contains(key)) << key;
  const auto content = DecodeManifest(bucket_->objects()[key].view());
  ASSERT_TRUE(content) << key << ": " << content.error();
  for (const ManifestEntry& entry : content->entries) {
    if (entry.is_page()) {
      CollectObjects(keys, entry.id, objects);
    } else {
      objects.push_back(entry);
    }
  }
}

DataObject TieringTest::ContentOf(const std::string& topic, const ManifestEntry& object) {
  const std::string key = KeyOf(KeysOf(topic), object);
  const auto found = bucket_->objects().find(key);
  auto content = DecodeObject(object, found != bucket_->objects().end() ? found->second : Bytes());
  if (content) return std::move(*content);
  ADD_FAILURE() << key << ": " << content.error();
  return {};
}

storage::Shard& TieringTest::ShardOf(const std::string& topic, NodeId node) {
  for (const auto& shard : cluster_.node(NameOf(node))->shards()) {
    if (shard->partitions()->Find(FirstPartitionOf(topic)) != nullptr) return *shard;
  }
  LOG(FATAL) << NameOf(node) << " has no replica of " << topic;
  std::unreachable();
}

partition::Partition& TieringTest::LeaderOf(const std::string& topic) {
  return *ShardOf(topic, RecordOf(topic).leader).partitions()->Find(FirstPartitionOf(topic));
}

UploadStatus TieringTest::UploadStatusOf(const std::string& topic) {
  const auto& uploads = ShardOf(topic, RecordOf(topic).leader)
                            .features()
                            .Get<tier::TieringFeature>()
                            .status()
                            .uploads;
  const auto found = uploads.find(FirstPartitionOf(topic));
  return found != uploads.end() ? found->second : UploadStatus();
}

void TieringTest::FailOver(const std::string& topic) {
  const NodeId deposed = RecordOf(topic).leader;
  cluster_.Kill(NameOf(deposed));
  ASSERT_TRUE(Await([&] {
    const NodeId leader = RecordOf(topic).leader;
    return leader != deposed && leader != kNoNode;
  }));
  cluster_.Restart(NameOf(deposed));
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience)) << cluster_.Ailments();
  ASSERT_TRUE(changes_.AwaitNodes());
}

}  // namespace weir::tier
