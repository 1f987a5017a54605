// SPDX-License-Identifier: Apache-2.0
// The files and indexes of segments that a log keeps open, because somebody writes or reads them.
#pragma once

#include <vector>

#include "storage/log/files.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class SegmentFiles {
 public:
  // `log` outlives it.
  explicit SegmentFiles(LogState& log) : log_(log) {}

  // Brings the segment's indexes into memory, where they stay for a while.
  host::Task<Result<void>> Load(SegmentPointer segment);
  host::Task<Result<FilePointer>> Reader(SegmentPointer segment);
  // The active segment's, to be written; its indexes are in memory with it.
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
  LogState& log_;
  // Opened with the first write.
  FilePointer active_;
  // Of the segment that was read last, which is not the active one.
  FilePointer reader_;
  SegmentPointer reader_of_;
  // Closed segments whose indexes were used last.
  std::vector<SegmentPointer> loaded_;
};

}  // namespace weir::log
