// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/feed_pump.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "proto/node/replication.pb.h"
#include "storage/partition/batch_end.h"
#include "storage/partition/feed_messages.h"

namespace weir::partition {
namespace {

constexpr size_t kReadBytes = 1 << 20;
constexpr size_t kReadLeast = 16 << 10;
// Records in memory here: queued, or being read. For one stream, and for all of them.
constexpr size_t kStreamBytes = 4 << 20;
constexpr size_t kAllStreamsBytes = 64 << 20;
// A high watermark waits this long for records that carry it. Nobody waits for it but consumers of
// a follower; under load it costs no message of its own.
constexpr Duration kHighWatermarkWait = std::chrono::milliseconds(5);
// What holds a throttled feed back may end otherwise than by time.
constexpr Duration kThrottleLook = std::chrono::milliseconds(500);
// A feed that has met a corrupt range reads again after this long.
constexpr Duration kRepairLook = std::chrono::milliseconds(250);

// In sync it is never throttled: the producers wait for it.
bool IsThrottled(const Feed& feed, const Partition& partition) {
  const PartitionState& state = partition.state();
  return state.throttled_as_leader && !state.assignment.isr.contains(feed.follower);
}

LeaderNews NewsOf(const Partition& partition) {
  return {.high_watermark = partition.high_watermark(),
          .log_start = partition.log()->start(),
          .clean_everywhere = partition.clean_everywhere()};
}

}  // namespace

FeedPump::FeedPump(host::Host host, FeedSender* sender,
                   std::function<Partition*(const PartitionId&)> find, const size_t* streams,
                   ByteRate* throttle, LeaderFeeds::RecordsSent sent)
    : host_(host),
      sender_(sender),
      find_(std::move(find)),
      streams_(streams),
      throttle_(throttle),
      sent_(std::move(sent)),
      throttle_timer_(host.strand, [this] { PumpHeldBack(); }),
      tell_timer_(host.strand, [this] { TellNews(); }) {}

void FeedPump::Begin(Feed& feed, Partition& partition) {
  feed.is_fed = true;
  feed.told = NewsOf(partition);
  node::v1::FromLeader message = NewsMessage(feed.name, feed.told);
  message.mutable_high_watermark()->set_committed_end(partition.feeds().CommittedEnd().value());
  message.mutable_high_watermark()->set_takes_frames(true);
  sender_->Send(message);
  Pump(feed, partition);
}

void FeedPump::Moved(Feed& feed) {
  if (Partition* partition = LeadingOf(feed)) Pump(feed, *partition);
}

void FeedPump::AskForAck(Feed& feed) {
  if (LeadingOf(feed) == nullptr) return;
  node::v1::FromLeader message = NewsMessage(feed.name, feed.told);
  message.mutable_high_watermark()->set_asks_for_ack(true);
  sender_->Send(message);
}

void FeedPump::Acknowledged(Feed& feed, Offset end) {
  credit_.Acknowledged(feed.share, end);
  Moved(feed);
  ServeLine();
}

int64_t FeedPump::QueueProgress(const Feed& feed) const {
  return feed.is_waiting_for_room ? credit_.acknowledged()
                                  : credit_.AcknowledgedAheadOf(feed.share);
}

// What was sent of it is the follower's to drop.
void FeedPump::End(Feed& feed) {
  feed.is_fed = false;
  credit_.Acknowledged(feed.share, Offset::Max());
  ServeLineSoon();
}

Partition* FeedPump::LeadingOf(const Feed& feed) const {
  if (!sender_->is_open() || !feed.is_fed) return nullptr;
  Partition* partition = find_(feed.name.partition);
  return partition && partition->leads() ? partition : nullptr;
}

bool FeedPump::HasRoom() const {
  const size_t most = std::clamp(kAllStreamsBytes / *streams_, kReadBytes, kStreamBytes);
  return sender_->queued_bytes() + credit_.reading() + kReadBytes <= most;
}

void FeedPump::Pump(Feed& feed, Partition& partition) {
  if (feed.is_reading || feed.is_waiting_for_room || feed.is_held_back) return;
  if (!partition.feeds().HasFrom(feed.next)) {
    if (feed.told.IsOlderThan(NewsOf(partition))) TellNewsSoon(feed);
    return;
  }
  if (HoldBack(feed, partition)) return;
  const bool has_credit = credit_.HasRoomFor(feed.share);
  // Who has taken its part of the credit goes on with its next acknowledgement.
  if (feed.share.bytes() > 0 && !has_credit) return;
  // Fair: who comes while others wait stands behind them.
  if (line_.empty() && has_credit && HasRoom()) return Serve(feed, partition);
  line_.Add(feed.shared_from_this());
}

// In turn, for as long as there is room and credit.
void FeedPump::ServeLine() {
  while (sender_->is_open() && !line_.empty() && HasRoom()) {
    const std::shared_ptr<Feed> feed = line_.First();
    if (!feed) return;
    const bool has_credit = credit_.HasRoomFor(feed->share);
    if (feed->share.bytes() == 0 && !has_credit) return;
    line_.TakeFirst();
    Partition* partition = LeadingOf(*feed);
    if (!partition || !has_credit || !partition->feeds().HasFrom(feed->next)) continue;
    if (!HoldBack(*feed, *partition)) Serve(*feed, *partition);
  }
}

void FeedPump::ServeLineSoon() {
  if (!line_.empty()) host_.strand.Post(lifetime_.Bind([this] { ServeLine(); }));
}

void FeedPump::Serve(Feed& feed, Partition& partition) {
  const size_t bytes = std::clamp(credit_.PartOfLeft(), kReadLeast, kReadBytes);
  auto tail = partition.feeds().InMemory(feed.next, bytes);
  if (!tail) return Read(feed, partition, bytes);
  if (IsThrottled(feed, partition)) {
    throttle_->Take(static_cast<int64_t>(SizeOf(tail->records)), host_.clock.Now());
  }
  SendData(feed, partition, std::move(tail->records), tail->end);
  Pump(feed, partition);
}

// One batch may be larger than `bytes`: room is taken for as much as may come.
void FeedPump::Read(Feed& feed, Partition& partition, size_t bytes) {
  feed.is_reading = true;
  feed.throttle_bytes = IsThrottled(feed, partition) ? static_cast<int64_t>(bytes) : 0;
  throttle_->Take(feed.throttle_bytes, host_.clock.Now());
  credit_.BeginRead(kReadBytes);
  // Given back even where the log, and the callback with it, goes before it has read.
  std::shared_ptr<void> room(nullptr, lifetime_.Bind([this](void*) {
    credit_.EndRead(kReadBytes);
    ServeLineSoon();
  }));
  partition.feeds().Read(
      feed.next, bytes,
      lifetime_.Bind([this, held = feed.shared_from_this(), room = std::move(room)](
                         Result<Bytes> read) { HasRead(*held, std::move(read)); }));
}

void FeedPump::HasRead(Feed& feed, Result<Bytes> read) {
  feed.is_reading = false;
  if (feed.throttle_bytes > 0) {
    const int64_t size = read ? static_cast<int64_t>(read->size()) : 0;
    throttle_->Take(size - feed.throttle_bytes, host_.clock.Now());
  }
  Partition* partition = LeadingOf(feed);
  if (!partition) return;
  const auto end = read ? EndOfBatches(read->view()) : std::nullopt;
  if (end && *end > feed.next) {
    SendData(feed, *partition, {std::move(*read)}, *end);
    return Pump(feed, *partition);
  }
  if (!read) {
    LOG_EVERY_T(WARNING, 10) << "cannot feed " << feed.name.partition << ": " << read.error();
  }
  // The follower stays, because only who follows can supply the front of the corrupt range.
  if (!read && read.error().kind == Error::Kind::kCorrupt) {
    feed.is_reading = true;
    host_.strand.RunAt(host_.clock.Now() + kRepairLook,
                       lifetime_.Bind([this, held = feed.shared_from_this()] {
                         held->is_reading = false;
                         Moved(*held);
                       }));
    return;
  }
  // What it needs is gone meanwhile, or cannot be read: it follows anew, and hears why.
  partition->feeds().Unfollow(feed.follower, &feed);
  feed.OnStopped();
}

void FeedPump::SendData(Feed& feed, const Partition& partition, Pieces records, Offset end) {
  feed.told = NewsOf(partition);
  const FeedEntry entry{feed.name, std::exchange(feed.next, end), feed.told};
  credit_.Sent(feed.share, end, SizeOf(records));
  sent_(feed.name.partition, feed.follower, SizeOf(records));
  sender_->Add(entry, std::move(records));
  // News that would soon need a packet of their own travel with these records.
  if (!to_be_told_.empty() && host_.clock.Now() >= news_since_ + kHighWatermarkWait / 2) TellNews();
}

bool FeedPump::HoldBack(Feed& feed, const Partition& partition) {
  if (!IsThrottled(feed, partition)) return false;
  const Instant now = host_.clock.Now();
  if (throttle_->IsReady(now)) return false;
  if (held_back_.empty()) throttle_timer_.Set(std::min(throttle_->ReadyAt(), now + kThrottleLook));
  held_back_.Add(feed.shared_from_this());
  return true;
}

void FeedPump::PumpHeldBack() {
  for (const std::shared_ptr<Feed>& feed : held_back_.TakeAll()) Moved(*feed);
}

// Once for all that moves meanwhile; what carries records tells it anyway.
void FeedPump::TellNewsSoon(Feed& feed) {
  if (to_be_told_.empty()) {
    news_since_ = host_.clock.Now();
    tell_timer_.Set(news_since_ + kHighWatermarkWait);
  }
  to_be_told_.Add(feed.shared_from_this());
}

void FeedPump::TellNews() {
  tell_timer_.Set(Instant::Never());
  for (const std::shared_ptr<Feed>& feed : to_be_told_.TakeAll()) {
    Partition* partition = LeadingOf(*feed);
    if (!partition || feed->is_reading || feed->is_waiting_for_room) continue;
    if (feed->told.IsOlderThan(NewsOf(*partition))) SendNews(*feed, *partition);
  }
}

void FeedPump::SendNews(Feed& feed, const Partition& partition) {
  feed.told = NewsOf(partition);
  sender_->Add({feed.name, feed.next, feed.told}, {});
}

}  // namespace weir::partition
