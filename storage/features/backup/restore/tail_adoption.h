// SPDX-License-Identifier: Apache-2.0
// Makes ordinary remote logs of a backup's partitions, by appending their tails and the markers
// that their transactions lack. One strand. `backup` outlives each task, and `folder` has its
// tails.
#pragma once

#include <string>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// Leaves out the tails that AdoptTails would, and writes nothing.
host::Task<Result<void>> DropDamagedTails(host::Host host, std::string folder, Backup& backup);

// Afterwards no cut of `backup` has a tail. One whose objects are missing or corrupt is left out,
// and its cut says so.
host::Task<Result<void>> AdoptTails(host::Host host, std::string folder, Backup& backup);

// The same for one partition, whose remote log has been copied to the topic `copy`.
host::Task<Result<void>> AdoptTail(host::Host host, std::string folder, Backup& backup,
                                   PartitionId id, TopicId copy);

// If a part of the partition's manifest is missing or corrupt, `backup` gets a new one. Offsets
// for which no object is found are marked as damaged.
host::Task<Result<void>> RebuildLostManifest(host::Host host, Backup& backup, PartitionId id);

}  // namespace weir::tier
