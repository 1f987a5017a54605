// SPDX-License-Identifier: Apache-2.0
// Says which mirror has written to a topic, even after the mirror is deleted. Pure.
#pragma once

#include <string>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/settings.h"

namespace weir::metadata {

// Empty if the topic was never a copy.
inline std::string OriginMirrorOf(const Image& image, const TopicId& topic) {
  if (const MirroredTopic* copy = image.mirrored_topics.Find(topic)) return copy->mirror;
  const std::string* former = image.configs.Find(
      {ConfigScope::kTopic, topic.ToString(), std::string(mirror::kFormerMirrorKey)});
  return former != nullptr ? *former : "";
}

}  // namespace weir::metadata
