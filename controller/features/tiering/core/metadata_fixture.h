// SPDX-License-Identifier: Apache-2.0
// The metadata of a cluster whose nodes have a bucket, changed by a controller's decisions.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/metadata/tiering.h"
#include "controller/decide/metadata_machine.h"
#include "controller/features/tiering/core/decisions.h"

namespace weir::decide {

class TieredMetadata {
 public:
  using Settings = std::vector<std::pair<std::string, std::string>>;

  explicit TieredMetadata(int32_t nodes = 3, uint64_t seed = 1) : seed_(seed) {
    Write(metadata::ToClusterRecord(ClusterId(NextUuid()), {}));
    // At this level a topic is tiered only if a setting says so.
    Write(metadata::ToFeatureRecord(metadata::kMetadataFeature, metadata::kSafeDefaultsLevel - 1));
    for (NodeId node(1); node <= NodeId(nodes); ++node) {
      RegisterNode command{.node = node, .incarnation = Incarnation(NextUuid())};
      command.directories = {DirectoryId(NextUuid())};
      command.features = metadata::SupportedFeatures();
      command.features.push_back({metadata::kBucketFeature, 1, 1});
      EXPECT_TRUE(Submit(command));
      EXPECT_TRUE(Submit(UnfenceNode{node, image_.nodes.Find(node)->epoch, image_.index}));
    }
  }

  const metadata::Image& image() const { return image_; }
  Uuid NextUuid() { return Uuid::FromRandom(seed_, ++drawn_); }

  void Write(const metadata::v1::Record& record) {
    metadata::v1::Entry entry;
    *entry.add_records() = record;
    Write(entry);
  }

  // As a recovery of the quorum does.
  void Replace(metadata::Image image) { image_ = std::move(image); }

  Answer<Outcome> Submit(const Command& command, WallTime now = {}) {
    const Decision decision = machine_.Decide(image_, command, {.wall = now});
    if (decision.entry) Write(*decision.entry);
    return decision.answer;
  }

  // Its first partition.
  PartitionId Create(const std::string& name, int32_t partitions = 1,
                     Settings settings = {{"remote.storage.enable", "true"}}) {
    const TopicId id(NextUuid());
    const auto created = Submit(CreateTopic{
        .name = name, .partition_count = partitions, .configs = std::move(settings), .new_id = id});
    EXPECT_TRUE(created) << created.error();
    return {id, PartitionIndex(0)};
  }

  // Without a topic, for the cluster.
  Answer<Outcome> Configure(const std::string& topic, Settings settings) {
    const auto scope =
        topic.empty() ? metadata::ConfigScope::kCluster : metadata::ConfigScope::kTopic;
    return Submit(UpdateConfigs{.scope = scope, .resource = topic, .set = std::move(settings)});
  }

  // The next generation of the partition's remote log.
  metadata::RemoteLog Successor(const PartitionId& id, int64_t start, int64_t end) const {
    const metadata::RemoteLog* current = image_.remote_logs.Find(id);
    return {.generation = current != nullptr ? current->generation + 1 : 1,
            .is_active = true,
            .start = Offset(start),
            .end = Offset(end)};
  }

  // As the partition's leader.
  ErrorCode Commit(const PartitionId& id, const metadata::RemoteLog& log) {
    const metadata::Partition& partition = *image_.partitions.Find(id);
    return Commit({partition.leader, {{id, partition.leader_epoch, log}}}).at(0);
  }

  std::vector<ErrorCode> Commit(const CommitRemoteLogs& command) {
    const Outcome outcome = Submit(command).value();
    std::vector<ErrorCode> codes;
    for (const auto& result : std::get<RemoteLogsCommitted>(outcome).results) {
      codes.push_back(result.code);
    }
    return codes;
  }

 private:
  void Write(const metadata::v1::Entry& entry) {
    EXPECT_LE(entry.ByteSizeLong(), kEntryBytesMax);
    image_ = machine_.Apply(image_, entry, {image_.index.value() + 1, 1});
  }

  const uint64_t seed_;
  uint64_t drawn_ = 0;
  MetadataMachine machine_{ControllerId(1)};
  metadata::Image image_;
};

}  // namespace weir::decide
