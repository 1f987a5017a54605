// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/moves/copy_step.h"

#include <algorithm>
#include <optional>

namespace weir::broker {
namespace {

std::optional<CopyStep> StepIfDiverged(const LogExtent& source, const LogExtent& copy) {
  const std::optional<LeaderEpoch> last = copy.epochs.latest();
  if (!last || copy.start == copy.end) return std::nullopt;
  const auto shared = source.epochs.EndOf(*last, source.end);
  if (!shared) return CopyStep{CopyStep::Kind::kRestart, source.start};
  if (shared->epoch == *last && shared->end >= copy.end) return std::nullopt;
  const auto own = copy.epochs.EndOf(shared->epoch, copy.end);
  return CopyStep{CopyStep::Kind::kTruncate, std::min(shared->end, own ? own->end : copy.start)};
}

}  // namespace

CopyStep NextCopyStep(const LogExtent& source, const LogExtent& copy) {
  using enum CopyStep::Kind;
  if (source.start < copy.start || source.start > copy.end) return {kRestart, source.start};
  if (const auto step = StepIfDiverged(source, copy)) return *step;
  if (copy.start < source.start) return {kDeleteBefore, source.start};
  if (copy.end < source.end) return {kAppend, copy.end};
  return {};
}

}  // namespace weir::broker
