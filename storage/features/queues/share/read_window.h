// SPDX-License-Identifier: Apache-2.0
// The piece of the log that a share partition is delivering from. One read serves many fetches, and
// is kept for at most a second, because it counts against the read budget. One strand.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/features/queues/share/batch/slice_scan.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

class ReadWindow {
 public:
  enum class Status {
    kReady,    // slice() has available records.
    kReading,  // The driver is woken when the read or the download ends.
    kEmpty,    // The driver is woken when the log grows.
  };

  // The tenure outlives it.
  explicit ReadWindow(const Tenure& tenure) : tenure_(tenure) {}
  ~ReadWindow();
  ReadWindow(const ReadWindow&) = delete;
  ReadWindow& operator=(const ReadWindow&) = delete;

  // Moves towards records for a fetch that wants `wanted` of them. Records that cannot be read now
  // hold back no later ones. Their error is returned once, if there are no later ones.
  Answer<Status> Prepare(SharePartition& state, partition::Partition& partition, int32_t wanted);

  // These two need kReady. `let_go` is called if the budget needs the batches back from a client
  // that is slow to take them.
  const LogSlice& slice() const { return window_->scanned.slice; }
  Pieces Lend(std::span<const size_t> batches, Callback<void()> let_go);

  bool is_reading() const { return is_reading_; }
  bool is_downloading() const { return is_downloading_; }
  Instant expiry() const { return window_ ? window_->expiry : Instant::Never(); }
  // Frees the read if it is old, or has nothing more to deliver.
  void Expire(const SharePartition& state, Instant now);

  int64_t bad_header_count() const { return bad_header_count_; }
  const std::string& bad_header_error() const { return bad_header_error_; }

 private:
  struct Loan {
    std::weak_ptr<const Pieces> batches;
    Callback<void()> let_go;
  };
  using Loans = std::vector<Loan>;

  // The settings that a read depends on.
  struct Mode {
    partition::Isolation isolation;
    bool hashes_keys = false;
    bool operator==(const Mode&) const = default;
  };

  struct Window {
    BatchList batches;
    Mode mode;
    // The frontier, and the end of the readable log, when the read began.
    Offset frontier;
    Offset readable_end;
    std::shared_ptr<Loans> loans;
    ScannedSlice scanned;
    Instant expiry;
    bool is_offered = false;
    bool is_used = false;
  };

  struct Failure {
    Offset from;
    Refusal why;
  };
  struct Watching {
    std::optional<partition::Watches::Id> id;
    partition::Isolation isolation = partition::Isolation::kUncommitted;
    Offset offset;
  };

  Mode CurrentMode() const;
  // Moves the cursor to records above the failed read. Returns its error if there are none.
  Answer<void> PassFailure(const SharePartition& state, partition::Partition& partition);
  // Waits for the download at `from`. Returns where the disk has records to deliver meanwhile.
  std::optional<Offset> PassDownload(const SharePartition& state, partition::Partition& partition,
                                     Offset from);
  bool KeepsServing(SharePartition& state, Offset readable_end, int32_t wanted);
  bool IsDrained(const SharePartition& state) const;
  void Drop(const SharePartition& state);
  void Offer(SharePartition& state);
  void Read(partition::Partition& partition, Offset from, Offset frontier);
  void Scan(Window window);
  void Finish(Answer<Window> window);
  void Watch(Watching& watching, partition::Partition& partition, Offset from);

  const Tenure& tenure_;
  std::optional<Window> window_;
  Offset read_from_;
  std::optional<Failure> failure_;
  // How many offsets it may pass over at the next failure.
  int64_t skip_max_ = 1;
  bool is_reading_ = false;
  bool is_downloading_ = false;
  // Reads of available records move up the log, and start over after the frontier has had its turn.
  // Records that keep coming due early in the log then cannot starve the later ones.
  Offset cursor_;
  Watching growth_;
  Watching download_;
  int64_t bad_header_count_ = 0;
  std::string bad_header_error_;
  Lifetime lifetime_;
};

}  // namespace weir::share
