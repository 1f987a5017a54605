// SPDX-License-Identifier: Apache-2.0
// An empty file that marks a log in which offsets may be missing, because this replica or its
// leader was compacted at some time. It outlives any change of cleanup.policy. In a log without it,
// recovery takes a gap for corruption: no checksum covers a batch's offset.
#pragma once

#include <string>
#include <string_view>

#include "storage/log/files.h"

namespace weir::log {

inline constexpr std::string_view kOffsetGapsName = "weir-offset-gaps";

inline host::Task<Result<void>> WriteOffsetGapsMarker(host::Disk& disk, std::string folder) {
  auto file =
      co_await OpenFile(disk, folder + "/" + std::string(kOffsetGapsName), host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  co_return co_await SyncFolderNames(disk, folder);
}

}  // namespace weir::log
