// SPDX-License-Identifier: Apache-2.0
// The last release has no frames, and sends a message for each entry. These translate, so that its
// nodes can replicate with this version's during a rolling upgrade. Pure.
#pragma once

#include <optional>

#include "common/base/bytes.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/frames/feed_frame.h"

namespace weir::partition {

// Returns a serialized FromLeader.
Pieces LegacyMessageOf(const FeedEntry& entry, Pieces records);
node::v1::FromFollower LegacyMessageOf(const Ack& ack);

// These return nothing for an invalid topic id.
std::optional<FeedEntry> EntryOf(const node::v1::Data& data);
std::optional<Ack> EntryOf(const node::v1::Ack& ack);

}  // namespace weir::partition
