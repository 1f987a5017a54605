// SPDX-License-Identifier: Apache-2.0
// What is damaged is mended with what another replica has. Replicas have the same bytes, so that is
// written over what is damaged, in its place: the log neither ends nor begins elsewhere meanwhile,
// and a crash leaves it damaged as it was, or less.
//
// Where a log is or was compacted, each replica has kept other records. What another has of the
// offsets that were lost is right here too, but has another size: it is gathered in a new file,
// which then takes the rest of the segment, and its place.
#pragma once

#include <optional>

#include "storage/log/store/damage_search.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {

class Mender {
 public:
  Mender(LogState& log, SegmentFiles& files, RecoveryPoint& recovery_point, DamageSearch& search,
         Replacer& replacer)
      : log_(log),
        files_(files),
        recovery_point_(recovery_point),
        search_(search),
        replacer_(replacer) {}

  // As in Log.
  host::Task<Result<std::optional<Damage>>> Diagnose();
  host::Task<Result<void>> Mend(Bytes batches);

 private:
  // What came from another replica, of a damage in a segment that is compacted.
  struct Gathered {
    Damage damage;
    // The new file. The batches are written behind the `front` bytes that the segment keeps.
    Replacement fresh;
    uint64_t front = 0;
    uint64_t bytes = 0;
    // All before it has come.
    Offset next;
  };

  host::Task<Result<void>> RecreateFile();
  host::Task<void> SaveDamages();
  // Less what has come of it.
  Damage Lacking(Damage damage) const;
  // Where the batches end, if they belong to the front of what the first damage lacks.
  Result<Offset> EndOfMending(const Bytes& batches) const;
  bool FitsInPlace(const Bytes& batches, Offset end, bool may_be_compacted) const;
  host::Task<Result<Bytes>> HeaderAt(SegmentPointer segment, uint64_t position);
  host::Task<Result<void>> VerifyEnd(SegmentPointer segment, Damage damage, Bytes batches);
  // Null where it is still written.
  SegmentPointer ClosedWith(const Damage& damage) const;
  host::Task<Result<void>> WriteMended(Bytes batches, Offset end);
  // How many of the bytes before the damage a rewritten segment keeps.
  uint64_t FrontOf(const Damage& damage) const;
  host::Task<Result<void>> Gather(Bytes batches, Offset end);
  host::Task<Result<void>> WriteGathered(Bytes batches);
  host::Task<Result<void>> Splice();
  // Adds the segment's front, and all that follows the damage.
  host::Task<Result<void>> WriteSpliced(SegmentPointer segment);
  host::Task<void> DropGathered();

  LogState& log_;
  SegmentFiles& files_;
  RecoveryPoint& recovery_point_;
  DamageSearch& search_;
  Replacer& replacer_;
  std::optional<Gathered> gathered_;
  // A caller that has timed out may begin again while the new file is still being written.
  bool is_writing_ = false;
};

}  // namespace weir::log
