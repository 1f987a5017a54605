// SPDX-License-Identifier: Apache-2.0
// A mirror, which copies topics of another cluster at their offsets, and the state of each copy
// (docs/design/mirroring.md). Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::metadata {

// Copied batches keep the source's leader epochs. A partition's own epoch stays at least this far
// above them, and is raised to twice as far. What is written here after a promotion then has an
// epoch that neither a copied batch nor the source's next leaders have.
inline constexpr int32_t kMirrorEpochMargin = 500;

struct Mirror {
  std::string name;
  // The entry that created it, which tells it from an earlier mirror of the same name.
  LogIndex created_in;
  WallTime created_at;
  // A serialized admin::v1::MirrorSpec and MirrorSecrets.
  std::string spec;
  std::string secrets;
  // No other cluster is copied from, whatever answers at the source's address.
  std::string source_cluster_id;
  bool is_paused = false;
  // All its topics were promoted at once, so it takes up no new ones, and copies no ACL or schema.
  bool is_finished = false;
  // Fingerprints of the ACLs that it created, which are the only ones that it deletes. Ascending.
  std::vector<uint64_t> copied_acls = {};
  // The same for roles, members and quota values, including those that both clusters already had.
  std::vector<uint64_t> copied_members = {};
  std::vector<uint64_t> copied_quotas = {};
  // Fingerprints of what the source once copied from this cluster, and still has. The source
  // forgets their origin when its own mirror ends. The first list includes roles and members.
  std::vector<uint64_t> acl_echoes = {};
  std::vector<uint64_t> quota_echoes = {};
  bool operator==(const Mirror&) const = default;
};

// The topic is read-only in all but the last.
enum class MirrorPhase {
  // A failback has taken over an existing topic, and has yet to decide what it removes.
  kHeld = 1,
  kCopying,
  // It is still copied, until nothing is missing.
  kPromoting,
  // Nothing is copied any more. Its leaders abort the open transactions and reset the producers.
  kSealing,
  kPromoted,
};

struct MirroredTopic {
  std::string mirror;
  // Nil if the source has no topic ids.
  Uuid source_id;
  MirrorPhase phase = MirrorPhase::kCopying;
  // When the mirror created the topic, or took it over.
  WallTime mirrored_since;
  WallTime phase_since;
  // The copy has all that the source had at this time. It is updated every few minutes.
  WallTime caught_up_at;
  // It is promoted without waiting for the source.
  bool is_failover = false;
  bool operator==(const MirroredTopic&) const = default;

  bool is_read_only() const { return phase != MirrorPhase::kPromoted; }
  bool is_copied() const {
    return phase == MirrorPhase::kCopying || phase == MirrorPhase::kPromoting;
  }
};

// A partition of a mirrored topic has these defaults until something happens to it.
struct MirroredPartition {
  // Every replica truncates its log to this offset, and nothing is appended until all have. Setting
  // and clearing it both raise the leader epoch.
  std::optional<Offset> truncate_to;
  // The source's log no longer continues this one. Only a truncation clears it.
  bool is_diverged = false;

  // The latest offsets that the source deleted before they were copied, and when they were skipped.
  Offset gap_start = {};
  Offset gap_end = {};
  WallTime gap_at = {};
  // Of all such gaps.
  int64_t skipped_offsets = 0;

  // From kSealing on: batches of this leader epoch or a later one were not copied.
  LeaderEpoch first_local_epoch = {};
  // These three are set with kPromoted.
  Offset copied_end = {};
  // How far the source was known to be ahead. -1: it is not known.
  int64_t lost_offsets = 0;
  int32_t aborted_transactions = 0;
  bool operator==(const MirroredPartition&) const = default;
};

}  // namespace weir::metadata
