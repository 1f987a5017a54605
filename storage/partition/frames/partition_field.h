// SPDX-License-Identifier: Apache-2.0
// The first two fields of every entry in a frame: the topic id and the partition. Pure.
#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::partition {

inline void WritePartition(const PartitionId& id, codec::Writer& out) {
  out.Run({reinterpret_cast<const char*>(id.topic.bytes.data()), id.topic.bytes.size()});
  out.Fixed(id.index.value());
}

inline PartitionId ReadPartition(codec::Reader& in) {
  const TopicId topic = TopicId::FromBytes(in.Run(sizeof(TopicId))).value_or(TopicId());
  return {topic, PartitionIndex(in.Fixed<int32_t>())};
}

}  // namespace weir::partition
