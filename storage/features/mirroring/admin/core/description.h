// SPDX-License-Identifier: Apache-2.0
// Describes a mirror from the metadata and from what nodes have said about it. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "proto/admin/mirrors.pb.h"
#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {

inline constexpr std::string_view kMirrorCollection = "mirrors/";

struct MirrorObservation {
  // A partition is missing if its leader has not responded.
  std::map<PartitionId, node::v1::CopyStatus> copies;
  std::optional<node::v1::ReadSyncResponse> sync;
  WallTime at;
};

using TopicsByName = std::map<std::string, TopicId>;

// In all phases.
TopicsByName MirroredTopicsOf(const metadata::Image& image, const std::string& mirror);

// All without a filter. It is an error if one matches nothing, and `what` names the topics in it.
Answer<TopicsByName> SelectTopics(const TopicsByName& topics, const Filters& filters,
                                  const std::string& what);

// With all its topics, and the partitions of `topic` if that is one of them.
admin::v1::GetMirrorResponse DescribeMirror(const metadata::Image& image,
                                            const metadata::Mirror& mirror,
                                            const MirrorObservation& observed,
                                            std::string_view topic = "");

}  // namespace weir::mirror
