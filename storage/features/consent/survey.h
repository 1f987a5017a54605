// SPDX-License-Identifier: Apache-2.0
// Finds out what the risks that the controller has named come to: it counts the records, groups and
// backups, leaves out a risk to nothing, and names who depends on the rest. On the shard's strand.
#pragma once

#include "common/consent/plan.h"
#include "common/host/task.h"
#include "proto/admin/effect.pb.h"
#include "storage/shard/shard_core.h"

namespace weir::consent {

// Adds the result to `plan`, which outlives the task. `index` is that of the controller's response.
// What is not found out within a few seconds stays a loss, without a count.
host::Task<Answer<void>> Survey(const storage::ShardCore* core, host::Caller caller,
                                admin::v1::Effect risks, LogIndex index, Plan* plan);

}  // namespace weir::consent
