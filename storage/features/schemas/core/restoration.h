// SPDX-License-Identifier: Apache-2.0
// The registry in the pages of a backup, and the command that brings a page back
// (docs/design/restore.md#schemas). Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/features/schemas/core/foreign_ids.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/features/schemas/core/state.h"

namespace weir::registry {

using node::v1::SchemaPage;

// A page ends at either of these. It is one command, which the leader decides on its strand.
inline constexpr int kPageRecordsMax = 2000;
inline constexpr size_t kPageBytes = 512 << 10;

// Cuts a state into pages. Each version comes after its schema, so a restore that is interrupted
// leaves no version without one.
class PageCutter {
 public:
  explicit PageCutter(State state)
      : state_(std::move(state)),
        next_id_(state_.next_ids.begin()),
        schema_(state_.schemas.begin()),
        version_(state_.versions.begin()),
        settings_(state_.settings.begin()) {}

  // It has no records after the last one.
  SchemaPage Next();

 private:
  bool AddRecord(SchemaPage& page);

  const State state_;
  bool has_added_first_id_ = false;
  decltype(State::next_ids)::Iterator next_id_;
  decltype(State::schemas)::Iterator schema_;
  decltype(State::versions)::Iterator version_;
  decltype(State::settings)::Iterator settings_;
};

// The command for a stored page. It moves the next ids past all that `lost_cluster_count` clusters
// can have given out since the backup.
Outcome<node::v1::SchemaCommand> PlanRestoration(std::string_view stored_page,
                                                 int32_t lost_cluster_count);
// The same for the contexts that the backup does not know.
node::v1::SchemaCommand PlanFirstId(int32_t lost_cluster_count);

// The records of the page that would change the state. An id or a version that has another schema
// there is a conflict. In all else the page wins.
Outcome<std::vector<Record>> RestoredRecords(const State& state, const SchemaPage& page);

}  // namespace weir::registry
