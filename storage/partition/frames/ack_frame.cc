// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/frames/ack_frame.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/ids.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/partition_field.h"

namespace weir::partition {
namespace {

constexpr size_t kAckBytes = 64;

}  // namespace

void AckFrame::Add(const Ack& ack) {
  codec::Writer out(&table_);
  WritePartition(ack.partition, out);
  out.Fixed(ack.epoch.value());
  for (const Offset offset :
       {ack.appended, ack.flushed, ack.log_start, ack.clean_end, ack.corrupt_end}) {
    out.Fixed(offset.value());
  }
}

node::v1::FromFollower AckFrame::Take() {
  node::v1::FromFollower message;
  message.set_frame(table_);
  table_.clear();
  return message;
}

std::optional<std::vector<Ack>> DecodeAckFrame(const node::v1::FromFollower& message) {
  if (message.frame().size() % kAckBytes != 0) return std::nullopt;
  std::vector<Ack> acks;
  acks.reserve(message.frame().size() / kAckBytes);
  for (codec::Reader in(message.frame()); !in.rest().empty();) {
    acks.push_back({.partition = ReadPartition(in),
                    .epoch = LeaderEpoch(in.Fixed<int32_t>()),
                    .appended = Offset(in.Fixed<int64_t>()),
                    .flushed = Offset(in.Fixed<int64_t>()),
                    .log_start = Offset(in.Fixed<int64_t>()),
                    .clean_end = Offset(in.Fixed<int64_t>()),
                    .corrupt_end = Offset(in.Fixed<int64_t>())});
  }
  return acks;
}

}  // namespace weir::partition
