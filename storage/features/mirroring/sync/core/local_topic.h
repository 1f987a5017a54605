// SPDX-License-Identifier: Apache-2.0
// A mirror's topic as one image has it. It is a value, so a round can keep it while it waits. Pure.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "proto/node/mirroring.pb.h"

namespace weir::mirror {

struct LocalTopic {
  TopicId id;
  std::string name;
  int32_t partition_count = 0;
  metadata::MirroredTopic state = {};
};
using LocalTopics = std::vector<LocalTopic>;

// What the leaders have reported. A partition is missing if its leader has not responded.
using Copies = std::map<PartitionId, node::v1::CopyStatus>;

LocalTopics TopicsInPhases(const metadata::Image& image, const std::string& mirror,
                           std::initializer_list<metadata::MirrorPhase> phases);

// Null unless the topic belongs to this mirror, in any phase.
const metadata::MirroredTopic* FindMirroredTopic(const metadata::Image& image,
                                                 const std::string& mirror,
                                                 const std::string& topic);

std::vector<TopicId> TopicIdsOf(const LocalTopics& topics);
std::vector<std::string> TopicNamesOf(const LocalTopics& topics);

// Null if it is missing.
const node::v1::CopyStatus* FindCopy(const Copies& copies, const TopicId& topic, int32_t partition);

}  // namespace weir::mirror
