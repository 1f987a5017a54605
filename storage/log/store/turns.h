// SPDX-License-Identifier: Apache-2.0
// Whose turn it is among what one log has under way on its disk. Each kind of work is under way
// once at a time, on one strand; what cannot go beside it waits:
//
//   to write       waits for    a write
//   to sync                     a sync, a roll, a change
//   to roll                     a sync, an arrangement
//   to arrange                  an arrangement, a change
//   to change                   a write, a sync, an arrangement, a change
//
// Whoever asks for a change holds up appends and reads from then on.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/task.h"

namespace weir::log {

enum class Work : uint8_t {
  kWrite,    // Batches go into the active file.
  kSync,     // What was written goes to stable storage.
  kRoll,     // The active segment is about to be another one.
  kArrange,  // Files come and go, or the checkpoint is written.
  kChange,   // The log is cut, emptied or closed: all else stands still.
  kUpkeep,
};

class Turns {
 public:
  Turns() = default;
  Turns(const Turns&) = delete;
  Turns& operator=(const Turns&) = delete;

  // Marks work as under way. When it ends, whoever waits for that goes on; where its coroutine is
  // destroyed instead (the host is gone), so are they.
  class Busy {
   public:
    Busy(Turns& turns, Work work);
    Busy(const Busy&) = delete;
    Busy& operator=(const Busy&) = delete;
    ~Busy();
    // The last thing that the work does.
    void End();

   private:
    Turns& turns_;
    const Work work_;
    bool has_ended_ = false;
  };

  bool MayWrite() const { return !IsAny({Work::kWrite}); }
  // What failed for want of room may be synced, or it would hold the journal's room for ever.
  bool MaySync() const { return !IsAny({Work::kSync, Work::kRoll, Work::kChange}) && CanSync(); }
  bool MayArrange() const { return !IsAny({Work::kArrange}) && changes_ == 0; }
  bool MayKeep() const {
    return !IsAny({Work::kUpkeep}) && !failed_ && !is_closed_ && changes_ == 0;
  }
  bool MayRead() const { return !is_closed_ && changes_ == 0; }

  host::Task<void> BeforeRoll() { return Until({Work::kSync, Work::kArrange}); }
  host::Task<void> BeforeArranging() { return Until({Work::kArrange, Work::kChange}); }
  host::Task<void> BeforeChange() {
    return Until({Work::kWrite, Work::kSync, Work::kArrange, Work::kChange});
  }

  // Nothing is on its way to the disk.
  bool IsQuiet() const { return !IsAny({Work::kWrite, Work::kSync}); }
  bool IsArranging() const { return IsAny({Work::kArrange}); }
  bool CanSync() const;

  // A change was asked for, and is done.
  void AskChange() { ++changes_; }
  void ChangeDone() { --changes_; }
  bool HasChanges() const { return changes_ > 0; }

  // The ways in which all ends: each for ever.
  void Close() { is_closed_ = true; }
  void Fail(Error error) { failed_ = std::move(error); }
  // Nobody listens any more. Whoever waits is destroyed.
  void Abandon();
  bool is_closed() const { return is_closed_; }
  bool is_abandoned() const { return is_abandoned_; }
  const std::optional<Error>& failed() const { return failed_; }
  bool IsOver() const { return failed_ || is_closed_ || is_abandoned_; }

 private:
  using Works = std::initializer_list<Work>;
  static constexpr uint8_t BitOf(Work work) { return 1U << static_cast<uint8_t>(work); }
  bool IsAny(Works works) const;
  host::Task<void> Until(std::vector<Work> ended);

  // A bit for each kind of work that is under way.
  uint8_t under_way_ = 0;
  // Asked for and not done.
  int changes_ = 0;
  bool is_closed_ = false;
  bool is_abandoned_ = false;
  std::optional<Error> failed_;
  std::vector<Callback<void()>> waiters_;
};

}  // namespace weir::log
