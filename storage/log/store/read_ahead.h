// SPDX-License-Identifier: Apache-2.0
// Reads and verifies a lagging reader's next batches while it is busy with the previous ones. A
// consumer has one fetch in flight, so without this the disk and the network would take turns.
// The memory is borrowed from the cache of recent batches. One strand.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "storage/log/store/log_reader.h"
#include "storage/log/store/log_state.h"

namespace weir::log {

class ReadAhead {
 public:
  // Both outlive it.
  ReadAhead(LogState& log, LogReader& reader) : log_(log), reader_(reader) {}

  // As LogReader::Read.
  host::Task<Result<Bytes>> Read(Offset from, Offset limit, ReadSize size);
  // Drops what nobody has asked for since the call before.
  void DropUnused();

 private:
  struct Prefetch {
    Offset from;
    Segments::Seen seen;
    std::shared_ptr<const void> memory;
    // Set when the read has ended. Empty if it failed.
    std::optional<Bytes> batches = {};
    Callback<void(Bytes)> waiter = nullptr;
    bool is_old = false;
  };

  std::shared_ptr<Prefetch> Take(Offset from);
  // Empty if they cannot be used.
  host::Task<Bytes> BatchesOf(std::shared_ptr<Prefetch> prefetch);
  void PrefetchAfter(const Bytes& read, Offset limit, size_t max_bytes);

  LogState& log_;
  LogReader& reader_;
  std::vector<std::shared_ptr<Prefetch>> prefetches_;
};

}  // namespace weir::log
