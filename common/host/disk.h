// SPDX-License-Identifier: Apache-2.0
// Files, without blocking: each operation completes by a callback posted to the Disk's strand,
// never within the call. All calls come from that strand.
//
// The crash rule: what was synced survives a crash of the machine. What was not may survive whole,
// in part, or not at all, operation by operation. A created, renamed or removed name survives for
// certain only once its folder was synced (SyncFolder). A crash of the process alone loses nothing
// that a completed operation did.
//
// Dropping a Disk or File with operations under way is allowed only at the end of the process.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::host {

// What a writer knows of its bytes. It affects only how cheaply they are written.
enum class WriteHint {
  kNone,
  // A synced write to another file carries them too, and nobody needs them sooner than that.
  kJournaled,
  // They are about to be synced, and will probably never be read.
  kUnread,
  // No sync follows soon, so the kernel writes them back when it chooses.
  kLazy,
  // No producer waits for them, so they yield the device to the syncs that producers wait for.
  kBackground,
};

// One open file; closed when the last reference and the last operation are gone.
// Operations that do not overlap may complete in any order; a caller who needs an order waits.
class File {
 public:
  virtual ~File() = default;

  // Up to `length` bytes; fewer only at the end of the file.
  virtual void Read(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) = 0;
  // The same from the device itself, where the page cache could hide corruption.
  virtual void ReadUncached(uint64_t offset, size_t length, Callback<void(Result<Bytes>)> done) {
    Read(offset, length, std::move(done));
  }
  // All of `data`, or an error after which any part of it may be in the file.
  virtual void Write(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) = 0;
  virtual void WriteHinted(uint64_t offset, Pieces data, WriteHint /*hint*/,
                           Callback<void(Result<void>)> done) {
    Write(offset, std::move(data), std::move(done));
  }
  // Write; when it completes, these bytes are on stable storage. One operation, which waits for no
  // other that is under way. An error is that of a failed sync; says nothing of other writes.
  virtual void WriteSynced(uint64_t offset, Pieces data, Callback<void(Result<void>)> done) = 0;
  // Completes when all that was written, before the call, is on stable storage.
  // After a failed sync nothing is known of those writes: do not try again and call it success. So
  // it is never kFull, which others take for a reason to wait: a device without room says so too
  // late here.
  virtual void Sync(Callback<void(Result<void>)> done) = 0;
  virtual void Truncate(uint64_t size, Callback<void(Result<void>)> done) = 0;
  virtual void Size(Callback<void(Result<uint64_t>)> done) = 0;
};

enum class OpenMode {
  kRead,    // Must exist; only Read and Size are allowed.
  kWrite,   // Read and write; must exist.
  kCreate,  // Read and write; made where it does not exist.
  // The same, for a file whose bytes are overwritten. Where the file system offers it, that then
  // needs no free space.
  kCreateInPlace,
};

constexpr bool Creates(OpenMode mode) {
  return mode == OpenMode::kCreate || mode == OpenMode::kCreateInPlace;
}

// Of the file system that a Disk lies on, in bytes.
struct Space {
  uint64_t total = 0;
  // What this process may still fill.
  uint64_t free = 0;
  // The same for all directories on it, also in other processes, and different on other machines.
  // 0: not known.
  uint64_t file_system = 0;
};

// What the device under a Disk is doing, for all threads and directories that use it.
struct DiskActivity {
  // The fastest of the last few syncs, or longer while one waits. Nothing without a recent sync.
  std::optional<Duration> latency;
  // For how long writes, or syncs, have been running without any of them completing. Also for how
  // long a single one has been passed by later ones.
  Duration stall{};
  // What the device may have to read and write before it gets to a new sync.
  uint64_t pending_bytes = 0;
  uint64_t bytes_per_second = 0;

  bool operator==(const DiskActivity&) const = default;
};

// Tells a slow device from a busy one.
class DiskSensor {
 public:
  virtual ~DiskSensor() = default;

  virtual DiskActivity Activity() = 0;
  // Lets the running operations end, holds new ones back, and times a small synced write. If that
  // takes `fast` or longer, the faster of two counts. Fails if the device does not become idle,
  // with kInUse if that is because of writeback.
  virtual void Probe(Duration fast, Callback<void(Result<Duration>)> done) = 0;
};

// Paths are relative to the Disk's root folder, with '/' between names; "" is the root.
class Disk {
 public:
  virtual ~Disk() = default;

  virtual void Open(std::string path, OpenMode mode,
                    Callback<void(Result<std::shared_ptr<File>>)> done) = 0;
  // Makes a folder, and those above it; one that exists is no error.
  virtual void MakeFolder(std::string path, Callback<void(Result<void>)> done) = 0;
  // Names in a folder, sorted, files and folders alike.
  virtual void List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) = 0;
  // Replaces what has the new name; atomic.
  virtual void Rename(std::string from, std::string to, Callback<void(Result<void>)> done) = 0;
  // A file, or a folder with all that is in it. What does not exist is no error.
  virtual void Remove(std::string path, Callback<void(Result<void>)> done) = 0;
  // As File::Sync, never kFull.
  virtual void SyncFolder(std::string path, Callback<void(Result<void>)> done) = 0;
  // How much room there is; old news as soon as it is told.
  virtual void Measure(Callback<void(Result<Space>)> done) = 0;
  // Null for a Disk that is only a view of another.
  virtual DiskSensor* sensor() { return nullptr; }
};

}  // namespace weir::host
