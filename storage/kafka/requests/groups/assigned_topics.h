// SPDX-License-Identifier: Apache-2.0
// The description of a group names the topics that the coordinator has assigned to its members.
#pragma once

#include <set>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

// Replaces the description by a denial unless the caller may describe all those topics.
inline void AuthorizeAssignedTopics(const RequestAccess& access, const metadata::Image& image,
                                    Answer<group::Description>& described) {
  if (!described) return;
  std::set<TopicId> topics;
  for (const group::Description::Member& member : described->members) {
    for (const PartitionId& partition : member.assigned) topics.insert(partition.topic);
    for (const PartitionId& partition : member.target) topics.insert(partition.topic);
  }
  for (const TopicId& id : topics) {
    const metadata::Topic* topic = image.topics.Find(id);
    if (topic == nullptr || access.Topic(AclOperation::kDescribe, topic->name)) continue;
    described = Refuse(ErrorCode::kTopicAuthorizationFailed,
                       "not authorized: DESCRIBE on every topic that the group reads");
    return;
  }
}

}  // namespace weir::kafka
