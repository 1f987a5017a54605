// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/direct_file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>
#include <vector>

#include "common/host/posix/direct_io/io_buffer.h"

namespace weir::host {
namespace {

// The largest logical block size of common devices.
constexpr size_t kDeviceBlockBytes = 4096;

size_t PageBytes() {
  static const auto kBytes = static_cast<size_t>(sysconf(_SC_PAGESIZE));
  return kBytes;
}

// ENOENT: there is no /proc.
bool MeansUnsupported(int error_number) {
  return error_number == EINVAL || error_number == EOPNOTSUPP || error_number == ENOSYS ||
         error_number == EPERM || error_number == EACCES || error_number == ENOENT;
}

}  // namespace

void DirectIoSupport::OnFailure(int error_number) {
  if (!MeansUnsupported(error_number) || !is_available_.exchange(false)) return;
  LOG(WARNING) << directory_ << ": direct I/O is not available ("
               << std::generic_category().message(error_number)
               << "); all reads and writes use the page cache, which takes more CPU";
}

bool DirectIoSupport::DivertsToCache(size_t length) {
  const bool diverts = long_syncs_ > 0 && length < kBacklogBytesMin &&
                       (divertible_bytes_ -= static_cast<int64_t>(length)) >= 0;
  if (!diverts) direct_bytes_ += length;
  return diverts;
}

void DirectIoSupport::BeginLongSync() {
  if (long_syncs_++ > 0) return;
  divertible_bytes_ =
      std::max(kDivertibleBytesMin, static_cast<int64_t>(direct_bytes_.exchange(0) / 2));
}

size_t DirectFile::Alignment() { return std::max(kDeviceBlockBytes, PageBytes()); }

// A read with RWF_NOWAIT could tell too, but on a miss it starts to fill the cache.
bool DirectFile::IsCached(int fd, uint64_t offset, size_t length) {
  const size_t lead = offset % PageBytes();
  length += lead;
  void* mapping =
      mmap(nullptr, length, PROT_READ, MAP_SHARED, fd, static_cast<off_t>(offset - lead));
  if (mapping == MAP_FAILED) return true;
  std::vector<unsigned char> pages((length + PageBytes() - 1) / PageBytes());
  const bool is_known = mincore(mapping, length, pages.data()) == 0;
  munmap(mapping, length);
  const auto cached = std::ranges::count_if(pages, [](auto page) { return (page & 1U) != 0; });
  return !is_known || 2 * cached >= std::ssize(pages);
}

// The file's own name may have been renamed, replaced or removed since it was opened.
DirectFile::DirectFile(int fd, int access, DirectIoSupport* support)
    : support_(support),
      fd_(open(("/proc/self/fd/" + std::to_string(fd)).c_str(), access | O_DIRECT | O_CLOEXEC)) {
  if (fd_ < 0) OnFailure(errno);
}

DirectFile::~DirectFile() {
  if (fd_ >= 0) close(fd_);
}

void DirectFile::OnFailure(int error_number) {
  if (support_ != nullptr) support_->OnFailure(error_number);
}

size_t DirectFile::Write(uint64_t offset, const Pieces& data) {
  const size_t size = SizeOf(data);
  CHECK_EQ(offset % Alignment(), 0U);
  CHECK_EQ(size % Alignment(), 0U);
  const auto staging = AcquireIoBuffer(std::min(size, kHugePageBytes), Alignment());
  size_t written = 0;
  while (fd_ >= 0 && written < size) {
    size_t staged = 0;
    for (const Bytes& piece : SliceOfPieces(data, written, kHugePageBytes)) {
      staged += piece.view().copy(staging.get() + staged, piece.size());
    }
    const ssize_t count = pwrite(fd_, staging.get(), staged, static_cast<off_t>(offset + written));
    if (count < 0) OnFailure(errno);
    if (count > 0) written += static_cast<size_t>(count);
    if (std::cmp_less(count, staged)) break;
  }
  return written;
}

std::optional<Bytes> DirectFile::Read(uint64_t offset, size_t length, DiskGate& gate) {
  if (fd_ < 0) return std::nullopt;
  const size_t lead = offset % Alignment();
  const size_t size = (lead + length + Alignment() - 1) / Alignment() * Alignment();
  const auto buffer = AcquireIoBuffer(size, Alignment());
  size_t filled = 0;
  gate.RunInBackground(size, [&](size_t from, size_t slice) {
    const ssize_t count =
        pread(fd_, buffer.get() + from, slice, static_cast<off_t>(offset - lead + from));
    if (count < 0 && errno != EINTR && !MeansUnsupported(errno)) read_error_ = errno;
    if (count < 0) OnFailure(errno);
    if (count > 0) filled += static_cast<size_t>(count);
    return std::cmp_equal(count, slice);
  });
  if (filled < lead + length) return std::nullopt;
  return Bytes(buffer, {buffer.get() + lead, length});
}

Pieces SliceOfPieces(const Pieces& pieces, size_t from, size_t length) {
  Pieces slice;
  for (const Bytes& piece : pieces) {
    if (length == 0) break;
    if (from >= piece.size()) {
      from -= piece.size();
      continue;
    }
    slice.push_back(piece.Slice(std::exchange(from, 0), length));
    length -= slice.back().size();
  }
  return slice;
}

}  // namespace weir::host
