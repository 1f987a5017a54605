// SPDX-License-Identifier: Apache-2.0
// What the parts of a mirror ask of their own cluster. On the shard's strand.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/host/task.h"
#include "proto/node/mirror_changes.pb.h"
#include "proto/node/mirroring.pb.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

// Calls the active controller, and waits until the shard's image has the result.
host::Task<Answer<node::v1::ChangeMirrorResponse>> ChangeMirror(
    const storage::ShardCore* core, node::v1::ChangeMirrorRequest request);

// The read-only partitions of `topics`, or of all topics if that is empty. Those are missing whose
// leader does not respond.
host::Task<std::map<PartitionId, node::v1::CopyStatus>> ReadCopies(const storage::ShardCore* core,
                                                                   std::string mirror,
                                                                   std::vector<TopicId> topics);

// In all phases.
std::vector<TopicId> TopicsOf(const metadata::Image& image, const std::string& mirror);

}  // namespace weir::mirror
