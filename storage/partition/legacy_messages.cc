// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/legacy_messages.h"

#include <optional>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/codec/payload.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/feed_messages.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/frames/feed_frame.h"
#include "storage/partition/proto_ids.h"

namespace weir::partition {

Pieces LegacyMessageOf(const FeedEntry& entry, Pieces records) {
  const node::v1::FromLeader header = records.empty()
                                          ? NewsMessage(entry.follow, entry.news)
                                          : DataMessage(entry.follow, entry.offset, entry.news);
  return codec::WithPayload(header, node::v1::FromLeader::kRecordsFieldNumber, std::move(records));
}

node::v1::FromFollower LegacyMessageOf(const Ack& ack) {
  node::v1::FromFollower message;
  node::v1::Ack& out = *message.mutable_ack();
  PutId(ack.partition, &out);
  out.set_leader_epoch(ack.epoch.value());
  out.set_appended(ack.appended.value());
  out.set_flushed(ack.flushed.value());
  out.set_log_start(ack.log_start.value());
  out.set_clean_end(ack.clean_end.value());
  out.set_corrupt_end(ack.corrupt_end.value());
  return message;
}

std::optional<FeedEntry> EntryOf(const node::v1::Data& data) {
  const std::optional<PartitionId> id = IdOf(data);
  if (!id) return std::nullopt;
  return FeedEntry{.follow = {*id, LeaderEpoch(data.leader_epoch()), data.follow_id()},
                   .offset = Offset(data.offset()),
                   .news = {.high_watermark = Offset(data.high_watermark()),
                            .log_start = Offset(data.log_start()),
                            .clean_everywhere = Offset(data.clean_everywhere())}};
}

std::optional<Ack> EntryOf(const node::v1::Ack& ack) {
  const std::optional<PartitionId> id = IdOf(ack);
  if (!id) return std::nullopt;
  return Ack{.partition = *id,
             .epoch = LeaderEpoch(ack.leader_epoch()),
             .appended = Offset(ack.appended()),
             .flushed = Offset(ack.flushed()),
             .log_start = Offset(ack.log_start()),
             .clean_end = Offset(ack.clean_end()),
             .corrupt_end = Offset(ack.corrupt_end())};
}

}  // namespace weir::partition
