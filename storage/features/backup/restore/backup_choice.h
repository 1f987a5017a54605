// SPDX-License-Identifier: Apache-2.0
// Which backup, and which topic in it, an operator means. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/base/error_code.h"
#include "proto/admin/restore.pb.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// The backups that `choice` allows, with the best one first. Fails if there is none. `backups` is
// ascending.
Result<std::vector<BackupName>> ChosenBackups(std::span<const BackupName> backups,
                                              const admin::v1::BackupChoice& choice);

// One of the topics that have had a name, in the newest backup in which it is tiered.
struct SavedTopic {
  BackupName backup;
  TopicId id;
  int64_t offset_count = 0;
  // It may have lost its records since.
  bool was_written = false;
};

// Passes over those that never had a record, and refuses to guess among the others unless the
// operator has given a time. `topics` is not empty, and has the newest first.
Answer<SavedTopic> ChooseSavedTopic(const std::string& name, std::span<const SavedTopic> topics,
                                    const admin::v1::BackupChoice& choice);

// A sentence about a topic of this name that is not restored, and how to get it.
std::string DescribeOtherTopic(const std::string& name, const SavedTopic& other);

}  // namespace weir::tier
