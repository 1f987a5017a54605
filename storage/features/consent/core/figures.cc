// SPDX-License-Identifier: Apache-2.0
#include "storage/features/consent/core/figures.h"

#include <algorithm>

#include "common/base/concat.h"
#include "common/consent/hazards.h"
#include "common/metadata/config_definition.h"
#include "storage/internal_client/record_count.h"

namespace weir::consent {
namespace {

using node::v1::LeaderOffsetsResponse;
using storage::RecordCount;

// Retention deletes whole segments, so it may keep records that are too old for a while.
void AddRetention(const LeaderOffsetsResponse& found, const RecordCount& all, Loss& loss) {
  const bool is_by_age = loss.setting == kRetentionMs;
  RecordCount now;
  RecordCount too_old;
  for (const auto& each : found.partitions()) {
    const int64_t end = is_by_age ? each.offset_for_time() : each.offsets().high_watermark();
    too_old.AddBefore(each, end);
    if (each.has_retained_start_offset()) {
      now.AddBefore(each, each.retained_start_offset());
    } else {
      now.Add(end - each.offsets().log_start_offset(), /*is_exact=*/false);
    }
  }
  loss.count = now.value();
  loss.description += Concat(": it has ", all.Text(), ", and loses ", now.Text(), " now");
  if (is_by_age && too_old.value() > now.value()) {
    loss.description +=
        Concat(". Retention deletes whole segments; a trim deletes ", too_old.Text(), " at once");
  }
}

RecordCount OnlyInBucket(const LeaderOffsetsResponse& found) {
  RecordCount count;
  for (const auto& each : found.partitions()) count.AddBefore(each, each.local_start_offset());
  return count;
}

}  // namespace

node::v1::LeaderOffsetsRequest LeaderQuestionOf(const Loss& risk, WallTime now) {
  node::v1::LeaderOffsetsRequest question;
  const int64_t limit = metadata::ParseNumber(risk.value).value_or(0);
  if (risk.setting == kRetentionBytes) question.mutable_retention()->set_bytes(limit);
  if (risk.setting == kRetentionMs) {
    question.mutable_retention()->set_ms(limit);
    question.mutable_retention()->set_now_ms(now.ms);
    question.set_timestamp_ms(std::max<int64_t>(now.ms - limit, 0));
  }
  return question;
}

std::optional<Loss> WithFigures(Loss risk, const LeaderOffsetsResponse& found) {
  const RecordCount all = RecordCount::Of(found);
  if (risk.kind != kDurability) risk.at_stake = all.value();
  const bool deletes_topic = risk.kind == kRecords && risk.setting.empty();
  if (deletes_topic) {
    risk.count = all.value();
    risk.description += " with " + all.Text();
  } else if (all.value() == 0) {
    return std::nullopt;
  } else if (risk.kind == kDurability) {
    return risk;
  } else if (all.value() && (risk.setting == kRetentionMs || risk.setting == kRetentionBytes)) {
    AddRetention(found, all, risk);
  } else if (all.value() && risk.setting == kDeleteOnDisable) {
    const RecordCount lost = OnlyInBucket(found);
    if (lost.value() == 0) return std::nullopt;
    risk.count = lost.value();
    risk.description += Concat(": ", lost.Text(), "; with ", kDeleteOnDisable,
                               "=false they are downloaded instead");
  } else {
    risk.description += ": it has " + all.Text();
  }
  return risk;
}

}  // namespace weir::consent
