// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/frames/feed_frame.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/codec/payload.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/partition_field.h"

namespace weir::partition {
namespace {

constexpr size_t kFeedEntryBytes = 68;

FeedEntry ReadFeedEntry(codec::Reader& in) {
  return {.follow = {.partition = ReadPartition(in),
                     .epoch = LeaderEpoch(in.Fixed<int32_t>()),
                     .follow_id = in.Fixed<int64_t>()},
          .offset = Offset(in.Fixed<int64_t>()),
          .news = {.high_watermark = Offset(in.Fixed<int64_t>()),
                   .log_start = Offset(in.Fixed<int64_t>()),
                   .clean_everywhere = Offset(in.Fixed<int64_t>())}};
}

Bytes Unpinned(Bytes records) {
  if (records.empty()) return {};
  if (records.size() >= records.pinned_bytes() / 2) return records;
  return Bytes::FromString(records.ToString());
}

}  // namespace

void FeedFrame::Add(const FeedEntry& entry, Pieces records) {
  const size_t size = SizeOf(records);
  codec::Writer out(header_.mutable_frame());
  WritePartition(entry.follow.partition, out);
  out.Fixed(entry.follow.epoch.value());
  out.Fixed(entry.follow.follow_id);
  out.Fixed(entry.offset.value());
  out.Fixed(entry.news.high_watermark.value());
  out.Fixed(entry.news.log_start.value());
  out.Fixed(entry.news.clean_everywhere.value());
  out.Fixed(static_cast<uint32_t>(size));
  records_bytes_ += size;
  if (records_.empty()) {
    records_ = std::move(records);
    return;
  }
  for (Bytes& piece : records) records_.push_back(std::move(piece));
}

Pieces FeedFrame::Take() {
  Pieces message = codec::WithPayload(header_, node::v1::FromLeader::kRecordsFieldNumber,
                                      std::exchange(records_, {}));
  header_.mutable_frame()->clear();
  records_bytes_ = 0;
  return message;
}

std::optional<std::vector<ReceivedEntry>> DecodeFeedFrame(const node::v1::FromLeader& header,
                                                          const Bytes& records) {
  if (header.frame().size() % kFeedEntryBytes != 0) return std::nullopt;
  std::vector<ReceivedEntry> entries;
  entries.reserve(header.frame().size() / kFeedEntryBytes);
  size_t position = 0;
  for (codec::Reader in(header.frame()); !in.rest().empty();) {
    const FeedEntry entry = ReadFeedEntry(in);
    const size_t size = in.Fixed<uint32_t>();
    if (size > records.size() - position) return std::nullopt;
    entries.push_back({entry, Unpinned(records.Slice(position, size))});
    position += size;
  }
  if (position != records.size()) return std::nullopt;
  return entries;
}

}  // namespace weir::partition
