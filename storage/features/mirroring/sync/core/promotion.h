// SPDX-License-Identifier: Apache-2.0
// When a topic may take the next step of its promotion, and what is watched afterwards
// (docs/design/mirroring.md). A reason to wait is a sentence for the operator. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/sync/core/local_topic.h"

namespace weir::mirror {

// One offset of each of a topic's partitions at the source, by index.
using SourceEnds = std::vector<Answer<Offset>>;

// `last_stable` was read after `high_watermarks`, and `copies` after both.
std::optional<std::string> WhyNotCaughtUp(const LocalTopic& topic,
                                          const SourceEnds& high_watermarks,
                                          const SourceEnds& last_stable, const Copies& copies);

// Compares the high watermarks from before and after the last copy of the offsets.
std::optional<std::string> WhyNotQuiet(const SourceEnds& before, const SourceEnds& after);

std::optional<std::string> WhyNotSealed(const LocalTopic& topic, const Copies& copies);
// The topic is sealed.
void AddSealedTopic(const LocalTopic& topic, const Copies& copies,
                    node::v1::ChangeMirrorRequest::Promotion& promotion);

// Whether the source of a promoted topic is still watched for writes.
bool IsWatched(const LocalTopic& topic, WallTime now);

// The source's offsets beyond the copied ones, or an error if one of its ends is not known.
// `source_epochs` are its leader epochs.
Answer<int64_t> CountUncopiedOffsets(const metadata::Image& image, const LocalTopic& topic,
                                     const SourceEnds& high_watermarks,
                                     std::span<const LeaderEpoch> source_epochs);
Problem SourceWrittenProblem(const LocalTopic& topic, int64_t uncopied_offsets);

}  // namespace weir::mirror
