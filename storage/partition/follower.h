// SPDX-License-Identifier: Apache-2.0
// What a stream from a leader's node tells one partition that follows there.
#pragma once

#include "common/base/bytes.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/feed_frame.h"

namespace weir::partition {

class Follower {
 public:
  virtual ~Follower() = default;
  // Something can be sent. Never within a call to the streams.
  virtual void OnStreamOpened() = 0;
  // What was not yet answered never will be.
  virtual void OnStreamEnded() = 0;
  // Without records it only has news.
  virtual void OnEntry(const FeedEntry& entry, Bytes records) = 0;
  // The response to a Follow, the end of a feed, or a request for an acknowledgement.
  virtual void OnLeaderMessage(const node::v1::FromLeader& message) = 0;
};

}  // namespace weir::partition
