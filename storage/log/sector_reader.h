// SPDX-License-Identifier: Apache-2.0
// Reads a segment or its identifiers, and returns zeros for a bad sector. The batches there then
// fail their checksums, and are repaired like any other corrupt ones. A sector is bad if it fails
// again and again while the disk reads others. Any other error is returned. One strand only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/log/files.h"

namespace weir::log {

class SectorReader {
 public:
  // `sibling` is another file on the same disk. Either may be null.
  SectorReader(FilePointer file, PageCache cache, FilePointer sibling = nullptr)
      : file_(std::move(file)), sibling_(std::move(sibling)), cache_(cache) {}

  // As ReadIfPresent.
  host::Task<Result<Bytes>> Read(uint64_t position, size_t size);

  const FilePointer& file() const { return file_; }
  // The error of the last bad sector, if there was one.
  const Result<void>& status() const { return status_; }

 private:
  host::Task<Result<Bytes>> ReadSector(uint64_t position, size_t size, uint64_t file_bytes);
  host::Task<bool> DiskWorks(uint64_t file_bytes);

  FilePointer file_;
  FilePointer sibling_;
  PageCache cache_;
  Result<void> status_;
};

}  // namespace weir::log
