// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/requirement.h"

#include <utility>

#include "common/base/excerpt.h"
#include "common/edge/refusal_status.h"
#include "common/security/identity.h"

namespace weir::access {
namespace {

using host::CallStatus;
using security::Operation;
using security::Resource;

// The longest string of Kafka's protocol, and so the longest name of any resource.
constexpr size_t kResourceNameBytesMax = 32'767;
// A status travels in a header, whose size is limited.
constexpr size_t kHintBytesMax = 256;

CallStatus AclsNotLoaded() {
  return edge::ToStatus({ErrorCode::kBrokerNotAvailable,
                         "this process has not loaded the ACLs of a cluster yet; until then it "
                         "serves only the users in --super_users"});
}

// Another thread may know the topic already, so the call must not go on unchecked.
CallStatus UnknownTopicId(const AccessControl& access, const TopicId& id) {
  if (!access.is_enforcing()) return CallStatus::Ok();
  if (!access.is_loaded()) return AclsNotLoaded();
  return edge::ToStatus(
      {ErrorCode::kUnknownTopicId,
       "no topic has the id " + id.ToString() + "; it may have been deleted: locate it by name"});
}

CallStatus Denial(const host::Caller& caller, Operation operation, Resource resource,
                  bool shows_name) {
  edge::Hints hints = {{"principal", Excerpt(IdentityOf(caller).principal, kHintBytesMax)},
                       {"operation", std::string(NameOf(operation))},
                       {"resource_type", std::string(NameOf(resource.type))}};
  std::string message = hints["principal"] + " is not allowed to " + hints["operation"] + " ";
  if (resource.type == security::ResourceType::kCluster) {
    message += "the cluster";
  } else if (shows_name) {
    message += hints["resource_type"] + " '" + Excerpt(resource.name, kHintBytesMax) + "'";
  } else {
    message += "that " + hints["resource_type"];
  }
  if (shows_name) hints["resource"] = Excerpt(resource.name, kHintBytesMax);
  return edge::ToStatus({DenialCodeOf(resource.type), std::move(message)}, hints);
}

}  // namespace

CallStatus Authorize(AccessControl& access, const metadata::Image& image,
                     const host::Caller& caller, std::string_view action,
                     const Requirement& requirement) {
  if (!access.is_enabled()) return CallStatus::Ok();
  if (requirement.name.size() > kResourceNameBytesMax) {
    return edge::ToStatus({ErrorCode::kInvalidRequest, "a name has at most 32767 bytes"});
  }
  if (requirement.or_on_cluster &&
      access.TryAuthorize(caller, action, *requirement.or_on_cluster, Resource::Cluster())) {
    return CallStatus::Ok();
  }
  Resource resource{requirement.type, requirement.name};
  if (requirement.topic_id) {
    const metadata::Topic* topic = image.topics.Find(*requirement.topic_id);
    if (topic == nullptr) return UnknownTopicId(access, *requirement.topic_id);
    resource.name = topic->name;
  }
  const Operation operation = requirement.operation;
  const Answer<void> allowed = operation == Operation::kIdempotentWrite
                                   ? access.AuthorizeIdempotentWrite(caller, action)
                                   : access.Authorize(caller, action, operation, resource);
  if (allowed) return CallStatus::Ok();
  if (!access.is_loaded()) return AclsNotLoaded();
  return Denial(caller, operation, resource,
                !requirement.topic_id || MayDescribe(access, caller, resource));
}

CallStatus AuthorizeAll(AccessControl& access, const metadata::Image& image,
                        const host::Caller& caller, std::string_view action,
                        const Requirements& requirements) {
  for (const Requirement& requirement : requirements) {
    CallStatus status = Authorize(access, image, caller, action, requirement);
    if (!status.ok()) return status;
  }
  return CallStatus::Ok();
}

}  // namespace weir::access
