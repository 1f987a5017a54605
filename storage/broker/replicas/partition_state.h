// SPDX-License-Identifier: Apache-2.0
// What the cluster's image says of a partition, as its replica and its compaction need it. Pure.
#pragma once

#include "common/metadata/image.h"
#include "common/metadata/topic_config.h"
#include "storage/compaction/core/plan.h"
#include "storage/partition/partition.h"

namespace weir::broker {

// All but the throttles.
partition::PartitionState StateOf(const metadata::Image& image, const metadata::Partition& record,
                                  const metadata::TopicConfig& config);

compaction::CompactionConfig CompactionOf(const metadata::TopicConfig& config);

}  // namespace weir::broker
