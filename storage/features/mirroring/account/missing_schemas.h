// SPDX-License-Identifier: Apache-2.0
// Finds the schemas that copied records name and this cluster lacks. A mirror copies records at
// once and schemas in rounds, so it reads the end of each partition. On the shard's strand.
#pragma once

#include <map>
#include <string>

#include "common/host/task.h"
#include "common/metadata/mirror.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/shard/feature.h"

namespace weir::mirror {

// For a mirror that copies no schemas.
void AddUncomparedSchemas(const metadata::Image& image, Account& account);

// It takes a few seconds at most, and says if it has not read all records.
host::Task<Account> FindMissingSchemas(const storage::ShardCore* core, metadata::Mirror mirror,
                                       std::map<std::string, TopicId> topics);

}  // namespace weir::mirror
