// SPDX-License-Identifier: Apache-2.0
// What the calls about operations and those about rebalances say and read alike. Pure.
#pragma once

#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "proto/admin/operations.pb.h"

namespace weir::service {

// With defaults where it says 0.
inline Answer<metadata::Pace> PaceIn(const admin::v1::Pace& asked) {
  metadata::Pace pace{.bytes_per_second = 50 << 20, .moves_per_node = 4};
  if (asked.bytes_per_second() != 0) pace.bytes_per_second = asked.bytes_per_second();
  if (asked.moves_per_node() != 0) pace.moves_per_node = asked.moves_per_node();
  if (pace.bytes_per_second < 1024) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "the throttle must be 1024 bytes a second or more, not " +
                      std::to_string(pace.bytes_per_second));
  }
  if (pace.moves_per_node < 1 || pace.moves_per_node > 100) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "moves_per_node must be 1 to 100, not " + std::to_string(pace.moves_per_node));
  }
  return pace;
}

inline admin::v1::Pace DescribePace(const metadata::Pace& pace) {
  admin::v1::Pace out;
  out.set_bytes_per_second(pace.bytes_per_second);
  out.set_moves_per_node(pace.moves_per_node);
  return out;
}

// Of a partition that is there.
inline admin::v1::PartitionMove DescribeMove(const metadata::Image& image, const PartitionId& id,
                                             const metadata::Move& move) {
  admin::v1::PartitionMove out;
  out.set_name("topics/" + image.topics.Find(id.topic)->name + "/partitions/" +
               std::to_string(id.index.value()));
  for (NodeId node : move.origin) out.add_origin(node.value());
  for (NodeId node : move.target) out.add_target(node.value());
  out.set_copy_bytes(move.bytes);
  return out;
}

}  // namespace weir::service
