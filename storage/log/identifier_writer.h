// SPDX-License-Identifier: Apache-2.0
// Appends identifiers to a segment's ".batchindex". It buffers them, so that an append costs no
// second write. One strand only; writes take turns, and the caller keeps it alive during each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"

namespace weir::log {

struct SlottedIdentifier {
  uint64_t slot = 0;
  Identifier identifier;
};

class IdentifierWriter {
 public:
  // The next identifier goes to `slot`. `disk` outlives it.
  IdentifierWriter(host::Disk& disk, std::string path, IdentifierCodec codec, uint64_t slot);

  // Recovery believes a batch without an identifier only if it continues its predecessor. So the
  // identifier of any other `is_essential`: it is written before the batch, and synced with it.
  void Add(const Identifier& identifier, bool is_essential = false);
  // Drops the buffer, and goes on with an identifier that the file has.
  void ContinueFrom(const SlottedIdentifier& stored);
  // The segment has all batches that were added.
  void BatchesWritten() { last_written_ = last_; }

  const std::optional<SlottedIdentifier>& last_written() const { return last_written_; }
  bool is_full() const;
  bool has_unwritten_essential() const { return essential_end_ > buffer_slot_; }
  bool has_unsynced_essential() const { return essential_end_ > synced_end_; }
  // The slots from `buffer_slot()` on, which the file may lack.
  const std::string& buffer() const { return buffer_; }
  uint64_t buffer_slot() const { return buffer_slot_; }

  host::Task<Result<void>> Write();
  // Also records that the segment is synced up to the end of `synced`. On a full disk it succeeds
  // without the identifiers that are not essential, because the journal must be released.
  host::Task<Result<void>> Sync(std::optional<SlottedIdentifier> synced);
  // As Sync, for a segment that is synced and ends with the last batch. Later slots are removed.
  host::Task<Result<void>> SyncAndTrim();

 private:
  enum class Step : uint8_t { kWrite, kSync, kTrim };

  uint64_t next_slot() const;
  host::Task<Result<void>> RunInTurn(Step step, std::optional<SlottedIdentifier> synced);
  host::Task<Result<void>> Run(Step step, std::optional<SlottedIdentifier> synced);
  host::Task<Result<void>> WriteSlots(FilePointer file, std::optional<SlottedIdentifier> synced);

  host::Disk* disk_;
  std::string path_;
  IdentifierCodec codec_;
  std::string buffer_;
  uint64_t buffer_slot_;
  std::optional<SlottedIdentifier> last_;
  std::optional<SlottedIdentifier> last_written_;
  // These are numbers of slots.
  uint64_t essential_end_ = 0;
  uint64_t synced_end_ = 0;
  uint64_t marked_end_ = 0;
  // Whoever runs owns those who wait, so that they end with it if the host is gone.
  std::vector<Callback<void()>>* waiters_ = nullptr;
};

}  // namespace weir::log
