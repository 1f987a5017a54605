// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/core/removal.h"
#include "common/base/planted_bug.h"

#include <algorithm>
#include <string>

namespace weir::mirror {
namespace {

// Readers have passed over what was aborted here, and must go back if the source may commit it.
Offset KeptEnd(const RemovalInput& input) {
  const auto first = std::ranges::find_if(
      input.aborted_here, [&](Offset each) { return !input.at_source.aborted.contains(each); });
  if (first == input.aborted_here.end()) return input.shared_end;
  return std::min(input.shared_end, std::max({*first, input.local.start, input.source_start}));
}

}  // namespace

Answer<Removal> PlanRemoval(const RemovalInput& input) {
  const LogBounds& local = input.local;
  const Offset kept_end = KeptEnd(input);
  Removal removal{.start = std::clamp(kept_end, local.start, local.end), .end = local.end};
  removal.resume_at = std::max(kept_end, input.source_start);
  removal.is_uncompared = local.start < kept_end && kept_end <= input.source_start;
  if (kept_end >= local.start)
    removal.deleted_front = std::max<int64_t>(local.start - input.source_start, 0);
  if (kept_end >= local.end) return removal;
  removal.truncate_to = kept_end;
  // Compaction may have dropped shared records in favour of those that go now, so the replicas drop
  // their whole logs. Uploads that are still catching up may have put such a log into the bucket.
  const bool is_paused = input.remote_log != nullptr && !input.is_uploading;
  const bool may_lack_shared =
      input.remote_log == nullptr || is_paused || local.may_be_compacted_beyond_bucket;
  if (input.is_compacted && may_lack_shared && removal.start > local.start) {
    removal.is_copied_again = true;
    const bool lacks_front = input.source_start > local.start;
    if (lacks_front) removal.start = local.start;
    // From 0, the copy begins wherever the source does, and does not stop for expired offsets.
    if (lacks_front || !is_paused) removal.truncate_to = Offset(0);
  }
  removal.repeats_shared = removal.is_copied_again || kept_end < input.shared_end;
  if (!PLANTED_BUG("mirror: a failback's preview omits a transaction")) {
    const auto& [aborted, first_open] = input.at_source;
    const Offset first = aborted.empty() ? first_open : std::min(first_open, *aborted.begin());
    removal.start = std::clamp(first, local.start, removal.start);
  }
  if (input.remote_log == nullptr || *removal.truncate_to >= input.remote_log->end) return removal;
  return Refuse(ErrorCode::kPolicyViolation,
                "it would have to be truncated to offset " +
                    std::to_string(removal.truncate_to->value()) + ", but its records up to " +
                    std::to_string(input.remote_log->end.value()) +
                    " are in the bucket, where a failback cannot remove them. Set "
                    "remote.storage.enable=false on the topic, and fail back when its records are "
                    "downloaded; or save what you need and delete it here, so that a running "
                    "mirror copies it afresh");
}

}  // namespace weir::mirror
