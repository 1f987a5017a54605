// SPDX-License-Identifier: Apache-2.0
// A transaction hangs when it is open in a partition and no coordinator will send a marker there,
// as after an unclean election that lost the marker. A log knows producer ids but no transactional
// ids, so its leader has to ask all coordinators. One strand.
#pragma once

#include <string>
#include <vector>

#include "common/host/task.h"
#include "storage/coordinator/desk.h"
#include "storage/coordinator/peers.h"

namespace weir::coordinator {

// As a partition's leader sees it. It compares unequal once its producer has written again.
struct OpenTransaction {
  PartitionId partition;
  records::ProducerLife producer;
  Offset first;
  // Of the producer's last batch; -1: the log has forgotten it.
  Offset last;
  bool operator==(const OpenTransaction&) const = default;
};

struct HangingTransaction {
  OpenTransaction open;
  // Empty: no coordinator knows the producer.
  std::string transactional_id;
};

// Those of `open` that no coordinator will end. Fails unless all coordinators answer. A transaction
// may also have ended normally during the call: it hangs only if it is still open afterwards.
host::Task<Answer<std::vector<HangingTransaction>>> FindHanging(Peers* peers,
                                                                std::vector<OpenTransaction> open);

// The coordinators' side of that.
host::Task<Answer<node::v1::FindProducersResponse>> FindProducers(
    Desk* desk, node::v1::FindProducersRequest request);

}  // namespace weir::coordinator
