// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/remote_log_records.h"
#include "controller/features/tiering/core/decisions.h"

namespace weir::decide {

// Only in the entry of its partition: later, the leader may have begun a log of its own.
Answer<void> RestoreRemoteLog(Restoration& entry, metadata::v1::Record record) {
  if (!entry.IsNew(metadata::IdOf(record.remote_log()))) return {};
  return entry.Add(record);
}

}  // namespace weir::decide
