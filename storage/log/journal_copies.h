// SPDX-License-Identifier: Apache-2.0
// What the journal has of one log. Recovery and repair both take intact batches from it. One strand
// only.
#pragma once

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/journal/journal.h"
#include "storage/journal/tail.h"
#include "storage/log/format/identifier.h"

namespace weir::log {

struct JournalCopies {
  // It outlives the log. It is null if the log has no journal.
  journal::Journal* journal = nullptr;
  PartitionId partition;
  journal::Tail tail = {};
  // The journal is corrupt, and may lack batches that were durable.
  bool is_incomplete = false;
  // As in Journal.
  bool is_first_start = false;
  // It is the one that was saved in the log's folder.
  bool is_saved = false;

  // The extent that has `offset`, or null.
  const journal::Extent* At(Offset offset) const;
  // These return no bytes if the journal has no such batch, or a corrupt one.
  host::Task<Result<Bytes>> IntactCopyOf(Identifier identifier) const;
  host::Task<Result<Bytes>> IntactCopyAt(Offset offset) const;
  // Adds the extents that the journal has now, and that end above `from`.
  host::Task<void> Search(Offset from);
};

}  // namespace weir::log
