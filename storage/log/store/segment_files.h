// SPDX-License-Identifier: Apache-2.0
// The files and indexes of segments that a log keeps open, because somebody writes or reads them.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "storage/log/files.h"
#include "storage/log/index_budget.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class SegmentFiles {
 public:
  // `log` outlives it.
  explicit SegmentFiles(LogState& log) : log_(log) {}
  SegmentFiles(const SegmentFiles&) = delete;
  SegmentFiles& operator=(const SegmentFiles&) = delete;
  ~SegmentFiles();

  // From now on, the indexes count against `budget`. Any log that shares it may then evict those of
  // a closed segment, so a caller of Load must use them before it waits for anything else.
  void Share(std::shared_ptr<IndexBudget> budget);
  // For a closed segment that joins the log with its indexes in memory.
  void CountClosed(const SegmentPointer& segment);
  // Makes the active segment's indexes sparser if they exceed their share of the budget. No
  // checkpoint may be planned or under way, because it would count the entries as they were.
  void FitActiveIndexes();

  // Brings the segment's indexes into memory, where they stay for a while.
  host::Task<Result<void>> Load(SegmentPointer segment);
  // Of the segment as far as it is written. It keeps the files open for the next one, unless it is
  // to read the disk itself.
  host::Task<Result<SegmentScan>> Scan(SegmentPointer segment, ScanOptions options);
  // The active segment's, to be written; its indexes and its writer of identifiers come with it.
  host::Task<Result<FilePointer>> Active();

  // The active segment is a new one, or was cut; null: there is none.
  void SetActive(FilePointer file) { active_ = std::move(file); }
  // The last segment is closed, and will be read.
  void ActiveClosed();

  // Files of segments are others, or gone.
  void Forget();
  void Forget(const SegmentPointer& segment);
  // Nothing is written or read any more.
  void Close();
  // Nobody has used them for a while: what is all in its files need not be in memory.
  void ForgetIndexes();
  // The same of the active segment.
  void ForgetActive();

 private:
  void CountActive();

  LogState& log_;
  std::shared_ptr<IndexBudget> budget_;
  // The entries of the active segment, as the budget knows them.
  uint32_t counted_entries_ = 0;
  // Opened with the first write.
  FilePointer active_;
  // Of the segment that was read last.
  struct Reader {
    SegmentPointer segment;
    FilePointer records;
    FilePointer identifiers;
  };
  Reader reader_;
  // Closed segments whose indexes were used last.
  std::vector<SegmentPointer> loaded_;
};

}  // namespace weir::log
