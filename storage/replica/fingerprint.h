// SPDX-License-Identifier: Apache-2.0
// Kafka's format does not name a batch's partition. If a crash has taken the identifiers of a log's
// last batches, one of them may be another partition's, and only another replica can tell. A leader
// therefore compares such batches with a follower's by their fingerprints. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "common/base/ids.h"

namespace weir::replica {

// Replicas that have a batch's offsets in its leader epoch have the same checksum there. It is 0
// for offsets whose batches compaction has changed or removed.
struct Fingerprint {
  Offset base;
  Offset end;
  LeaderEpoch epoch;
  uint32_t checksum = 0;
  bool operator==(const Fingerprint&) const = default;
};

// The last batches of one log, without the corrupt ones. The other two are as in log::Log.
struct LogTail {
  std::span<const Fingerprint> batches;
  Offset unconfirmed_from = Offset::Max();
  Offset end = {};
};

struct Conflict {
  // The follower's batch. The leader has another one at its offset.
  Fingerprint batch;
  bool is_confirmed_at_leader = false;
  bool is_confirmed_at_follower = false;
  bool operator==(const Conflict&) const = default;
};

struct TailComparison {
  // The last batch that both have ends here. It precedes any conflict.
  Offset agreed_end = {};
  std::optional<Conflict> conflict = std::nullopt;
  // The follower must give up this batch and the later ones, once the leader is sure.
  std::optional<Fingerprint> replaced = std::nullopt;
  bool operator==(const TailComparison&) const = default;
};

// It ends at the first conflict, or where the leader epochs differ. Those decide from there on.
TailComparison Compare(const LogTail& leader, const LogTail& follower);

}  // namespace weir::replica
