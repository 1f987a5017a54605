// SPDX-License-Identifier: Apache-2.0
// One reader's way through a remote log. It finds the block at the reader's position, downloads it
// and those after it, and answers from the cache. Downloads go on between calls, so a reader that
// never waits still makes progress. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "common/host/task.h"
#include "storage/features/tiering/read/read_ahead.h"
#include "storage/features/tiering/read/remote_view.h"
#include "storage/partition/remote_tier.h"

namespace weir::tier {

class ReadStream {
 public:
  // `view` and `budget` outlive it. `changed` means that Prepare is worth calling again, and must
  // not call the stream.
  ReadStream(const RemoteView& view, ReadAheadBudget& budget, Offset from,
             std::function<void()> changed);

  // A read from there repeats the last one, or goes on within it or right after it.
  bool Serves(Offset from) const { return from >= from_ && from <= next_; }
  Offset position() const { return from_; }
  bool is_waiting() const { return is_waiting_; }
  Instant used_at() const { return used_at_; }

  // As in partition::RemoteReader, for an offset that it serves.
  bool Prepare(Offset from);
  Result<partition::RemoteBatches> Read(Offset limit, size_t max_bytes);

  // Forgets the objects that it has listed, which may have been replaced.
  void Relist();

 private:
  struct Object : IndexedObject {
    bool is_loading_index = false;
    // That request also has all blocks.
    bool is_loading_blocks = false;
  };
  struct Listing {
    std::vector<ManifestEntry> objects;
    // There is no other object that ends at or below it.
    Offset end;
  };
  // What the last read took to the end of its blocks.
  struct Passed {
    int64_t block_count = 0;
    int64_t bytes = 0;
    // No batch after the last read ends at or below it.
    Offset end;
  };

  void Seek(Offset from);
  bool Advance();
  void Continue();
  void Failed(const Error& error, bool is_awaited);
  void Pause();

  void List(size_t count);
  host::Task<Result<Listing>> ListFrom(Offset from, size_t count);
  void LoadIndex(Object& object);
  Callback<void(LoadedIndex)> OnIndex(const ObjectId& id);
  void LoadBlock(const Object& object, size_t block);
  void CountMiss();

  bool ReadObject(const Object& object, Offset limit, size_t max_bytes, log::Batches& read);
  void ReadAhead();
  bool FitsOneRequest(const Object& object, int64_t window) const;
  bool PrefetchObject(Object& object, int64_t window, int64_t& ahead);
  bool PrefetchBlocks(const Object& object, int64_t window, int64_t& ahead);

  const RemoteView& view_;
  const std::function<void()> changed_;
  // Where the reader is, and where its last read ended.
  Offset from_;
  Offset next_;
  // Invariant: no batch that ends above `from_` ends at or below it.
  Offset cursor_;
  Passed passed_;
  ReadAheadWindow window_;

  // Consecutive objects, up to `listed_end_`.
  std::deque<Object> objects_;
  Offset listed_end_;
  bool is_listing_ = false;

  // Prepare has returned false, and `changed_` has not been called since.
  bool is_waiting_ = false;
  // For a block, or for the end of a pause.
  bool is_blocked_ = false;
  // Since when the reader has waited for its block.
  std::optional<Instant> missed_at_;
  std::optional<Error> failure_;
  bool has_retried_ = false;
  Instant paused_until_;
  Instant used_at_;
  // Replaced to drop the callbacks that are pending.
  std::optional<Lifetime> pending_{std::in_place};
};

}  // namespace weir::tier
