// SPDX-License-Identifier: Apache-2.0
// Creates a source's topics here, and makes their partitions and settings follow. It deletes
// nothing. One strand.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "storage/features/mirroring/account/core/source_snapshot.h"
#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/sync_status.h"
#include "storage/features/mirroring/sync/core/topic_plan.h"

namespace weir::mirror {

class TopicSync {
 public:
  TopicSync(const Scope& scope, SourceSnapshot& snapshot) : scope_(scope), snapshot_(snapshot) {}

  // One round over all that the source has.
  host::Task<RoundResult> Follow();
  // Only these topics, which `source` has. It may run beside Follow.
  host::Task<RoundResult> Copy(kafka::client::MetadataPtr source, std::vector<std::string> names);

 private:
  using Change = node::v1::ChangeMirrorRequest::Topic;

  std::vector<SourceTopic> Candidates(const kafka::client::ClusterMetadata& source) const;
  host::Task<RoundResult> CopyAll(std::vector<SourceTopic> topics);
  // These add to `result`, and return whether the round can go on.
  host::Task<bool> CopyPage(std::vector<SourceTopic> topics, RoundResult* result);
  host::Task<void> DeferTombstoneRetention(std::vector<Change>* changes);
  host::Task<bool> Store(std::vector<Change> changes, RoundResult* result);

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  std::string cursor_;
  // Of the last round, for the topics whose turn it is not in the next.
  std::map<std::string, Problem> problems_;
};

}  // namespace weir::mirror
