// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/outdated_identifiers.h"

#include <glog/logging.h>

#include <string>
#include <utility>

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/names.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/segment_files.h"
#include "storage/log/store/segments.h"
#include "storage/log/store/turns.h"

namespace weir::log {
namespace {

host::Task<Result<bool>> AreOutdated(LogState* log, SegmentFiles* files, SegmentPointer segment) {
  CO_ASSIGN_OR_RETURN(SegmentScan identified, co_await files->Scan(segment, {}));
  CO_ASSIGN_OR_RETURN(const IdentifiedEnd end,
                      co_await identified.identifiers().FindEnd(segment->bytes()));
  if (end.position == 0 || end.position == segment->bytes()) co_return false;
  const std::string path = log->RecordsPath(segment->base());
  CO_ASSIGN_OR_RETURN(FilePointer records,
                      co_await OpenFile(log->host.disk, path, host::OpenMode::kRead));
  ScanOptions options;
  options.indexes = segment->indexes;
  options.epochs = &log->folds.epochs;
  options.may_have_gaps = true;
  SegmentScan scan = ScanOf(log->folder, *segment, std::move(records), nullptr, std::move(options));
  bool is_intact = false;
  CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
    is_intact = batch.is_intact();
    return is_intact;
  }));
  co_return is_intact;
}

}  // namespace

host::Task<Result<bool>> DropOutdatedIdentifiers(LogState* log, SegmentFiles* files,
                                                 RecoveryPoint* recovery_point,
                                                 SegmentPointer segment) {
  if (!log->may_have_gaps || log->segments.IsActive(segment)) co_return false;
  const Segments::Seen before = log->segments.seen();
  CO_ASSIGN_OR_RETURN(const bool are_outdated, co_await AreOutdated(log, files, segment));
  if (!are_outdated || !co_await log->IsUnchangedSince(before)) co_return false;
  if (log->turns.IsOver() || !log->segments.Contains(segment)) co_return false;
  const std::string path = log->Path(IdentifiersName(segment->base()));
  LOG(WARNING) << "removing " << path << ", which is not of its segment";
  Turns::Busy busy(log->turns, Work::kArrange);
  const auto removed = co_await RemovePath(log->host.disk, path);
  files->Forget(segment);
  log->segments.Rewritten();
  if (removed) log->damages.Remove(segment->base(), segment->end());
  busy.End();
  recovery_point->Start();
  CO_RETURN_IF_ERROR(removed);
  co_return true;
}

}  // namespace weir::log
