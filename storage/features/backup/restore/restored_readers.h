// SPDX-License-Identifier: Apache-2.0
// What a restore means for the groups, queues and routes that read its topics. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

struct TopicReader {
  admin::v1::RestoredReader::Kind kind = admin::v1::RestoredReader::KIND_GROUP;
  std::string name;
  std::string topic;
  auto operator<=>(const TopicReader&) const = default;
};

// How many of a topic's restored offsets each reader has not finished.
using Backlogs = std::map<TopicReader, int64_t>;

// As they were when the backup was taken.
Backlogs SavedBacklogs(const Backup& backup);

// `backup` has been rewound since `saved` was computed.
void AddReaders(const Backup& backup, const Backlogs& saved,
                admin::v1::RestoreClusterResponse& out);

// For one topic that comes back as `name`. `queues` are those that read this name in `cluster`.
void AddTopicReaders(const Backup& backup, const TopicId& topic, const std::string& name,
                     const metadata::Image& cluster, const std::set<std::string>& queues,
                     admin::v1::RestoreTopicResponse& out);

}  // namespace weir::tier
