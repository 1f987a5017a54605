// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/request_access.h"

#include "storage/kafka/requests/cluster_view.h"

namespace weir::kafka {

std::string_view RequestAccess::api() const {
  constexpr std::string_view kSuffix = "Request";
  const std::string_view name = message_.name;
  return name.substr(0, name.size() - kSuffix.size());
}

Answer<void> RequestAccess::TopicById(AclOperation operation, const Uuid& id) const {
  const auto topic = FindTopic(catalog_.image(), std::nullopt, id);
  // The thread that owns its partitions may already know it, and would serve it unchecked.
  if (!topic && control_.is_enforcing()) return std::unexpected(topic.error());
  if (!topic) return {};
  const auto allowed = Topic(operation, (*topic)->name);
  if (allowed) return {};
  return Refuse(allowed.error().code, "not authorized: " + std::string(NameOf(operation)) +
                                          " on the topic with the id " + id.ToString());
}

Answer<void> RequestAccess::CreateTopic(std::string_view name) const {
  if (TryCluster(AclOperation::kCreate)) return {};
  return Topic(AclOperation::kCreate, name);
}

int32_t RequestAccess::OperationsOnCluster() const {
  if (!Allows(AclOperation::kDescribe, AclResource::Cluster())) return 0;
  return OperationsOn(AclResource::Cluster());
}

bool IsDenial(ErrorCode code) {
  return code == ErrorCode::kTopicAuthorizationFailed ||
         code == ErrorCode::kGroupAuthorizationFailed ||
         code == ErrorCode::kClusterAuthorizationFailed ||
         code == ErrorCode::kTransactionalIdAuthorizationFailed;
}

}  // namespace weir::kafka
