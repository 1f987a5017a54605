// SPDX-License-Identifier: Apache-2.0
// What a seek or a deletion costs a group or a queue, as parts of a consent plan. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/consent/plan.h"
#include "storage/coordinator/share/state.h"
#include "storage/metrics/lag.h"

namespace weir::grpc_edge {

// These are upper bounds where a log has markers or was compacted.
struct SeekCost {
  int64_t skipped = 0;
  int64_t repeated = 0;
  bool operator==(const SeekCost&) const = default;
};

// `to` ends at the new position. A consumer group's progress has its committed offset as both start
// and frontier. The summary does not say which records between those two a queue has finished, so
// a seek to there gets the highest possible figures. `unread` counts the records between the
// frontier and the new position.
SeekCost CostOfSeek(const coordinator::share::Progress& from, const metrics::LogRange& to,
                    int64_t unread);

struct NamedGroup {
  // As text.
  std::string id;
  bool is_queue = false;
};

void AddSeek(const NamedGroup& group, const std::map<std::string, SeekCost>& by_topic,
             consent::Plan& plan);

// It names no topic, because the caller may be unable to describe them. `unfinished` is a queue's
// depth, if that is known.
void AddGroupDeletion(const NamedGroup& group, int64_t partition_count,
                      std::optional<int64_t> unfinished, consent::Plan& plan);

void AddOffsetDeletion(const NamedGroup& group, const std::string& topic, int64_t partition_count,
                       consent::Plan& plan);

}  // namespace weir::grpc_edge
