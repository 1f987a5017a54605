// SPDX-License-Identifier: Apache-2.0
// Builds the responses of weir.admin.v1.Tiering. Each shard describes its own part, and the parts
// of shards and of nodes are added up in the same way. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "common/metadata/image.h"
#include "proto/admin/tiering.pb.h"
#include "storage/features/tiering/status/reading.h"

namespace weir::tier {

// What a leader has on disk.
struct LocalExtent {
  PartitionIndex partition;
  Offset start;
  Offset high_watermark;
  int64_t bytes = 0;
};

admin::v1::TopicTiering::State TieringStateOf(const metadata::Image& image, const TopicId& topic);

admin::v1::TopicTiering DescribeShardTopic(const Reading& shard, const TopicId& topic,
                                           const std::vector<LocalExtent>& led);
void AddTopicPart(const admin::v1::TopicTiering& part, admin::v1::TopicTiering& sum);
// Completes the sum of all parts with what the metadata says.
admin::v1::TopicTiering DescribeTopic(const metadata::Image& image, const TopicId& topic,
                                      const admin::v1::TopicTiering& sum);

admin::v1::Bucket DescribeShardBucket(const Reading& shard, NodeId node,
                                      const metadata::Image& image);
// The parts of one node must be added one after the other.
void AddBucketPart(const admin::v1::Bucket& part, admin::v1::Bucket& sum);
// Completes the sum of all parts with what the metadata says, and lists each damaged object once.
admin::v1::Bucket DescribeBucket(const metadata::Image& image, admin::v1::Bucket sum);

}  // namespace weir::tier
