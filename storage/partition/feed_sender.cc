// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/feed_sender.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "common/base/bytes.h"
#include "common/host/call_status.h"
#include "common/host/network.h"
#include "common/host/strand.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/feed_frame.h"
#include "storage/partition/legacy_messages.h"

namespace weir::partition {
namespace {

// A follower copies each entry out of a frame that it shares, so larger ones travel alone.
constexpr size_t kSharedFrameBytesMax = 32 << 10;

}  // namespace

FeedSender::FeedSender(host::Strand& strand, std::shared_ptr<host::Stream> stream)
    : stream_(std::move(stream)), flush_soon_(strand, [this] { Flush(); }) {}

void FeedSender::Add(const FeedEntry& entry, Pieces records) {
  if (!stream_) return;
  if (!uses_frames_) return stream_->Send(LegacyMessageOf(entry, std::move(records)));
  if (frame_.bytes() + SizeOf(records) > kSharedFrameBytesMax) Flush();
  frame_.Add(entry, std::move(records));
  if (frame_.bytes() >= kSharedFrameBytesMax) return Flush();
  flush_soon_.Ask();
}

void FeedSender::Send(const node::v1::FromLeader& message) {
  Flush();
  if (stream_) stream_->Send({Bytes::FromString(message.SerializeAsString())});
}

void FeedSender::Finish(host::CallStatus status) {
  Flush();
  if (stream_) stream_->Finish(std::move(status));
}

void FeedSender::Flush() {
  if (stream_ && !frame_.empty()) stream_->Send(frame_.Take());
}

}  // namespace weir::partition
