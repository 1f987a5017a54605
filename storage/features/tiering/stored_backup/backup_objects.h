// SPDX-License-Identifier: Apache-2.0
// Backups in the bucket. One strand; the host has an object store, and outlives each task.
#pragma once

#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"

namespace weir::tier {

// The newest is last. Objects with other keys are ignored.
host::Task<Result<std::vector<BackupName>>> ListBackups(host::ObjectStore& store, ClusterId origin);

// The keys of the tails of all backups before `name`, whether those were ever completed or not.
host::Task<Result<std::vector<std::string>>> ListTailsBefore(host::ObjectStore& store,
                                                             ClusterId origin, BackupName name);

host::Task<Result<Backup>> LoadBackup(host::Host host, ClusterId origin, BackupName name);

// Stores an encoded backup under `name`, which gets a new nonce unless it is registered. Reads it
// back, and returns the name.
host::Task<Result<BackupName>> StoreBackup(host::Host host, ClusterId origin, BackupName name,
                                           Bytes content);

// Holds the whole object in memory.
host::Task<Result<void>> CopyObject(host::ObjectStore& store, std::string from, std::string to);

}  // namespace weir::tier
