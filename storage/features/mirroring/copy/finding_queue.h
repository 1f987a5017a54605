// SPDX-License-Identifier: Apache-2.0
// Sends what a shard's leaders have found to the controller, many partitions in one entry. A
// finding that fails is dropped, because its partition finds it again. One strand.
#pragma once

#include <map>
#include <string>

#include "common/base/callback.h"
#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/link/link.h"

namespace weir::mirror {

using Finding = node::v1::ChangeMirrorRequest::Findings::Finding;

class FindingQueue {
 public:
  // The link outlives it.
  explicit FindingQueue(const Link& link) : link_(link) {}

  void Add(const PartitionId& id, LeaderEpoch epoch, Finding finding);
  // Why the last ones were not accepted; empty if they were.
  const std::string& error() const { return error_; }

 private:
  host::Task<void> SendAll();

  const Link& link_;
  std::map<PartitionId, Finding> unsent_;
  bool is_sending_ = false;
  std::string error_;
  Lifetime lifetime_;
};

}  // namespace weir::mirror
