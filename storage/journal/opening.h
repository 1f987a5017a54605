// SPDX-License-Identifier: Apache-2.0
// Opens the journal's file: finds the frames that are needed, and folds their records. Corruption
// costs only what the corrupt bytes alone knew, and never fails the opening.
#pragma once

#include <string>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/journal/writer.h"

namespace weir::journal {

// A journal, and so its first step of growth, has at least this size.
inline constexpr uint64_t kBytesMin = 64 << 10;

host::Task<Result<Opened>> OpenFrames(host::Host host, std::string path, JournalOptions options);

}  // namespace weir::journal
