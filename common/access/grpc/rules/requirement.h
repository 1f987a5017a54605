// SPDX-License-Identifier: Apache-2.0
// A permission that a gRPC call or an HTTP request needs, and its check against the ACLs.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/base/ids.h"
#include "common/host/network.h"
#include "common/metadata/image.h"
#include "common/security/acl.h"

namespace weir::access {

struct Requirement {
  security::Operation operation = security::Operation::kAll;
  security::ResourceType type = security::ResourceType::kCluster;
  std::string name;
  // In place of `name`, for a topic that the request names by its id.
  std::optional<TopicId> topic_id = {};
  // This permission on the cluster is enough too.
  std::optional<security::Operation> or_on_cluster = {};

  static Requirement On(security::Resource resource, security::Operation operation) {
    return {operation, resource.type, std::string(resource.name)};
  }
  static Requirement OnTopic(const TopicId& id, security::Operation operation) {
    return {operation, security::ResourceType::kTopic, "", id};
  }
};

// A caller needs all of them.
using Requirements = std::vector<Requirement>;

// Checks a requirement and records the decision under `action`. `image` resolves topic ids. As in
// Kafka, WRITE on any topic does for IDEMPOTENT_WRITE.
//
// PERMISSION_DENIED has the hints principal, operation, resource_type and resource. UNAVAILABLE:
// the ACLs are not loaded yet. UNKNOWN_TOPIC_ID: there is no name to check.
host::CallStatus Authorize(AccessControl& access, const metadata::Image& image,
                           const host::Caller& caller, std::string_view action,
                           const Requirement& requirement);
host::CallStatus AuthorizeAll(AccessControl& access, const metadata::Image& image,
                              const host::Caller& caller, std::string_view action,
                              const Requirements& requirements);

// Whether a listing may show the resource to the caller.
inline bool MayDescribe(const AccessControl& access, const host::Caller& caller,
                        security::Resource resource) {
  return access.Allows(caller, security::Operation::kDescribe, resource);
}

}  // namespace weir::access
