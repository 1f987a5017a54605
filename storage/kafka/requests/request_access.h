// SPDX-License-Identifier: Apache-2.0
// The ACL checks of one request, recorded under the name of its API. A request authorizes first and
// looks up second, so that a denial does not tell whether the resource exists.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "common/access/authorization/access_control.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/items.h"

namespace weir::kafka {

using AclOperation = security::Operation;
using AclResource = security::Resource;

class RequestAccess {
 public:
  // Both outlive it.
  template <class Api>
  RequestAccess(const Broker& broker, const Call<Api>& call)
      : control_(*broker.access),
        catalog_(*broker.catalog),
        caller_(call.caller()),
        message_(Api::Request::kMessage) {}

  Answer<void> Authorize(AclOperation operation, AclResource resource) const {
    if (!control_.is_enabled()) return {};
    return control_.Authorize(caller_, api(), operation, resource);
  }
  Answer<void> Cluster(AclOperation operation) const {
    return Authorize(operation, AclResource::Cluster());
  }
  Answer<void> Group(AclOperation operation, std::string_view id) const {
    return Authorize(operation, AclResource::Group(id));
  }
  Answer<void> TransactionalId(AclOperation operation, std::string_view id) const {
    return Authorize(operation, AclResource::TransactionalId(id));
  }
  // By its id, unless that is nil; a denial then does not reveal the name. An id that this thread
  // does not know yet has no name to check, and is UNKNOWN_TOPIC_ID, which clients retry.
  Answer<void> Topic(AclOperation operation, std::string_view name, const Uuid& id = {}) const {
    if (!control_.is_enabled()) return {};
    return id.is_nil() ? Authorize(operation, AclResource::Topic(name)) : TopicById(operation, id);
  }
  Answer<void> IdempotentWrite() const { return control_.AuthorizeIdempotentWrite(caller_, api()); }
  // CREATE on the cluster, or on the topic.
  Answer<void> CreateTopic(std::string_view name) const;

  // For a permission on the cluster that makes another check unnecessary.
  bool TryCluster(AclOperation operation) const {
    return control_.TryAuthorize(caller_, api(), operation, AclResource::Cluster());
  }
  // For an optional part of a response. Not recorded.
  bool Allows(AclOperation operation, AclResource resource) const {
    return control_.Allows(caller_, operation, resource);
  }
  // For a listing, which shows what the caller may describe.
  access::ListingFilter FilterOf(security::ResourceType type) const {
    return {control_, caller_, api(), AclOperation::kDescribe, type};
  }

  int32_t OperationsOn(AclResource resource) const {
    return control_.AuthorizedOperations(caller_, resource);
  }
  // None for a caller who may not describe the cluster.
  int32_t OperationsOnCluster() const;

 private:
  std::string_view api() const;
  Answer<void> TopicById(AclOperation operation, const Uuid& id) const;

  access::AccessControl& control_;
  const broker::Catalog& catalog_;
  const host::Caller& caller_;
  const Message& message_;
};

// For a request that needs `operation` on the cluster, and whose response has one error code.
template <class Api>
[[nodiscard]] bool AnswerIfDenied(const Broker& broker, Call<Api>& call, AclOperation operation) {
  const Answer<void> allowed = RequestAccess(broker, call).Cluster(operation);
  if (allowed) return false;
  typename Api::Response response;
  Tell(allowed, response);
  call.Answer(std::move(response));
  return true;
}

// Whether the ACLs caused this error.
bool IsDenial(ErrorCode code);

}  // namespace weir::kafka
