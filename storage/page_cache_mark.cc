// SPDX-License-Identifier: Apache-2.0
#include "storage/page_cache_mark.h"

#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/identity/data_folder.h"

namespace weir::storage {
namespace {

constexpr char kPageCacheFile[] = "page-cache";

host::Task<std::optional<std::string>> NameOfPageCache(host::Disk* disk) {
  const auto space =
      co_await host::Await<Result<host::Space>>([&](auto done) { disk->Measure(std::move(done)); });
  if (!space || space->file_system == 0) co_return std::nullopt;
  co_return std::to_string(space->file_system) + "\n";
}

}  // namespace

host::Task<void> MarkPageCache(host::Disk* disk) {
  const auto name = co_await NameOfPageCache(disk);
  if (name) std::ignore = co_await identity::ReplaceFile(*disk, kPageCacheFile, *name);
}

host::Task<bool> HasMarkedPageCache(host::Disk* disk) {
  const auto marked = co_await identity::ReadFile(*disk, kPageCacheFile);
  const auto name = co_await NameOfPageCache(disk);
  co_return marked && *marked == name;
}

}  // namespace weir::storage
