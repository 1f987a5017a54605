// SPDX-License-Identifier: Apache-2.0
// Writes and parses the fields of Kafka's frames, in the versions without tagged fields.
#pragma once

#include <glog/logging.h>
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include "bench/lean/protocol.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::bench {

inline constexpr int16_t kNullString = -1;

class FrameWriter {
 public:
  FrameWriter& Int8(int8_t value) { return Fixed(value); }
  FrameWriter& Int16(int16_t value) { return Fixed(value); }
  FrameWriter& Int32(int32_t value) { return Fixed(value); }
  FrameWriter& Int64(int64_t value) { return Fixed(value); }
  FrameWriter& Size(size_t value) { return Int32(static_cast<int32_t>(value)); }
  FrameWriter& String(std::string_view text) {
    Int16(static_cast<int16_t>(text.size()));
    frame_.append(text);
    return *this;
  }
  // An array of one topic, with an array of one partition.
  FrameWriter& OnlyPartition(const PartitionName& partition) {
    return Size(1).String(partition.topic).Size(1).Int32(partition.index);
  }
  std::string Finish(size_t bytes_to_follow = 0) {
    const size_t size = frame_.size() - sizeof(int32_t) + bytes_to_follow;
    codec::StoreBigEndian(static_cast<int32_t>(size), frame_.data());
    return std::move(frame_);
  }

 private:
  template <class T>
  FrameWriter& Fixed(T value) {
    codec::Writer(&frame_).Fixed(value);
    return *this;
  }

  std::string frame_ = std::string(sizeof(int32_t), '\0');
};

class FrameParser {
 public:
  explicit FrameParser(std::string_view frame) : in_(frame) {}
  FrameParser(std::string_view response, int32_t correlation_id) : in_(response) {
    CHECK_EQ(Int32(), correlation_id) << "a response is out of order";
  }
  ~FrameParser() { CHECK(!in_.failed()) << "a frame ends too early"; }

  int16_t Int16() { return in_.Fixed<int16_t>(); }
  int32_t Int32() { return in_.Fixed<int32_t>(); }
  int64_t Int64() { return in_.Fixed<int64_t>(); }
  // Null strings, arrays and records are read as empty.
  size_t Size() { return static_cast<size_t>(std::max(Int32(), 0)); }
  std::string String() {
    return std::string(in_.Run(static_cast<size_t>(std::max<int16_t>(Int16(), 0))));
  }
  std::string_view Batches() { return in_.Run(Size()); }
  void Skip(size_t bytes) { in_.Run(bytes); }
  PartitionName OnlyPartition() {
    CHECK_EQ(Size(), 1u) << "topics";
    std::string topic = String();
    CHECK_EQ(Size(), 1u) << "partitions";
    return {std::move(topic), Int32()};
  }

 private:
  codec::Reader in_;
};

}  // namespace weir::bench
