// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/source_watch.h"

#include <utility>
#include <vector>

#include "storage/features/mirroring/sync/calls.h"
#include "storage/features/mirroring/sync/core/promotion.h"

namespace weir::mirror {

host::Task<RoundResult> SourceWatch::Check() {
  if (LocalTopics topics = Watched(); !topics.empty()) co_await Count(std::move(topics));
  RoundResult result;
  std::map<TopicId, int64_t> kept;
  for (const LocalTopic& topic : Watched()) {
    const int64_t count = uncopied_offsets_[topic.id];
    if (count == 0) continue;
    kept.emplace(topic.id, count);
    result.problems.emplace(topic.name, SourceWrittenProblem(topic, count));
  }
  uncopied_offsets_ = std::move(kept);
  co_return result;
}

LocalTopics SourceWatch::Watched() const {
  LocalTopics topics =
      TopicsInPhases(scope_.image(), scope_.link().name, {metadata::MirrorPhase::kPromoted});
  const WallTime now = scope_.WallNow();
  std::erase_if(topics, [&](const LocalTopic& topic) { return !IsWatched(topic, now); });
  return topics;
}

host::Task<void> SourceWatch::Count(LocalTopics topics) {
  const auto source = co_await scope_.Wait(scope_.client().Metadata(TopicNamesOf(topics)));
  if (!source) co_return;
  const auto ends =
      co_await ReadSourceEnds(&scope_, *source, topics, kafka::client::Boundary::kHighWatermark);
  for (const LocalTopic& topic : topics) {
    const Answer<SourceEnds>& high_watermarks = ends.at(topic.id);
    if (!high_watermarks) {
      uncopied_offsets_.erase(topic.id);
      continue;
    }
    const std::vector<LeaderEpoch> epochs = LeaderEpochsOf((*source)->topics.at(topic.name));
    const auto count = CountUncopiedOffsets(scope_.image(), topic, *high_watermarks, epochs);
    if (count) uncopied_offsets_[topic.id] = *count;
  }
}

}  // namespace weir::mirror
