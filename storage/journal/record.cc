// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/record.h"

#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::journal {
namespace {

constexpr size_t kTopicIdBytes = 16;

bool IsSound(const RecordHead& head) {
  if (head.offset < Offset(0) || head.partition.index < PartitionIndex(0)) return false;
  switch (head.kind) {
    case RecordKind::kAppend:
    case RecordKind::kIdentifier:
      return head.end > head.offset && head.length > 0;
    case RecordKind::kForget:
      return head.length == 0;
  }
  return false;
}

}  // namespace

void RecordHead::Encode(std::string* bytes) const {
  codec::Writer out(bytes);
  out.Fixed(static_cast<uint8_t>(kind));
  out.Run({reinterpret_cast<const char*>(partition.topic.bytes.data()), kTopicIdBytes});
  out.Fixed(partition.index.value());
  out.Fixed(offset.value());
  out.Fixed(end.value());
  out.Fixed(epoch.value());
  out.Fixed(length);
}

std::optional<RecordHead> RecordHead::Decode(std::string_view bytes) {
  codec::Reader in(bytes);
  RecordHead head;
  head.kind = static_cast<RecordKind>(in.Fixed<uint8_t>());
  auto topic = TopicId::FromBytes(in.Run(kTopicIdBytes));
  head.partition.index = PartitionIndex(in.Fixed<int32_t>());
  head.offset = Offset(in.Fixed<int64_t>());
  head.end = Offset(in.Fixed<int64_t>());
  head.epoch = LeaderEpoch(in.Fixed<int32_t>());
  head.length = in.Fixed<uint32_t>();
  if (in.failed() || !topic || !IsSound(head)) return std::nullopt;
  head.partition.topic = *topic;
  return head;
}

}  // namespace weir::journal
