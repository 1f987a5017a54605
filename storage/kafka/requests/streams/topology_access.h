// SPDX-License-Identifier: Apache-2.0
// A member's heartbeat and a group's description both reveal facts about a topology's topics.
#pragma once

#include <string>

#include "storage/coordinator/streams/topology.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

namespace streams = coordinator::streams;

// The denial names no topic, because the caller may not have sent the topology.
inline Answer<void> AuthorizeTopology(const RequestAccess& access,
                                      const streams::Topology& topology) {
  for (const std::string& topic : topology.topics()) {
    if (access.Topic(AclOperation::kDescribe, topic)) continue;
    return Refuse(ErrorCode::kTopicAuthorizationFailed,
                  "not authorized: DESCRIBE on every source, repartition and changelog topic of "
                  "the topology");
  }
  return {};
}

}  // namespace weir::kafka
