// SPDX-License-Identifier: Apache-2.0
// What recovery does with each batch above the recovery point. It decides from checksums, and from
// what was recorded about the batch elsewhere. Pure.
//
//   The segment's batch   The journal's copy   Was it durable?    Its end is   Decision
//   intact                any                  any                any          keep
//   bad                   intact               (yes)              (known)      restore
//   bad                   bad or none          yes, or no record  known        report as corrupt
//   bad                   bad or none          yes, or no record  unknown      end the log
//   bad                   bad or none          not recorded so    any          end the log
//
// The log also ends at a bad range in which an unknown leader epoch may have begun. Replicas
// compare their logs by those epochs, so this one would take an intact log for a divergent one.
#pragma once

#include <algorithm>
#include <cstdint>

#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/records/batch.h"

namespace weir::log {

struct BatchEvidence {
  // Its checksum holds, and it matches its identifier or else continues its predecessor.
  bool is_intact = false;
  bool has_intact_copy = false;
  // The journal names it or a later batch, or its segment is recorded as synced beyond it.
  bool was_durable = false;
  // Nothing could say so: the journal is corrupt or an earlier version's, or the process has
  // written the batch without one, and the machine has kept its power.
  bool lacks_evidence = false;
  // An identifier, the next batch or the next segment says at which offset the log goes on.
  bool has_known_end = false;
  // As in HidesEpochs.
  bool hides_epochs = false;
};

enum class RecoveryDecision : uint8_t {
  kKeep,
  kRestore,
  // The log keeps its offsets, and another replica repairs it.
  kCorrupt,
  // The batch may never have been written whole. Only another replica can tell.
  kEndLog,
};

// Compaction has changed the batch, so replicas may have different versions of it.
inline bool IsCompacted(const records::BatchHeader& header) {
  return header.count != header.end_offset() - header.base_offset || header.has_delete_horizon();
}

// Whether a replica must give up a range that nothing identifies, and all that follows it. The
// batches before and behind the range have these leader epochs.
inline bool HidesEpochs(bool has_other_replicas, LeaderEpoch before, LeaderEpoch behind) {
  return has_other_replicas && std::max(before, LeaderEpoch(0)) < behind &&
         !PLANTED_BUG("recovery: a log goes on behind unknown epochs");
}

inline RecoveryDecision Decide(const BatchEvidence& batch) {
  if (batch.is_intact) return RecoveryDecision::kKeep;
  if (batch.has_intact_copy && !PLANTED_BUG("recovery: the journal's copy is ignored")) {
    return RecoveryDecision::kRestore;
  }
  if (!batch.has_known_end || batch.hides_epochs ||
      PLANTED_BUG("recovery: a corrupt batch ends the log")) {
    return RecoveryDecision::kEndLog;
  }
  if (batch.was_durable || PLANTED_BUG("recovery: a torn batch counts as corrupt")) {
    return RecoveryDecision::kCorrupt;
  }
  const bool may_have_been_durable =
      batch.lacks_evidence && !PLANTED_BUG("recovery: a corrupt journal counts as complete");
  return may_have_been_durable ? RecoveryDecision::kCorrupt : RecoveryDecision::kEndLog;
}

}  // namespace weir::log
