// SPDX-License-Identifier: Apache-2.0
#include "storage/log/sector_reader.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/log/files.h"

namespace weir::log {

host::Task<Result<Bytes>> SectorReader::Read(uint64_t position, size_t size) {
  // The kernel reads no less than a page.
  constexpr uint64_t kSectorBytes = 4096;
  auto read = co_await ReadIfPresent(file_, position, size, cache_);
  if (read || read.error().kind != Error::Kind::kIo) co_return read;
  CO_ASSIGN_OR_RETURN(const uint64_t file_bytes, co_await SizeOfFile(file_));
  const uint64_t end = std::min(position + size, file_bytes);
  std::string bytes;
  while (position < end) {
    const size_t length = std::min(end - position, kSectorBytes - (position % kSectorBytes));
    CO_ASSIGN_OR_RETURN(const Bytes sector, co_await ReadSector(position, length, file_bytes));
    bytes += sector.view();
    if (sector.size() < length) break;
    position += length;
  }
  co_return Bytes::FromString(std::move(bytes));
}

host::Task<Result<Bytes>> SectorReader::ReadSector(uint64_t position, size_t size,
                                                   uint64_t file_bytes) {
  constexpr int kAttempts = 3;
  Result<Bytes> read;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    read = co_await ReadIfPresent(file_, position, size, cache_);
    if (read || read.error().kind != Error::Kind::kIo) co_return read;
    if (!co_await DiskWorks(file_bytes)) co_return read;
  }
  LOG_EVERY_T(ERROR, 1) << read.error() << "; the sector at position " << position
                        << " counts as corrupt";
  status_ = std::unexpected(read.error());
  co_return Bytes::FromString(std::string(size, '\0'));
}

// The page cache would answer for a disk that has failed.
host::Task<bool> SectorReader::DiskWorks(uint64_t file_bytes) {
  auto read = co_await ReadIfPresent(file_, 0, 1, PageCache::kBypass);
  if (!read) read = co_await ReadIfPresent(file_, file_bytes - 1, 1, PageCache::kBypass);
  if (!read) read = co_await ReadIfPresent(sibling_, 0, 1, PageCache::kBypass);
  co_return read && !read->empty();
}

}  // namespace weir::log
