// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/local_topic.h"

#include <algorithm>

namespace weir::mirror {

LocalTopics TopicsInPhases(const metadata::Image& image, const std::string& mirror,
                           std::initializer_list<metadata::MirrorPhase> phases) {
  LocalTopics topics;
  for (const auto& [id, state] : image.mirrored_topics) {
    if (state.mirror != mirror || std::ranges::count(phases, state.phase) == 0) continue;
    topics.push_back({id, image.topics.Find(id)->name, image.PartitionCount(id), state});
  }
  return topics;
}

const metadata::MirroredTopic* FindMirroredTopic(const metadata::Image& image,
                                                 const std::string& mirror,
                                                 const std::string& topic) {
  const TopicId* id = image.topic_ids.Find(topic);
  const metadata::MirroredTopic* state = id != nullptr ? image.mirrored_topics.Find(*id) : nullptr;
  return state != nullptr && state->mirror == mirror ? state : nullptr;
}

std::vector<TopicId> TopicIdsOf(const LocalTopics& topics) {
  std::vector<TopicId> ids;
  for (const LocalTopic& topic : topics) ids.push_back(topic.id);
  return ids;
}

std::vector<std::string> TopicNamesOf(const LocalTopics& topics) {
  std::vector<std::string> names;
  for (const LocalTopic& topic : topics) names.push_back(topic.name);
  return names;
}

const node::v1::CopyStatus* FindCopy(const Copies& copies, const TopicId& topic,
                                     int32_t partition) {
  const auto found = copies.find({topic, PartitionIndex(partition)});
  return found == copies.end() ? nullptr : &found->second;
}

}  // namespace weir::mirror
