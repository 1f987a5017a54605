// SPDX-License-Identifier: Apache-2.0
// One open file of the machine, and the blocking calls behind it.
#pragma once

#include <atomic>

#include "common/host/disk.h"
#include "common/host/posix/batching/write_batcher.h"
#include "common/host/posix/direct_io/cache_policy.h"
#include "common/host/posix/direct_io/direct_file.h"
#include "common/host/posix/gate/disk_gate.h"
#include "common/host/posix/io_threads.h"

namespace weir::host {

// What the I/O threads work on: these block. Safe from several threads at once.
class OpenedFile {
 public:
  // Without `direct_io` everything but ReadUncached goes through the page cache.
  static Result<std::shared_ptr<OpenedFile>> Open(
      const std::string& path, OpenMode mode, std::shared_ptr<DirectIoSupport> direct_io = nullptr);
  ~OpenedFile();
  OpenedFile(const OpenedFile&) = delete;
  OpenedFile& operator=(const OpenedFile&) = delete;

  Result<Bytes> Read(uint64_t offset, size_t length, DiskGate& gate);
  // With O_DIRECT, or as Read where that is refused.
  Result<Bytes> ReadUncached(uint64_t offset, size_t length, DiskGate& gate);
  Result<void> Write(uint64_t offset, const Pieces& data);
  // Asked once before each write, to choose between Write and WriteDirect. It does not block.
  bool PrefersDirectWrite(size_t length, WriteHint hint);
  // As Write. If it appends, its whole pages bypass the page cache.
  Result<void> WriteDirect(uint64_t offset, const Pieces& data);
  // As Write, in slices that each reach the device before the next, so that none are left to queue
  // ahead of a sync.
  Result<void> WriteInBackground(uint64_t offset, const Pieces& data, bool is_direct,
                                 DiskGate& gate);
  Result<void> WriteSynced(uint64_t offset, const Pieces& data);
  Result<void> Sync();
  Result<void> Truncate(uint64_t size);
  Result<uint64_t> Size() const;

 private:
  OpenedFile(int fd, std::string path, OpenMode mode, std::shared_ptr<DirectIoSupport> direct_io)
      : fd_(fd), path_(std::move(path)), mode_(mode), direct_io_(std::move(direct_io)) {}

  bool has_direct_io() const { return direct_io_ && direct_io_->is_available(); }

  enum class Durability { kCached, kSynced };

  // 0, or the errno of what failed.
  int WriteAll(uint64_t offset, const Pieces& data, Durability durability) const;
  Result<void> WriteBack(uint64_t offset, size_t length);
  void SetReadAhead(bool reads_ahead);
  std::unexpected<Error> WriteFailure(int error_number) const;
  std::unexpected<Error> Lost(const Error& error);

  const int fd_;
  const std::string path_;
  const OpenMode mode_;
  const std::shared_ptr<DirectIoSupport> direct_io_;
  CachePolicy cache_policy_;
  // The kernel forgets a failed sync once it has told of it; we do not.
  std::atomic<bool> sync_failed_ = false;
  std::atomic<bool> has_synced_writes_ = true;
  std::atomic<bool> reads_ahead_ = true;
};

// Where the calls for the files of one disk run. What takes a moment never waits behind what may
// take a hundred times as long.
struct FileThreads {
  static constexpr size_t kSlowMax = 4;
  static constexpr size_t kSyncedMax = 2;

  FileThreads(Strand& strand, std::shared_ptr<DiskGate> gate)
      : gate(std::move(gate)),
        writing(strand, 1, "weir-write"),
        direct(strand, 4, "weir-direct"),
        background(strand, 4, "weir-read"),
        naming(strand, 4, "weir-name"),
        probing(strand, 1, "weir-probe"),
        slow(strand, kSlowMax, "weir-sync"),
        freeing(strand, 1, "weir-free"),
        synced(strand, kSyncedMax, "weir-journal"),
        batcher(strand, synced) {}

  const std::shared_ptr<DiskGate> gate;
  // Into the page cache. One thread, which under load finds the next write when it is done with
  // one: to wake another costs more than most writes.
  IoThreads writing;
  // Writes that wait for the device.
  IoThreads direct;
  // Reads and background writes, which may wait at the gate.
  IoThreads background;
  // Opens, closes, lists and renames.
  IoThreads naming;
  IoThreads probing;
  // Syncs of all that a file or a folder has, and what frees blocks.
  IoThreads slow;
  // Frees the blocks of large removed files, in steps.
  IoThreads freeing;
  // Synced writes, for which somebody waits.
  IoThreads synced;
  WriteBatcher batcher;

  // Returns a job that does `work` when the gate lets `operation` start.
  template <class Work>
  auto Gated(DiskOperation operation, Work work) {
    return [gate = gate.get(), operation, work = std::move(work)]() mutable {
      const DiskGate::Turn turn(*gate, operation);
      return work();
    };
  }
};

class PosixFile : public File {
 public:
  PosixFile(std::shared_ptr<FileThreads> threads, std::shared_ptr<OpenedFile> file)
      : threads_(std::move(threads)), file_(std::move(file)) {}
  ~PosixFile() override;

  void Read(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) override;
  void ReadUncached(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) override;
  void Write(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) override;
  void WriteHinted(uint64_t offset, Pieces data, WriteHint hint,
                   Callback<void(Result<void>)> done) override;
  void WriteSynced(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) override;
  void Sync(Callback<void(Result<void>)> done) override;
  void Truncate(uint64_t size, Callback<void(Result<void>)> done) override;
  void Size(Callback<void(Result<uint64_t>)> done) override;

 private:
  std::shared_ptr<FileThreads> threads_;
  std::shared_ptr<OpenedFile> file_;
  UnsyncedWrites unsynced_;
};

}  // namespace weir::host
