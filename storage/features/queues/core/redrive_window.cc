// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/redrive_window.h"

#include <sstream>

#include "common/base/concat.h"

namespace weir::queues {

std::string EncodeWindow(const RedriveWindow& window, const TopicId& topic, Offset position) {
  return Concat(window.producer.value(), " ", window.start.value(), " ", window.end.value(), " ",
                window.leader_epoch.value(), " ", topic.ToString(), " ", position.value());
}

std::optional<RedriveWindow> DecodeWindow(const std::string& metadata, const TopicId& topic,
                                          Offset position) {
  int64_t producer = -1;
  int64_t start = 0;
  int64_t end = 0;
  int32_t epoch = 0;
  std::istringstream(metadata) >> producer >> start >> end >> epoch;
  const RedriveWindow window{ProducerId(producer), Offset(start), Offset(end), LeaderEpoch(epoch)};
  const bool is_valid = producer >= 0 && start >= 0 && window.start <= position &&
                        position < window.end && end - start <= RedriveWindow::kOffsetsMax &&
                        metadata == EncodeWindow(window, topic, position);
  return is_valid ? std::optional(window) : std::nullopt;
}

}  // namespace weir::queues
