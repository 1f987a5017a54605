// SPDX-License-Identifier: Apache-2.0
// A log that cannot be opened would hold the journal's space forever, so the journal forgets it.
// But the journal may have the only copy of its last batches. They are therefore saved first, as a
// small journal of their own in the log's folder, which is replayed once the log can be opened.
#pragma once

#include <memory>
#include <string>

#include "common/base/error.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/journal/journal.h"
#include "storage/log/journal_copies.h"

namespace weir::log {

// The folder has no saved journal yet, or an incomplete one.
host::Task<Result<void>> SaveJournal(host::Host host, std::string folder, JournalCopies copies);
host::Task<Result<std::unique_ptr<journal::Journal>>> OpenSavedJournal(host::Host host,
                                                                       std::string folder);
host::Task<Result<void>> RemoveSavedJournal(host::Host host, std::string folder);

// A log that is set aside is never opened again, so its batches go into a segment in the subfolder
// `from-journal`, for Kafka's tools to read. It fails with kNotFound if there is no `folder`.
host::Task<Result<void>> SaveAsSegment(host::Host host, std::string folder, JournalCopies copies);

}  // namespace weir::log
