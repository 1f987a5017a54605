// SPDX-License-Identifier: Apache-2.0
// The offsets of a dead-letter partition that a redrive sends under one producer id. It is stored
// with the position before anything is sent. A batch's producer epoch says where its dead letters
// end, so a target rejects what it has already, whichever node sends it again. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/ids.h"

namespace weir::queues {

struct RedriveWindow {
  static constexpr int64_t kOffsetsMax = INT16_MAX - 1;

  ProducerId producer;
  Offset start;
  Offset end;
  // Of the dead-letter partition. Its log must still reach `end` in this epoch.
  LeaderEpoch leader_epoch;
  bool operator==(const RedriveWindow&) const = default;

  // `next` is from `start` to `end`.
  ProducerEpoch EpochUpTo(Offset next) const {
    return ProducerEpoch(static_cast<int16_t>(next - start));
  }
};

// The metadata of the committed offset `position` in `topic`.
std::string EncodeWindow(const RedriveWindow& window, const TopicId& topic, Offset position);
// Nothing if somebody else has moved the offset, or has copied it from another topic.
std::optional<RedriveWindow> DecodeWindow(const std::string& metadata, const TopicId& topic,
                                          Offset position);

}  // namespace weir::queues
