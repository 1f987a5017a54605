// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/foreign_ids.h"

#include <algorithm>

#include "storage/features/schemas/core/queries.h"

namespace weir::registry {
namespace {

constexpr int64_t kSaltStep = 1'000;
// The first id applies to all contexts, so one with very high ids must not use up the others'.
constexpr int64_t kFirstIdMax = 2'000'000'000;

}  // namespace

std::vector<Record> RecordsAfterForeignId(const State& state, const std::string& context,
                                          int32_t id, uint64_t salt) {
  if (state.first_id > id + kForeignIdGap) return {};
  const auto offset =
      static_cast<int64_t>(1 + (salt % (kForeignIdGap / kSaltStep - 1))) * kSaltStep;
  const int64_t first_id = ((id / kForeignIdGap + 2) * kForeignIdGap) + offset;
  if (first_id <= kFirstIdMax) return {FirstIdRecord(first_id)};
  if (NextIdOf(state, context) >= first_id) return {};
  return {NextIdRecord(context, first_id)};
}

std::vector<Record> RecordsBeforeOwnId(const State& state, bool has_foreign_records,
                                       uint64_t salt) {
  if (state.first_id > (has_foreign_records ? 1 : 0)) return {};
  if (!has_foreign_records && state.next_ids.size() == 0) return {FirstIdRecord(1)};
  int64_t highest = 0;
  for (const auto& [context, next_id] : state.next_ids) {
    if (next_id < kFirstIdMax / 2) highest = std::max(highest, next_id);
  }
  return RecordsAfterForeignId(state, "", static_cast<int32_t>(highest), salt);
}

}  // namespace weir::registry
