// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include <linux/fs.h>
#include <sys/ioctl.h>
#include "common/host/posix/stalls/stall_watchdog.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/system_error.h"

namespace weir::host {

namespace {

using Kind = DiskOperation::Kind;

constexpr size_t kPiecesPerCall = 256;

// What kernels, containers and file systems say that know no synced write. A file that takes none
// at all says the same to a plain one.
bool IsUnknownHere(int error_number) {
  return error_number == EOPNOTSUPP || error_number == ENOSYS || error_number == EINVAL ||
         error_number == EPERM;
}

int FlagsOf(OpenMode mode) {
  switch (mode) {
    case OpenMode::kRead:
      return O_RDONLY;
    case OpenMode::kWrite:
      return O_RDWR;
    case OpenMode::kCreate:
    case OpenMode::kCreateInPlace:
      return O_RDWR | O_CREAT;
  }
  return O_RDONLY;
}

// As chattr +C. It works only on an empty file, and most file systems neither know nor need it.
void TurnCopyOnWriteOff(int fd) {
  int flags = 0;
  if (ioctl(fd, FS_IOC_GETFLAGS, &flags) != 0) return;
  flags |= FS_NOCOW_FL;
  ioctl(fd, FS_IOC_SETFLAGS, &flags);
}

}  // namespace

Result<std::shared_ptr<OpenedFile>> OpenedFile::Open(const std::string& path, OpenMode mode,
                                                     std::shared_ptr<DirectIoSupport> direct_io) {
  const WatchedOperation watched("open", path);
  int fd = -1;
  do {
    fd = open(path.c_str(), FlagsOf(mode) | O_CLOEXEC, 0640);
  } while (fd < 0 && errno == EINTR);
  if (fd < 0) return SystemFailure(errno, "open " + path);
  std::shared_ptr<OpenedFile> file(new OpenedFile(fd, path, mode, std::move(direct_io)));
  struct stat status{};
  if (fstat(fd, &status) != 0) return SystemFailure(errno, "open " + path);
  if (S_ISDIR(status.st_mode)) return SystemFailure(EISDIR, "open " + path);
  if (mode == OpenMode::kCreateInPlace) TurnCopyOnWriteOff(fd);
  return file;
}

OpenedFile::~OpenedFile() {
  const WatchedOperation watched("close", path_);
  close(fd_);
}

Result<Bytes> OpenedFile::Read(uint64_t offset, size_t length, DiskGate& gate) {
  const WatchedOperation watched("read", path_);
  // A large read looks at the file's size first, and takes no more memory than that.
  if (length >= CachePolicy::kBypassBytesMin) {
    Result<uint64_t> size = Size();
    if (!size) return std::unexpected(size.error());
    length = *size > offset ? static_cast<size_t>(std::min<uint64_t>(length, *size - offset)) : 0;
  }
  if (length == 0) return Bytes();
  if (has_direct_io() && cache_policy_.OnRead(offset, length) &&
      !DirectFile::IsCached(fd_, offset, length)) {
    DirectFile direct(fd_, O_RDONLY, direct_io_.get());
    if (auto read = direct.Read(offset, length, gate)) return *read;
  }
  SetReadAhead(length < DiskScheduler::kSliceBytes || !gate.IsPacing());
  auto buffer = std::make_shared_for_overwrite<char[]>(length);
  size_t filled = 0;
  int failure = 0;
  gate.RunInBackground(length, [&](size_t from, size_t slice) {
    while (filled < from + slice) {
      const ssize_t size = pread(fd_, buffer.get() + filled, from + slice - filled,
                                 static_cast<off_t>(offset + filled));
      if (size < 0 && errno == EINTR) continue;
      if (size < 0) failure = errno;
      if (size <= 0) return false;
      filled += static_cast<size_t>(size);
    }
    return true;
  });
  if (failure != 0) return SystemFailure(failure, "read " + path_);
  std::string_view view(buffer.get(), filled);
  return Bytes(std::move(buffer), view);
}

Result<Bytes> OpenedFile::ReadUncached(uint64_t offset, size_t length, DiskGate& gate) {
  {
    const WatchedOperation watched("direct read", path_);
    const Result<uint64_t> size = Size();
    if (!size) return std::unexpected(size.error());
    if (offset >= *size || length == 0) return Bytes();
    length = static_cast<size_t>(std::min<uint64_t>(length, *size - offset));
    DirectFile direct(fd_, O_RDONLY, direct_io_.get());
    if (auto read = direct.Read(offset, length, gate)) return *read;
    // The page cache could still have the bytes that the device has lost.
    if (direct.read_error() != 0) return SystemFailure(direct.read_error(), "read " + path_);
  }
  return Read(offset, length, gate);
}

// The kernel's read-ahead would queue more on the device than the gate has allowed.
void OpenedFile::SetReadAhead(bool reads_ahead) {
  if (reads_ahead_.exchange(reads_ahead) == reads_ahead) return;
  posix_fadvise(fd_, 0, 0, reads_ahead ? POSIX_FADV_NORMAL : POSIX_FADV_RANDOM);
}

Result<void> OpenedFile::Write(uint64_t offset, const Pieces& data) {
  const WatchedOperation watched("write", path_);
  if (mode_ == OpenMode::kRead) return SystemFailure(EBADF, "write " + path_ + " (read only)");
  const int failure = WriteAll(offset, data, Durability::kCached);
  if (failure != 0) return WriteFailure(failure);
  return {};
}

bool OpenedFile::PrefersDirectWrite(size_t length, WriteHint hint) {
  if (!has_direct_io() || mode_ == OpenMode::kRead || !cache_policy_.OnWrite(length)) return false;
  const bool is_heavy = direct_io_->load().Add(length, SystemClock().Now());
  return (is_heavy || hint == WriteHint::kUnread) && !direct_io_->DivertsToCache(length);
}

// The partial pages at both ends are cached, so the file needs no padding. The three parts go in
// order: a process that is killed in between leaves a prefix.
Result<void> OpenedFile::WriteDirect(uint64_t offset, const Pieces& data) {
  const WatchedOperation watched("direct write", path_);
  const size_t size = SizeOf(data);
  const size_t page = DirectFile::Alignment();
  const size_t head = (page - offset % page) % page;
  // An overwrite could race with readers of the cached pages that it replaces.
  if (size < head + page || Size() != offset) return Write(offset, data);
  if (auto wrote = Write(offset, SliceOfPieces(data, 0, head)); !wrote) return wrote;
  const Pieces pages = SliceOfPieces(data, head, (size - head) / page * page);
  const size_t written =
      head + DirectFile(fd_, O_WRONLY, direct_io_.get()).Write(offset + head, pages);
  return Write(offset + written, SliceOfPieces(data, written));
}

Result<void> OpenedFile::WriteInBackground(uint64_t offset, const Pieces& data, bool is_direct,
                                           DiskGate& gate) {
  Result<void> wrote;
  gate.RunInBackground(SizeOf(data), [&](size_t from, size_t slice) {
    const Pieces part = SliceOfPieces(data, from, slice);
    wrote = is_direct ? WriteDirect(offset + from, part) : Write(offset + from, part);
    if (wrote && !is_direct) wrote = WriteBack(offset + from, slice);
    return wrote.has_value();
  });
  return wrote;
}

// The kernel reports a failed writeback once, so the next sync would succeed without the bytes.
Result<void> OpenedFile::WriteBack(uint64_t offset, size_t length) {
  const WatchedOperation watched("write back", path_);
  constexpr unsigned kWriteAndWait =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  const auto at = static_cast<off_t>(offset);
  if (sync_file_range(fd_, at, static_cast<off_t>(length), kWriteAndWait) == 0) return {};
  if (IsUnknownHere(errno) || errno == EINTR) return {};
  return Lost(WriteFailure(errno).error());
}

Result<void> OpenedFile::WriteSynced(uint64_t offset, const Pieces& data) {
  const WatchedOperation watched("synced write", path_);
  cache_policy_.OnSyncedWrite();
  if (sync_failed_) return Fail(Error::Kind::kIo, "write " + path_ + ": an earlier sync failed");
  // Each call would wait for the disk.
  const bool takes_one_call = data.size() <= kPiecesPerCall && mode_ != OpenMode::kRead;
  if (takes_one_call && has_synced_writes_) {
    const int failure = WriteAll(offset, data, Durability::kSynced);
    if (failure == 0) return {};
    if (!IsUnknownHere(failure)) return Lost(WriteFailure(failure).error());
    if (has_synced_writes_.exchange(false)) {
      LOG(WARNING) << path_ << ": no synced writes are to be had here ("
                   << std::generic_category().message(failure)
                   << "); each takes a write and a sync, which is slower";
    }
  }
  Result<void> wrote = Write(offset, data);
  if (!wrote) return Lost(wrote.error());
  return Sync();
}

// Whatever the number: what was to be synced may be gone.
std::unexpected<Error> OpenedFile::Lost(const Error& error) {
  sync_failed_ = true;
  return Fail(Error::Kind::kIo, error.message);
}

std::unexpected<Error> OpenedFile::WriteFailure(int error_number) const {
  return SystemFailure(error_number, "write " + path_);
}

int OpenedFile::WriteAll(uint64_t offset, const Pieces& data, Durability durability) const {
  size_t piece = 0;
  size_t written = 0;  // Of that piece.
  while (true) {
    while (piece < data.size() && written == data[piece].size()) {
      ++piece;
      written = 0;
    }
    if (piece == data.size()) return 0;
    std::array<iovec, kPiecesPerCall> parts;
    size_t count = std::min(kPiecesPerCall, data.size() - piece);
    for (size_t i = 0; i < count; ++i) {
      const Bytes& bytes = data[piece + i];
      size_t skip = i == 0 ? written : 0;
      parts[i] = {const_cast<char*>(bytes.data()) + skip, bytes.size() - skip};
    }
    const auto parts_count = static_cast<int>(count);
    const auto at = static_cast<off_t>(offset);
    ssize_t size = durability == Durability::kSynced
                       ? pwritev2(fd_, parts.data(), parts_count, at, RWF_DSYNC)
                       : pwritev(fd_, parts.data(), parts_count, at);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return errno;
    offset += static_cast<uint64_t>(size);
    for (auto left = static_cast<size_t>(size); left > 0;) {
      size_t step = std::min(left, data[piece].size() - written);
      left -= step;
      written += step;
      if (left == 0) break;
      ++piece;
      written = 0;
    }
  }
}

Result<void> OpenedFile::Sync() {
  const WatchedOperation watched("sync", path_);
  if (sync_failed_) return Fail(Error::Kind::kIo, "sync " + path_ + ": an earlier sync failed");
  const bool is_long = direct_io_ && cache_policy_.OnSync();
  if (is_long) direct_io_->BeginLongSync();
  int result = 0;
  do {
    result = fdatasync(fd_);
  } while (result != 0 && errno == EINTR);
  if (is_long) direct_io_->EndLongSync();
  if (result == 0) return {};
  sync_failed_ = true;
  return SyncFailure(errno, "sync " + path_);
}

Result<void> OpenedFile::Truncate(uint64_t size) {
  const WatchedOperation watched("truncate", path_);
  if (mode_ == OpenMode::kRead) return SystemFailure(EBADF, "truncate " + path_ + " (read only)");
  int result = 0;
  do {
    result = ftruncate(fd_, static_cast<off_t>(size));
  } while (result != 0 && errno == EINTR);
  if (result != 0) return SystemFailure(errno, "truncate " + path_);
  return {};
}

Result<uint64_t> OpenedFile::Size() const {
  struct stat status{};
  if (fstat(fd_, &status) != 0) return SystemFailure(errno, "size of " + path_);
  return static_cast<uint64_t>(status.st_size);
}

PosixFile::~PosixFile() {
  // Closing the last name of a large file frees its blocks: that waits for the disk too. But who
  // opens files in its place, up to a number, relies on it that this comes before them.
  threads_->naming.Enqueue([file = std::move(file_)]() mutable { file.reset(); });
}

void PosixFile::Read(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) {
  threads_->background.Submit([file = file_, gate = threads_->gate.get(), offset,
                               length] { return file->Read(offset, length, *gate); },
                              std::move(done));
}

void PosixFile::ReadUncached(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) {
  threads_->background.Submit([file = file_, gate = threads_->gate.get(), offset,
                               length] { return file->ReadUncached(offset, length, *gate); },
                              std::move(done));
}

void PosixFile::Write(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) {
  WriteHinted(offset, std::move(data), WriteHint::kNone, std::move(done));
}

void PosixFile::WriteHinted(uint64_t offset, Pieces data, WriteHint hint,
                            Callback<void(Result<void>)> done) {
  const size_t size = SizeOf(data);
  DiskOperation operation = unsynced_.Write(size, hint);
  const bool is_direct = file_->PrefersDirectWrite(size, hint);
  if (hint == WriteHint::kBackground && (is_direct || threads_->gate->IsPacing())) {
    return threads_->background.Submit(
        [file = file_, gate = threads_->gate.get(), offset, is_direct, data = std::move(data)] {
          return file->WriteInBackground(offset, data, is_direct, *gate);
        },
        std::move(done));
  }
  if (is_direct) operation.kind = Kind::kDirectWrite;
  auto write =
      threads_->Gated(operation, [file = file_, offset, is_direct, data = std::move(data)] {
        return is_direct ? file->WriteDirect(offset, data) : file->Write(offset, data);
      });
  if (hint == WriteHint::kJournaled && !is_direct) {
    return threads_->batcher.AddJournaled({std::move(write), std::move(done)});
  }
  (is_direct ? threads_->direct : threads_->writing).Submit(std::move(write), std::move(done));
}

void PosixFile::WriteSynced(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) {
  const DiskOperation operation{Kind::kSync, SizeOf(data)};
  auto write = [file = file_, offset, data = std::move(data)] {
    return file->WriteSynced(offset, data);
  };
  threads_->batcher.AddSynced({threads_->Gated(operation, std::move(write)), std::move(done)});
}

void PosixFile::Sync(Callback<void(Result<void>)> done) {
  threads_->slow.Submit(threads_->Gated(unsynced_.Sync(), [file = file_] { return file->Sync(); }),
                        std::move(done));
}

void PosixFile::Truncate(uint64_t size, Callback<void(Result<void>)> done) {
  threads_->slow.Submit(
      threads_->Gated({Kind::kFree}, [file = file_, size] { return file->Truncate(size); }),
      std::move(done));
}

void PosixFile::Size(Callback<void(Result<uint64_t>)> done) {
  threads_->naming.Submit([file = file_] { return file->Size(); }, std::move(done));
}

}  // namespace weir::host
