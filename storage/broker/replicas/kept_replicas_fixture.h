// SPDX-License-Identifier: Apache-2.0
// For tests: what the parts of Partitions share, on a node with one data folder and an image that
// the test commands.
#pragma once

#include <gtest/gtest.h>

#include <optional>

#include "storage/broker/replicas/kept_replicas.h"
#include "tests/sim/world.h"

namespace weir::broker {

class KeptReplicasTest : public testing::Test {
 protected:
  static constexpr NodeId kSelf{1};
  static constexpr NodeId kOther{2};
  const PartitionId kOne{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(0)};
  const PartitionId kTwo{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(1)};

  void SetUp() override {
    std::optional<Result<void>> opened;
    directory_.OpenJournal({.bytes = 64 << 10, .step_bytes = 64 << 10},
                           [&](Result<void> result) { opened = std::move(result); });
    ASSERT_TRUE(world_.RunUntil([&] { return opened.has_value(); }));
    ASSERT_TRUE(*opened);
  }

  // The image has the partition here and at the other node, who alone is in sync and leads.
  metadata::Partition LedByOther() const {
    return {.replicas = {{kSelf, directory_.id()}, {kOther, DirectoryId(Uuid::FromRandom(5, 6))}},
            .isr = {kOther},
            .leader = kOther,
            .leader_epoch = LeaderEpoch(7)};
  }
  void Publish(const PartitionId& id, metadata::Partition record) {
    metadata::Image image = kept_.image();
    image.partitions.Set(id, std::move(record));
    kept_.Learn(image);
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  Directory directory_{process_.host(),
                       process_.host_disk(0),
                       "/disk",
                       DirectoryId(Uuid::FromRandom(1, 2)),
                       RoomConfig(),
                       compaction::CleanerOptions(),
                       [](const Error&) {}};
  KeptReplicas kept_{kSelf, {&directory_}};
};

}  // namespace weir::broker
