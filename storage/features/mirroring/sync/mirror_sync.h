// SPDX-License-Identifier: Apache-2.0
// Runs the rounds of one definition of a mirror. Each part has a loop of its own, so that one that
// fails or hangs holds up no other. Destroying it ends them all. One strand.
#pragma once

#include <list>
#include <optional>

#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/sync_status.h"
#include "storage/features/mirroring/sync/promoter.h"
#include "storage/features/mirroring/sync/repeater.h"
#include "storage/features/mirroring/sync/source_watch.h"

namespace weir::mirror {

class MirrorSync {
 public:
  // `status` outlives it.
  MirrorSync(const storage::ShardCore& core, const metadata::Mirror& mirror, SyncStatus& status);

  // A topic has entered another phase, or the mirror is finished or reopened.
  void Wake();
  const admin::v1::MirrorSpec& spec() const { return scope_.link().spec; }

 private:
  using Pause = std::optional<Duration>;

  // Repeats `round()` at the mirror's interval, and records its results.
  template <class Round>
  void AddPart(SyncPart part, Round round);
  host::Task<Pause> RunPart(SyncPart part, host::Task<RoundResult> round);
  host::Task<RoundResult> FollowGroups();
  host::Task<Pause> ReportCaughtUp();

  SyncStatus& status_;
  Scope scope_;
  SyncParts parts_;
  SourceWatch watch_;
  std::list<Repeater> loops_;
  Instant caught_up_check_at_;
  Repeater caught_up_loop_;
};

}  // namespace weir::mirror
