// SPDX-License-Identifier: Apache-2.0
#include "storage/log/snapshot_files.h"

#include <glog/logging.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/producer_snapshot.h"

namespace weir::log {
namespace {

std::string SnapshotPath(const std::string& folder, std::string_view prefix, Offset end) {
  return Concat(folder, "/", prefix, SnapshotName(end));
}

}  // namespace

host::Task<Result<std::optional<ProducerSnapshot>>> ReadSnapshot(host::Disk* disk,
                                                                 std::string folder, Offset end) {
  for (const std::string_view prefix : {std::string_view(), kSnapshotCopyPrefix}) {
    const std::string path = SnapshotPath(folder, prefix, end);
    const auto bytes = co_await ReadWholeFile(*disk, path);
    if (!bytes && bytes.error().kind == Error::Kind::kNotFound) continue;
    if (!bytes) co_return std::unexpected(bytes.error());
    auto snapshot = DecodeProducerSnapshot(bytes->view(), end, SaltOf(folder, end));
    if (snapshot) co_return snapshot;
    LOG(WARNING) << path << " is damaged; taking its copy or an older one";
  }
  co_return std::nullopt;
}

host::Task<Result<void>> WriteSnapshotCopy(host::Disk* disk, std::string folder, Offset end,
                                           std::string encoded) {
  const std::string path = SnapshotPath(folder, kSnapshotCopyPrefix, end);
  const auto wrote = co_await WriteWholeFile(*disk, path, std::move(encoded), Durability::kSynced);
  if (wrote || wrote.error().kind != Error::Kind::kFull) co_return wrote;
  co_return co_await RemovePath(*disk, path);
}

host::Task<Result<void>> RemoveSnapshot(host::Disk* disk, std::string folder, Offset end) {
  CO_RETURN_IF_ERROR(co_await RemovePath(*disk, SnapshotPath(folder, kSnapshotCopyPrefix, end)));
  co_return co_await RemovePath(*disk, SnapshotPath(folder, "", end));
}

}  // namespace weir::log
