// SPDX-License-Identifier: Apache-2.0
// Searches the backups for all topics that have had a name. One strand.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/backup/restore/backup_choice.h"

namespace weir::tier {

// By name, and in the order of the backups. A name whose topics were never tiered has none.
using SavedTopics = std::map<std::string, std::vector<SavedTopic>>;

// `backups` has the newest first. It fails at a backup that it cannot read, unless that is corrupt
// and a newer one had a result.
host::Task<Result<SavedTopics>> FindSavedTopics(host::Host host, ClusterId origin,
                                                std::vector<BackupName> backups,
                                                std::set<std::string> names);

// Names the deleted topics whose records earlier backups have, where `backup` has an empty topic of
// the same name. `backup` outlives the task.
host::Task<std::vector<std::string>> WarningsOfRecreatedTopics(host::Host host,
                                                               const Backup& backup);

}  // namespace weir::tier
