// SPDX-License-Identifier: Apache-2.0
// Decides which reads and appends of one file bypass the page cache. The cache costs the kernel a
// page to allocate, zero and fill for every 4 KiB, which pays only for bytes that are read from it.
// Safe from several threads at once.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace weir::host {

class CachePolicy {
 public:
  // Below this, a round trip to the device costs more than the pages do.
  static constexpr size_t kBypassBytesMin = 128 << 10;
  static constexpr uint64_t kLongSyncBytesMin = 16 << 20;

  // Every read is reported. It may bypass the cache unless a reader has been there before: a range
  // that is read twice will probably be read again.
  bool OnRead(uint64_t offset, size_t length);
  // Every write is reported. It may bypass the cache unless readers are following the file's end.
  bool OnWrite(size_t length);
  // From then on no write bypasses the cache: a direct append locks the file for as long as the
  // device takes, and synced writes, for which somebody waits, would queue behind it.
  void OnSyncedWrite() { has_synced_writes_ = true; }
  // Every sync is reported. Returns whether it has so much to store that the device will be busy
  // for a while.
  bool OnSync() { return unsynced_bytes_.exchange(0) >= kLongSyncBytesMin; }

 private:
  std::atomic<uint64_t> unsynced_bytes_ = 0;
  std::atomic<bool> has_synced_writes_ = false;
  std::atomic<uint64_t> read_end_ = 0;
  // Reads earn the next writes a place in the cache. A reader that keeps pace keeps all of them
  // there, and one that is much slower, such as the scrubber, only a few.
  std::atomic<int64_t> cached_write_bytes_ = 0;
};

}  // namespace weir::host
