// SPDX-License-Identifier: Apache-2.0
// The operations on a disk, classified by who waits for them and by what they cost the device.
#pragma once

#include <cstdint>
#include <utility>

#include "common/base/time.h"
#include "common/host/disk.h"

namespace weir::host {

struct DiskOperation {
  enum class Kind : uint8_t {
    // A write into the page cache that a sync will follow, or a change of names.
    kWrite,
    // A write into the page cache that the kernel writes back at some time.
    kLazyWrite,
    kDirectWrite,
    // A sync or a synced write that producers wait for.
    kSync,
    kLazySync,
    // It frees blocks, which can take any time on a healthy disk.
    kFree,
    // A read, or a write with WriteHint::kBackground.
    kBackground,
    // See DiskSensor::Probe.
    kProbe,
  };

  // The duration of a larger operation says more about its size than about the disk.
  static constexpr uint64_t kTimedBytesMax = 16 << 20;
  static constexpr uint64_t kProbeBytes = 4096;

  Kind kind = Kind::kWrite;
  uint64_t bytes = 0;

  bool uses_device() const { return kind != Kind::kWrite && kind != Kind::kLazyWrite; }
  bool is_foreground() const { return kind == Kind::kSync || kind == Kind::kDirectWrite; }
  bool is_write() const { return !uses_device() || kind == Kind::kDirectWrite; }
  bool is_sync() const {
    return kind == Kind::kSync || kind == Kind::kLazySync || kind == Kind::kProbe;
  }
};

// Classifies one file's writes to the page cache, and the syncs that follow them.
class UnsyncedWrites {
 public:
  DiskOperation Write(uint64_t bytes, WriteHint hint) {
    bytes_ += bytes;
    const bool is_lazy = hint == WriteHint::kLazy || hint == WriteHint::kBackground;
    is_awaited_ = is_awaited_ || (!is_lazy && hint != WriteHint::kJournaled);
    return {is_lazy ? DiskOperation::Kind::kLazyWrite : DiskOperation::Kind::kWrite, bytes};
  }

  DiskOperation Sync() {
    const bool is_awaited = std::exchange(is_awaited_, false);
    return {is_awaited ? DiskOperation::Kind::kSync : DiskOperation::Kind::kLazySync,
            std::exchange(bytes_, 0)};
  }

 private:
  uint64_t bytes_ = 0;
  bool is_awaited_ = false;
};

}  // namespace weir::host
