// SPDX-License-Identifier: Apache-2.0
#include "storage/last_stop.h"

#include <optional>
#include <string>
#include <utility>

#include "common/base/error.h"
#include "common/codec/crc32c.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/identity/data_folder.h"
#include "storage/broker/directories/high_watermarks.h"

namespace weir::storage {
namespace {

constexpr char kLogsClosedFile[] = "logs-closed";
constexpr char kPageCacheFile[] = "page-cache";

// A machine gets another with each boot.
host::Task<std::optional<std::string>> NameOfPageCache(host::Disk* disk) {
  const auto space =
      co_await host::Await<Result<host::Space>>([&](auto done) { disk->Measure(std::move(done)); });
  if (!space || space->file_system == 0) co_return std::nullopt;
  co_return std::to_string(space->file_system) + "\n";
}

// The file is absent for as long as no replica has had a record.
host::Task<std::string> ChecksumOfHighWatermarks(host::Disk* disk) {
  const auto text = co_await identity::ReadFile(*disk, broker::kHighWatermarksFile);
  co_return std::to_string(codec::Crc32c(text.value_or(""))) + "\n";
}

}  // namespace

host::Task<Result<LastStop>> TakeLastStop(host::Disk* disk) {
  const auto closed = co_await identity::ReadFile(*disk, kLogsClosedFile);
  if (closed || closed.error().kind != Error::Kind::kNotFound) {
    CO_RETURN_IF_ERROR(co_await identity::RemoveFile(*disk, kLogsClosedFile));
  }
  if (closed && *closed == co_await ChecksumOfHighWatermarks(disk)) co_return LastStop::kClean;
  const auto marked = co_await identity::ReadFile(*disk, kPageCacheFile);
  const auto name = co_await NameOfPageCache(disk);
  co_return marked && *marked == name ? LastStop::kKill : LastStop::kPowerFailure;
}

host::Task<Result<void>> MarkLogsOpen(host::Disk* disk) {
  const auto name = co_await NameOfPageCache(disk);
  if (!name) co_return Result<void>();
  co_return co_await identity::ReplaceFile(*disk, kPageCacheFile, *name);
}

host::Task<Result<void>> MarkLogsClosed(host::Disk* disk) {
  std::string checksum = co_await ChecksumOfHighWatermarks(disk);
  co_return co_await identity::ReplaceFile(*disk, kLogsClosedFile, std::move(checksum));
}

}  // namespace weir::storage
