// SPDX-License-Identifier: Apache-2.0
#include "storage/log/corrupt_tail_marker.h"

namespace weir::log {
namespace {

std::string MarkerIn(const std::string& folder) {
  return folder + "/" + std::string(kCorruptTailName);
}

}  // namespace

host::Task<Result<void>> MarkCorruptTail(host::Disk* disk, std::string folder) {
  const auto marker = co_await OpenFile(*disk, MarkerIn(folder), host::OpenMode::kCreate);
  // A log on a full disk must open.
  if (!marker && marker.error().kind != Error::Kind::kFull) {
    co_return std::unexpected(marker.error());
  }
  co_return co_await SyncFolderNames(*disk, folder);
}

host::Task<Result<void>> UnmarkCorruptTail(host::Disk* disk, std::string folder) {
  CO_RETURN_IF_ERROR(co_await RemovePath(*disk, MarkerIn(folder)));
  co_return co_await SyncFolderNames(*disk, folder);
}

}  // namespace weir::log
