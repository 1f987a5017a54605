// SPDX-License-Identifier: Apache-2.0
#include "storage/log/segment_versions.h"

#include <glog/logging.h>

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/checkpoint.h"
#include "storage/log/damage.h"
#include "storage/log/files.h"
#include "storage/log/folder.h"
#include "storage/log/format/names.h"
#include "storage/log/format/segment.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/segment.h"

namespace weir::log {
namespace {

enum class Older : uint8_t { kNeither, kCheckpoint, kSegment };

host::Task<Result<Older>> Compare(host::Disk* disk, const Folder* folder, SegmentFold listed,
                                  bool is_last) {
  CO_ASSIGN_OR_RETURN(const FilePointer records,
                      co_await OpenIfPresent(*disk, folder->Path(RecordsName(listed.base))));
  if (!records) co_return Older::kNeither;
  CO_ASSIGN_OR_RETURN(const FilePointer slots,
                      co_await OpenIdentifiers(disk, folder->path, listed.base));
  IdentifierReader identifiers({slots, PageCache::kUse, records}, {folder->path, listed.base});
  CO_RETURN_IF_ERROR(co_await identifiers.Seek(listed.end, listed.base, listed.end));
  while (!identifiers.AdvanceTo({.position = 0, .offset = listed.end})) {
    CO_RETURN_IF_ERROR(co_await identifiers.Read());
  }
  // Only the last segment can have got later offsets, and only behind its listed bytes.
  if (const auto& later = identifiers.next()) {
    const bool has_grown = is_last && later->identifier.position >= listed.bytes;
    co_return has_grown ? Older::kNeither : Older::kCheckpoint;
  }
  CO_ASSIGN_OR_RETURN(const uint64_t bytes, co_await SizeOfFile(records));
  if (bytes <= listed.bytes) co_return Older::kNeither;
  CO_ASSIGN_OR_RETURN(const IdentifiedEnd end, co_await identifiers.FindEnd(listed.bytes));
  co_return end.position == bytes ? Older::kSegment : Older::kNeither;
}

void EndBefore(Offset base, Checkpoint& checkpoint) {
  std::erase_if(checkpoint.files, [&](const auto& file) { return file.fold.base >= base; });
  std::erase_if(checkpoint.damages, [&](const Damage& damage) { return damage.from >= base; });
  if (checkpoint.facts) checkpoint.facts->epochs.TruncateTo(base);
  checkpoint.end = base;
}

}  // namespace

host::Task<Result<bool>> ReconcileSegmentVersions(host::Disk* disk, Folder* folder) {
  if (!folder->checkpoint) co_return false;
  const std::vector<Checkpoint::File> files = folder->checkpoint->files;
  for (const Checkpoint::File& file : files) {
    const Offset base = file.fold.base;
    const std::string path = folder->Path(RecordsName(base));
    CO_ASSIGN_OR_RETURN(const Older older,
                        co_await Compare(disk, folder, file.fold, &file == &files.back()));
    if (older == Older::kCheckpoint) {
      LOG(WARNING) << folder->Path(kCheckpointName) << " is older than " << path
                   << "; scanning the log from there";
      EndBefore(base, *folder->checkpoint);
      co_return true;
    }
    if (older == Older::kSegment) {
      const std::string aside = folder->Path(SetAsideName(base));
      LOG(WARNING) << path << " is from before its compaction, and is set aside in " << aside;
      CO_RETURN_IF_ERROR(co_await RenamePath(*disk, path, aside));
      CO_RETURN_IF_ERROR(co_await SyncFolderNames(*disk, folder->path));
      CO_RETURN_IF_ERROR(co_await RemovePath(*disk, folder->Path(IdentifiersName(base))));
      folder->without_records.insert(base);
    }
  }
  co_return false;
}

}  // namespace weir::log
