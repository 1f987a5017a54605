// SPDX-License-Identifier: Apache-2.0
// Sends on one follower's stream what its feeds lack: records as they are written, in turns, as far
// as the stream takes them and the follower's credit goes. Where there are none to send, it tells
// the news of the log alone.
//
// One strand. A partition may come and go meanwhile: it is looked up each time.
#pragma once

#include <functional>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/partition/byte_rate.h"
#include "storage/partition/feed.h"
#include "storage/partition/feed_sender.h"
#include "storage/partition/leader_feeds.h"
#include "storage/partition/partition.h"
#include "storage/partition/stream_credit.h"
#include "storage/partition/waiting_line.h"

namespace weir::partition {

class FeedPump {
 public:
  // `streams`: how many share this node's memory for feeds, this one among them. `throttle`: what
  // throttled partitions may be sent, over all of them. The pointers outlive this.
  FeedPump(host::Host host, FeedSender* sender, std::function<Partition*(const PartitionId&)> find,
           const size_t* streams, ByteRate* throttle, LeaderFeeds::RecordsSent sent);

  // `partition`, which leads, has accepted it: it gets the news at once, and then what it lacks.
  void Begin(Feed& feed, Partition& partition);
  // Its partition has more for it.
  void Moved(Feed& feed);
  void AskForAck(Feed& feed);
  // The follower has all before `end`.
  void Acknowledged(Feed& feed, Offset end);
  // As FeedEvents::QueueProgress.
  int64_t QueueProgress(const Feed& feed) const;
  // Nobody follows it any more.
  void End(Feed& feed);

  // The follower's credit is that from now on.
  void SetCredit(size_t bytes) { credit_.Set(bytes); }
  // There may be room for those who wait.
  void ServeLine();

 private:
  // Null where nothing can be sent of it.
  Partition* LeadingOf(const Feed& feed) const;
  bool HasRoom() const;

  // Serves the feed if it has something to send and there is room; else it stands in line.
  void Pump(Feed& feed, Partition& partition);
  // Sends what is in memory, or reads.
  void Serve(Feed& feed, Partition& partition);
  void Read(Feed& feed, Partition& partition, size_t bytes);
  void HasRead(Feed& feed, Result<Bytes> read);
  void SendData(Feed& feed, const Partition& partition, Pieces records, Offset end);
  void ServeLineSoon();

  // If it is throttled, and its time has not come: it is pumped again then.
  bool HoldBack(Feed& feed, const Partition& partition);
  void PumpHeldBack();

  void TellNewsSoon(Feed& feed);
  void TellNews();
  void SendNews(Feed& feed, const Partition& partition);

  host::Host host_;
  FeedSender* const sender_;
  const std::function<Partition*(const PartitionId&)> find_;
  const size_t* const streams_;
  ByteRate* const throttle_;
  const LeaderFeeds::RecordsSent sent_;
  StreamCredit credit_;
  WaitingLine<Feed> line_{&Feed::is_waiting_for_room};
  WaitingLine<Feed> held_back_{&Feed::is_held_back};
  WaitingLine<Feed> to_be_told_{&Feed::is_to_be_told};
  // Invariant: each is set while somebody stands in its line.
  host::DeadlineTimer throttle_timer_;
  host::DeadlineTimer tell_timer_;
  Instant news_since_;
  Lifetime lifetime_;
};

}  // namespace weir::partition
