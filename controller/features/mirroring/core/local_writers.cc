// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/local_writers.h"

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/route.h"
#include "common/metadata/share_config.h"
#include "common/metadata/topic_name.h"

namespace weir::decide {

LocalWriters RouteWriters(const metadata::Image& image) {
  LocalWriters writers;
  for (const auto& [name, route] : image.routes) {
    const std::string writer = "route " + name +
                               " writes to it, and a mirror's copy is read-only; run weir route "
                               "delete " +
                               name + " first, or leave the topic out";
    for (const metadata::RouteRule& rule : route.rules) writers.try_emplace(rule.target, writer);
    if (!route.invalid_target.empty()) writers.try_emplace(route.invalid_target, writer);
  }
  return writers;
}

LocalWriters DeadLetterWriters(const metadata::Image& image) {
  const std::string default_key = std::string("group.") + metadata::kDeadLetterTopicKey;
  LocalWriters writers;
  for (const auto& [setting, value] : image.configs) {
    const bool is_default =
        setting.scope == metadata::ConfigScope::kCluster && setting.key == default_key;
    if (!is_default && setting.key != metadata::kDeadLetterTopicKey) continue;
    const std::string topic(Trimmed(value));
    if (!metadata::FindDeadLetterTopic(image, topic)) continue;
    const std::string owner =
        is_default ? "the cluster" : "group " + Excerpt(setting.resource, metadata::kTopicNameMax);
    writers.try_emplace(topic, "it gets the dead letters of " + owner +
                                   ", and a mirror's copy is read-only; reset " + setting.key +
                                   " there first, or leave the topic out");
  }
  return writers;
}

}  // namespace weir::decide
