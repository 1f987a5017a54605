// SPDX-License-Identifier: Apache-2.0
// Reads a source's topics and their settings. On the client's strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/source/core/settings.h"
#include "storage/kafka/client/client.h"

namespace weir::mirror {

// The settings of a topic take about 5 KiB, so a caller with thousands reads this many at a time.
inline constexpr size_t kSettingsPageTopics = 100;

// Those that the filters select, by name. Internal ones, those with an error and those whose name
// Kafka would not accept are left out.
std::vector<std::string> MatchingTopics(const admin::v1::MirrorSpec& spec,
                                        const kafka::client::ClusterMetadata& source);

inline constexpr char kUncopiedRegistryReason[] =
    "it holds the source's schemas, which are copied only with --source-registry";
bool LeavesOutOwnRegistry(const admin::v1::MirrorSpec& spec,
                          const kafka::client::ClusterMetadata& source);

// The mirror's topics and filters for which the source shows no topic.
std::set<std::string> UnseenTopics(const Link& link, const kafka::client::ClusterMetadata& source);

// The source's topic that a copy with this `source_id` follows. INCONSISTENT_TOPIC_ID: it was
// created again.
Answer<const kafka::client::TopicMetadata*> FindSourceTopic(
    const kafka::client::ClusterMetadata& source, const std::string& name, const Uuid& source_id);

enum class ConfigResource : int8_t { kTopic = 2, kGroup = 32 };

// The result has each of `names`, unless the source does not respond. It always waits.
host::Task<Answer<std::map<std::string, Answer<SourceSettings>>>> ReadSettings(
    kafka::client::Client client, std::vector<std::string> names,
    ConfigResource type = ConfigResource::kTopic);

}  // namespace weir::mirror
