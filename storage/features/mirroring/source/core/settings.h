// SPDX-License-Identifier: Apache-2.0
// Which of a source topic's settings a mirror copies. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/metadata/image.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

struct SourceSetting {
  std::string value;
  // Otherwise it is the default of the source's brokers.
  bool is_set_on_topic = false;
  bool operator==(const SourceSetting&) const = default;
};
// The effective ones, by name.
using SourceSettings = std::map<std::string, SourceSetting>;

struct SettingsPlan {
  // To set here, because the topic's effective value differs.
  std::map<std::string, std::string> changes;
  // To set here although they are in effect, so that a change of this cluster's defaults spares
  // them.
  std::map<std::string, std::string> pins;
  // With the reason: a value that Weir does not accept, or an unknown name that is set on the
  // topic.
  std::map<std::string, std::string> refused;
  // Changes that would delete records of the copy. The operator consents by setting them here.
  std::map<std::string, std::string> held;
  // Set on the source's topic, and never copied, because each cluster decides them for itself.
  std::vector<std::string> cluster_specific;
  // Excluded, although the value here deletes records that the source keeps.
  std::vector<std::string> stricter_here;
};

// `topic` is nil for one that does not exist here yet.
SettingsPlan PlanSettings(const admin::v1::MirrorSpec& spec, const metadata::Image& image,
                          const TopicId& topic, std::string_view topic_name,
                          const SourceSettings& source);

// The copy would compact records that the source now keeps, until its settings have followed.
bool CompactsMore(const admin::v1::MirrorSpec& spec, const metadata::Image& image,
                  const TopicId& topic, const SourceSettings& source);

}  // namespace weir::mirror
