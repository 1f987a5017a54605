// SPDX-License-Identifier: Apache-2.0
#include "storage/log/corrupt_tail_marker.h"

#include <algorithm>

#include "storage/log/batch_search.h"

namespace weir::log {
namespace {

std::string MarkerIn(const std::string& folder) {
  return folder + "/" + std::string(kCorruptTailName);
}

}  // namespace

host::Task<Result<TruncatedTail>> MarkTailIfCorrupt(host::Disk* disk, std::string folder,
                                                    FilePointer file, uint64_t from, uint64_t to) {
  const auto bytes = co_await ReadFile(file, from, std::min(kSearchBytes, to - from));
  if (!bytes) co_return std::unexpected(bytes.error());
  const TruncatedTail tail = ClassifyTail(bytes->view(), from);
  if (tail != TruncatedTail::kCorrupt) co_return tail;
  const auto marker = co_await OpenFile(*disk, MarkerIn(folder), host::OpenMode::kCreate);
  // A log on a full disk must open.
  if (!marker && marker.error().kind != Error::Kind::kFull) {
    co_return std::unexpected(marker.error());
  }
  CO_RETURN_IF_ERROR(co_await SyncFolderNames(*disk, folder));
  co_return tail;
}

host::Task<Result<void>> UnmarkCorruptTail(host::Disk* disk, std::string folder) {
  CO_RETURN_IF_ERROR(co_await RemovePath(*disk, MarkerIn(folder)));
  co_return co_await SyncFolderNames(*disk, folder);
}

}  // namespace weir::log
