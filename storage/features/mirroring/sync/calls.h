// SPDX-License-Identifier: Apache-2.0
// The calls that several parts of a mirror's rounds make. They wait through the scope.
#pragma once

#include <map>
#include <vector>

#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/promotion.h"

namespace weir::mirror {

using Omissions = std::vector<node::v1::ChangeMirrorResponse::Omission>;

// Sends a change of the scope's mirror, again and again until the controller has taken all of it.
host::Task<Answer<Omissions>> SubmitChange(const Scope* scope,
                                           node::v1::ChangeMirrorRequest request);
Problem ControllerProblem(const Refusal& refusal);

// `topics` is not empty.
host::Task<Copies> ReadTopicCopies(const Scope* scope, LocalTopics topics);

// Of all partitions that `source` lists for each topic. A topic has an error if the source has lost
// it, or has created it again.
host::Task<std::map<TopicId, Answer<SourceEnds>>> ReadSourceEnds(const Scope* scope,
                                                                 kafka::client::MetadataPtr source,
                                                                 LocalTopics topics,
                                                                 kafka::client::Boundary boundary);

std::vector<LeaderEpoch> LeaderEpochsOf(const kafka::client::TopicMetadata& topic);

}  // namespace weir::mirror
