// SPDX-License-Identifier: Apache-2.0
// Which of a source's topics a round looks at, and what it asks the controller to change. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/source/core/settings.h"

namespace weir::mirror {

struct SourceTopic {
  std::string name;
  // Nil if the source has no topic ids.
  Uuid id;
  // Of each partition.
  std::vector<LeaderEpoch> epochs;
};

// Reading all settings each time would cost a source with many topics more than its records do.
inline constexpr size_t kSettingsTopicsPerRound = 1000;

struct TopicSelection {
  // New topics, those with new partitions, and those whose turn it is.
  std::vector<SourceTopic> examined;
  // Copied topics whose turn it is not.
  std::vector<std::string> deferred;
  // Topics whose name is taken here.
  std::map<std::string, Problem> taken;
  // The next round's turns begin after this name.
  std::string cursor;
};

// `source` is sorted by name.
TopicSelection SelectTopics(const metadata::Image& image, const std::string& mirror,
                            std::vector<SourceTopic> source, const std::string& cursor);

struct TopicPlan {
  // Nothing if the topic is as it should be.
  std::optional<node::v1::ChangeMirrorRequest::Topic> change;
  // Its cause is CAUSE_NOT_COPIED unless the settings could not be read.
  std::optional<Problem> problem;
};

// For an examined topic. A new one is not created without its settings, because this cluster's
// retention could delete what the source keeps.
TopicPlan PlanTopic(const metadata::Image& image, const std::string& mirror,
                    const admin::v1::MirrorSpec& spec, const SourceTopic& source,
                    const Answer<SourceSettings>& settings);

}  // namespace weir::mirror
