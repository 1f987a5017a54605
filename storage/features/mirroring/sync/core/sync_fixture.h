// SPDX-License-Identifier: Apache-2.0
// An image with topics of the mirror "m", and what their leaders report.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "storage/features/mirroring/sync/core/local_topic.h"

namespace weir::mirror {

class SyncTest : public testing::Test {
 protected:
  static Uuid SourceId() { return Uuid::FromRandom(7, 7); }

  LocalTopic AddTopic(const std::string& name, int32_t partitions,
                      metadata::MirrorPhase phase = metadata::MirrorPhase::kCopying) {
    const TopicId id(Uuid::FromRandom(1, static_cast<uint64_t>((++image_.index).value())));
    const metadata::MirroredTopic state{.mirror = "m", .source_id = SourceId(), .phase = phase};
    image_.topic_ids.Set(name, id);
    image_.topics.Set(id, {id, name});
    image_.mirrored_topics.Set(id, state);
    for (int32_t i = 0; i < partitions; ++i) image_.partitions.Set({id, PartitionIndex(i)}, {});
    return {id, name, partitions, state};
  }

  node::v1::CopyStatus& Report(const LocalTopic& topic, int32_t partition, int64_t end) {
    node::v1::CopyStatus& copy = copies_[{topic.id, PartitionIndex(partition)}];
    copy.mutable_partition()->set_high_watermark(end);
    copy.set_log_end(end);
    return copy;
  }

  metadata::Image image_;
  Copies copies_;
};

}  // namespace weir::mirror
