// SPDX-License-Identifier: Apache-2.0
// Looks for records that the source has beyond the copies of promoted topics, such as those of a
// producer that nobody has moved. One strand.
#pragma once

#include <cstdint>
#include <map>

#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/local_topic.h"
#include "storage/features/mirroring/sync/core/sync_status.h"

namespace weir::mirror {

class SourceWatch {
 public:
  explicit SourceWatch(const Scope& scope) : scope_(scope) {}

  // A source that does not respond is no problem, and what it has told before still holds.
  host::Task<RoundResult> Check();

 private:
  LocalTopics Watched() const;
  host::Task<void> Count(LocalTopics topics);

  const Scope& scope_;
  std::map<TopicId, int64_t> uncopied_offsets_;
};

}  // namespace weir::mirror
