// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/mirrored_settings.h"

#include <algorithm>
#include <iostream>
#include <vector>

#include "common/mirroring/settings.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli {

host::Task<void> WarnOfMirroredSettings(Cluster& cluster, std::string topic,
                                        weir::admin::v1::UpdateConfigsRequest change) {
  namespace api = weir::admin::v1;
  api::GetTopicRequest get_topic;
  get_topic.set_name("topics/" + topic);
  const auto described = co_await Ask<api::GetTopicResponse>(cluster, "Topics/GetTopic", get_topic);
  if (!described || described->topic().origin_mirror().empty()) co_return;
  const std::string& name = described->topic().origin_mirror();
  api::GetMirrorRequest get_mirror;
  get_mirror.set_name("mirrors/" + name);
  get_mirror.set_topic(topic);
  const auto found = co_await Ask<api::GetMirrorResponse>(cluster, "Mirrors/GetMirror", get_mirror);
  if (!found || found->topics().empty() ||
      found->topics(0).state() >= api::MirrorTopic::STATE_PROMOTED)
    co_return;
  std::vector<std::string> keys(change.reset().begin(), change.reset().end());
  for (const api::Config& config : change.set()) keys.push_back(config.key());
  for (const std::string& key : keys) {
    const auto excludes = [&](const std::string& filter) {
      return mirror::MatchesSetting(filter, topic, key);
    };
    if (mirror::IsClusterSpecific(key) ||
        std::ranges::any_of(found->mirror().spec().excluded_settings(), excludes))
      continue;
    std::cerr << "weir: warning: mirror " << name << " sets " << key
              << " to the source's value, unless that would delete records; to keep another one, "
                 "add it to weir mirror update "
              << name << " --exclude-setting " << topic << ":" << key << "\n";
  }
}

}  // namespace weir::cli
