// SPDX-License-Identifier: Apache-2.0
// Converts between a share group's progress and its message. Pure.
#pragma once

#include "proto/node/share_state.pb.h"
#include "storage/coordinator/share/state.h"

namespace weir::coordinator {

inline share::Progress ShareProgressOf(const node::v1::ShareSummary& summary) {
  return {.start_offset = Offset(summary.start_offset()),
          .frontier = Offset(summary.frontier()),
          .unfinished_count = summary.unfinished_count(),
          .delayed_count = summary.delayed_count(),
          .dead_letter_count = summary.dead_letter_count(),
          .leader_epoch =
              summary.has_leader_epoch() ? LeaderEpoch(summary.leader_epoch()) : kNoLeaderEpoch,
          .expired_count = summary.expired_count(),
          .dead_letter_plan = summary.dead_letter_plan()};
}

inline void PutShareProgress(const share::Progress& progress, node::v1::ShareSummary* out) {
  out->set_start_offset(progress.start_offset.value());
  out->set_frontier(progress.frontier.value());
  out->set_unfinished_count(progress.unfinished_count);
  out->set_delayed_count(progress.delayed_count);
  out->set_dead_letter_count(progress.dead_letter_count);
  out->set_expired_count(progress.expired_count);
  out->set_dead_letter_plan(progress.dead_letter_plan);
  if (progress.leader_epoch != kNoLeaderEpoch) out->set_leader_epoch(progress.leader_epoch.value());
}

}  // namespace weir::coordinator
