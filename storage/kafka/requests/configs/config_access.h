// SPDX-License-Identifier: Apache-2.0
// Which ACLs guard the configs of a resource.
#pragma once

#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

// Topics and groups have their own ACLs. All other configs are the cluster's.
inline Answer<void> AuthorizeConfigs(const RequestAccess& access, AclOperation operation,
                                     const ConfigResource& resource) {
  if (resource.type == ResourceType::kTopic) return access.Topic(operation, resource.name);
  if (resource.type == ResourceType::kGroup) return access.Group(operation, resource.name);
  return access.Cluster(operation);
}

}  // namespace weir::kafka
