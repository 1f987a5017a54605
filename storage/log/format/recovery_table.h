// SPDX-License-Identifier: Apache-2.0
// What recovery does with each batch above the recovery point. It never judges by what corrupt
// bytes look like, only by what was recorded about them elsewhere. Pure.
//
//   The segment's batch   The journal's copy   Known to have been durable   Decision
//   intact                any                  any                          keep
//   bad                   intact               (implied)                    restore
//   bad                   bad or none          yes, and its end is known    report as corrupt
//   bad                   bad or none          no                           end the log
#pragma once

#include <cstdint>

#include "common/base/planted_bug.h"

namespace weir::log {

struct BatchEvidence {
  // Its checksum holds, and it matches its identifier or else continues its predecessor.
  bool is_intact = false;
  bool has_intact_copy = false;
  // The journal names it or a later batch, or its segment is recorded as synced beyond it.
  bool was_durable = false;
  // An identifier or the next segment says at which offset the log goes on.
  bool has_known_end = false;
};

enum class RecoveryDecision : uint8_t {
  kKeep,
  kRestore,
  // The log keeps its offsets, and another replica repairs it.
  kCorrupt,
  // The batch may never have been written whole. Only another replica can tell.
  kEndLog,
};

inline RecoveryDecision Decide(const BatchEvidence& batch) {
  if (batch.is_intact) return RecoveryDecision::kKeep;
  if (batch.has_intact_copy && !PLANTED_BUG("recovery: the journal's copy is ignored")) {
    return RecoveryDecision::kRestore;
  }
  if (!batch.has_known_end || PLANTED_BUG("recovery: a corrupt batch ends the log")) {
    return RecoveryDecision::kEndLog;
  }
  if (batch.was_durable || PLANTED_BUG("recovery: a torn batch counts as corrupt")) {
    return RecoveryDecision::kCorrupt;
  }
  return RecoveryDecision::kEndLog;
}

}  // namespace weir::log
