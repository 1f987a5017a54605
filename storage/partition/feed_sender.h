// SPDX-License-Identifier: Apache-2.0
// The leader's end of one follower's stream. It gathers the entries of all partitions, and sends
// them as one frame at the end of the event loop's turn. Other messages keep their place in that
// order. One strand.
#pragma once

#include <cstddef>
#include <memory>

#include "common/base/bytes.h"
#include "common/host/call_status.h"
#include "common/host/network.h"
#include "common/host/once_per_turn.h"
#include "common/host/strand.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/feed_frame.h"

namespace weir::partition {

class FeedSender {
 public:
  // The strand outlives it.
  FeedSender(host::Strand& strand, std::shared_ptr<host::Stream> stream);

  // Until then the follower counts as one of the last release, and gets a message for each entry.
  void UseFrames() { uses_frames_ = true; }

  void Add(const FeedEntry& entry, Pieces records);
  void Send(const node::v1::FromLeader& message);
  void Finish(host::CallStatus status);
  // The stream has ended, so nothing more is sent.
  void Close() { stream_.reset(); }

  bool is_open() const { return stream_ != nullptr; }
  // What the network has not taken yet. The stream must be open.
  size_t queued_bytes() const { return stream_->queued_bytes() + frame_.bytes(); }

 private:
  void Flush();

  std::shared_ptr<host::Stream> stream_;
  bool uses_frames_ = false;
  FeedFrame frame_;
  host::OncePerTurn flush_soon_;
};

}  // namespace weir::partition
