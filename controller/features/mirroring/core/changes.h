// SPDX-License-Identifier: Apache-2.0
// One function for each change of an existing mirror, as proto/node/mirror_changes.proto describes
// it. `draft` is discarded after a refusal. Each may be repeated, which is how a change that takes
// several entries goes on. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "controller/features/mirroring/core/mirror_draft.h"
#include "proto/node/mirror_changes.pb.h"

namespace weir::decide {

using MirrorRequest = node::v1::ChangeMirrorRequest;

void SyncTopics(MirrorDraft& draft, const MirrorRequest::Topics& source, uint64_t seed);
Answer<void> HoldTopics(MirrorDraft& draft, const MirrorRequest::Topics& source, uint64_t seed);

Answer<void> SyncAcls(MirrorDraft& draft, const MirrorRequest::Acls& source);
Answer<void> Adopt(MirrorDraft& draft, const MirrorRequest::Adoption& shared);
Answer<void> SyncQuotas(MirrorDraft& draft, const MirrorRequest::Quotas& source);
Answer<void> StoreEchoes(MirrorDraft& draft, std::vector<uint64_t> metadata::Mirror::* list,
                         const std::set<uint64_t>& echoes);

Answer<void> SetPhase(MirrorDraft& draft, const MirrorRequest::Phase& change);
Answer<void> FinishPromotion(MirrorDraft& draft, const MirrorRequest::Promotion& promotion);
Answer<void> TruncateHeld(MirrorDraft& draft, const MirrorRequest::Truncation& truncation);

Answer<void> RecordFindings(MirrorDraft& draft, const MirrorRequest::Findings& findings);
Answer<void> RecordCaughtUp(MirrorDraft& draft, const MirrorRequest::CaughtUp& caught_up);

Answer<TopicId> MirroredTopicIdIn(const std::string& bytes);
// The bucket's part of a log can only be deleted with its topic.
Answer<void> CheckTruncatable(const metadata::Image& image, const PartitionId& id, Offset end);

}  // namespace weir::decide
