// SPDX-License-Identifier: Apache-2.0
// Records what the leaders of mirrored partitions have found, and how far they have caught up.
#include <algorithm>
#include <cstdint>

#include "controller/features/mirroring/core/changes.h"
#include "controller/features/mirroring/core/epochs.h"

namespace weir::decide {
namespace {

using metadata::MirroredPartition;
using CopyFinding = MirrorRequest::Findings::Finding;
using Gap = MirrorRequest::Findings::Gap;

Answer<void> SkipGap(Draft& step, const PartitionId& id, const Gap& gap, WallTime now) {
  const Offset start(gap.start());
  const Offset end(gap.end());
  if (start >= end) return Refuse(ErrorCode::kInvalidRequest, "a gap must end after its start");
  MirroredPartition partition = MirroredPartitionOf(step.image(), id);
  // An extension can arrive after the leader has moved on to a later gap.
  if (gap.is_extension() && start != partition.gap_start) return {};
  partition.skipped_offsets += std::max<int64_t>(end - std::max(start, partition.gap_end), 0);
  partition.gap_end = std::max(end, partition.gap_end);
  if (!gap.is_extension()) {
    // Another replica may have copied records beyond the leader's log end offset.
    RETURN_IF_ERROR(CheckTruncatable(step.image(), id, start));
    partition.gap_start = start;
    partition.gap_at = now;
    partition.truncate_to = start;
    BumpLeaderEpoch(step, id);
  }
  SetMirrored(step, id, partition);
  return {};
}

Answer<void> RecordFinding(Draft& step, const PartitionId& id, const CopyFinding& finding,
                           WallTime now) {
  MirroredPartition partition = MirroredPartitionOf(step.image(), id);
  if (finding.has_source_epoch()) {
    const LeaderEpoch source(finding.source_epoch());
    RETURN_IF_ERROR(CheckSourceEpoch(source));
    KeepEpochMargin(step, id, source);
  } else if (partition.truncate_to) {
    if (!finding.truncated()) return {};
    partition.truncate_to.reset();
    BumpLeaderEpoch(step, id);
    SetMirrored(step, id, partition);
  } else if (finding.has_skip() && finding.skip().start() == 0 && finding.skip().end() == 0) {
    // The source is empty. This gap tells later leaders that whatever it deletes now is a loss.
    if (partition.gap_at != WallTime{}) return {};
    partition.gap_at = now;
    SetMirrored(step, id, partition);
  } else if (finding.has_skip()) {
    return SkipGap(step, id, finding.skip(), now);
  } else if (finding.diverged()) {
    partition.is_diverged = true;
    SetMirrored(step, id, partition);
  }
  return {};
}

Answer<void> RecordIfCurrent(MirrorDraft& draft, const CopyFinding& finding) {
  const Answer<TopicId> topic_id = MirroredTopicIdIn(finding.topic_id());
  if (!topic_id) return std::unexpected(topic_id.error());
  const PartitionId id{*topic_id, PartitionIndex(finding.partition())};
  const metadata::MirroredTopic* topic = draft.OwnTopic(id.topic);
  const metadata::Partition* partition = draft.image().partitions.Find(id);
  if (topic == nullptr || !topic->is_copied() || partition == nullptr ||
      partition->leader_epoch != LeaderEpoch(finding.leader_epoch())) {
    return {};
  }
  return draft.AddStep([&](Draft& step) { return RecordFinding(step, id, finding, draft.now()); });
}

}  // namespace

// One partition must not hold up the others. Its leader sends its finding again, and is told why
// it is refused when nothing else is recorded.
Answer<void> RecordFindings(MirrorDraft& draft, const MirrorRequest::Findings& findings) {
  Answer<void> first_refusal;
  for (const CopyFinding& finding : findings.findings()) {
    const Answer<void> recorded = RecordIfCurrent(draft, finding);
    if (first_refusal) first_refusal = recorded;
  }
  return draft.empty() ? first_refusal : Answer<void>();
}

Answer<void> RecordCaughtUp(MirrorDraft& draft, const MirrorRequest::CaughtUp& caught_up) {
  for (const auto& each : caught_up.topics()) {
    const Answer<TopicId> id = MirroredTopicIdIn(each.topic_id());
    if (!id) return std::unexpected(id.error());
    const metadata::MirroredTopic* stored = draft.OwnTopic(*id);
    if (stored == nullptr || !stored->is_copied()) continue;
    metadata::MirroredTopic topic = *stored;
    // It never falls, so a node whose clock is ahead must not set it.
    topic.caught_up_at.ms = std::max(topic.caught_up_at.ms, std::min(each.at_ms(), draft.now().ms));
    const Answer<void> added = draft.AddStep([&](Draft& step) {
      SetMirrored(step, *id, topic);
      return Answer<void>();
    });
    if (!added) return added;
  }
  return {};
}

}  // namespace weir::decide
