// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/retired_files.h"

#include <algorithm>
#include <utility>

#include "storage/log/files.h"

namespace weir::log {

host::Task<Result<void>> RetiredFiles::Retire(Offset base) {
  const Instant due = log_.host.clock.Now() + log_.options.file_delete_delay;
  for (FileKind kind : {FileKind::kIdentifiers, FileKind::kRecords, FileKind::kOffsetIndex,
                        FileKind::kTimeIndex, FileKind::kTransactionIndex}) {
    if (kind == FileKind::kTransactionIndex && !log_.folds.transactions.has_any()) continue;
    std::string from = log_.Path(FileName{base, kind}.ToString());
    std::string to = log_.Path(FileName{base, kind, FileStage::kDeleted}.ToString());
    auto renamed = co_await RenamePath(log_.host.disk, from, to);
    if (!renamed && renamed.error().kind == Error::Kind::kNotFound) continue;
    if (!renamed && renamed.error().kind == Error::Kind::kFull) {
      // There is no room for another name: those who still read it have it open.
      if (auto removed = co_await RemovePath(log_.host.disk, from); !removed) co_return removed;
      continue;
    }
    if (!renamed) co_return renamed;
    retired_.push_back({due, std::move(to)});
  }
  co_return Result<void>();
}

host::Task<Result<void>> RetiredFiles::RemoveDue() {
  const Instant now = log_.host.clock.Now();
  while (!retired_.empty() && retired_.front().due <= now) {
    std::string path = std::move(retired_.front().path);
    retired_.pop_front();
    // The same base may have been written, and deleted, again since.
    if (std::ranges::any_of(retired_, [&](const Retired& r) { return r.path == path; })) continue;
    if (auto removed = co_await RemovePath(log_.host.disk, path); !removed) co_return removed;
  }
  co_return Result<void>();
}

}  // namespace weir::log
