// SPDX-License-Identifier: Apache-2.0
// DescribeAcls, CreateAcls and DeleteAcls.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/security/admin/acl_search.h"
#include "common/security/admin/messages.h"
#include "common/security/admin/names.h"
#include "proto/admin/security.pb.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/security/mirror_echoes.h"
#include "storage/kafka/requests/security/refusals.h"
#include "storage/kafka/schema/create_acls.h"
#include "storage/kafka/schema/delete_acls.h"
#include "storage/kafka/schema/describe_acls.h"

namespace weir::kafka {
namespace {

using security::Acl;
using security::AclFilter;

// The numbers that only a filter can have.
constexpr int8_t kAnyValue = 1;
constexpr int8_t kMatchPattern = 2;
// What the admin API takes in one call.
constexpr size_t kAclBatchMax = 1'000;
// Kafka reports a removed ACL under every filter that matches it. The limit keeps a request of
// equal filters from multiplying the response.
constexpr size_t kReportsPerAclMax = 4;

template <class Api>
Answer<void> AdmitAclRequest(const Broker& broker, const Call<Api>& call, AclOperation operation) {
  if (broker.access->is_enabled()) return RequestAccess(broker, call).Cluster(operation);
  return Refuse(ErrorCode::kSecurityDisabled,
                "authorization is off on this node: start the controllers and nodes with "
                "--authorization=log or --authorization=enforce");
}

template <class Wire>
Answer<AclFilter> AclFilterIn(const Wire& wire) {
  const AclFilter filter{.resource_type = security::ResourceTypeOf(wire.resource_type_filter),
                         .pattern_type = security::PatternTypeOf(wire.pattern_type_filter),
                         .resource_name = std::optional<std::string>(wire.resource_name_filter),
                         .matches_by_resource = wire.pattern_type_filter == kMatchPattern,
                         .principal = std::optional<std::string>(wire.principal_filter),
                         .host = std::optional<std::string>(wire.host_filter),
                         .operation = security::OperationOf(wire.operation),
                         .permission = security::PermissionOf(wire.permission_type),
                         .excludes_subjects = true};
  const bool is_known = (filter.resource_type || wire.resource_type_filter == kAnyValue) &&
                        filter.resource_type != security::ResourceType::kSubject &&
                        (filter.pattern_type || filter.matches_by_resource ||
                         wire.pattern_type_filter == kAnyValue) &&
                        (filter.operation || wire.operation == kAnyValue) &&
                        (filter.permission || wire.permission_type == kAnyValue);
  if (is_known) return filter;
  return Refuse(ErrorCode::kInvalidRequest,
                "the filter has an unknown resource type, pattern type, operation or permission");
}

Answer<Acl> AclIn(const CreateAclsRequest::Creation& creation) {
  // Validation refuses the numbers that are not members of these enums.
  Acl acl{.resource_type = static_cast<security::ResourceType>(creation.resource_type),
          .pattern_type = static_cast<security::PatternType>(creation.resource_pattern_type),
          .resource_name = std::string(creation.resource_name),
          .principal = std::string(creation.principal),
          .host = std::string(creation.host),
          .operation = static_cast<security::Operation>(creation.operation),
          .permission = static_cast<security::Permission>(creation.permission_type)};
  if (acl.resource_type == security::ResourceType::kSubject) {
    return Refuse(ErrorCode::kInvalidRequest, "create an ACL on a subject with the weir command");
  }
  RETURN_IF_ERROR(security::ValidateForStorage(acl));
  return acl;
}

// The items of a request: each is refused, or sent to the controller in one of the batches.
template <class Item>
struct AclBatches {
  std::vector<Answer<Item>> items;
  // Indexes into `items`.
  std::vector<std::vector<size_t>> batches;

  void Add(Answer<Item> item) {
    if (item && (batches.empty() || batches.back().size() == kAclBatchMax)) batches.emplace_back();
    if (item) batches.back().push_back(items.size());
    items.push_back(std::move(item));
  }
};

template <class Item, class Wire, class Parse>
std::shared_ptr<const AclBatches<Item>> ReadAclBatches(const std::vector<Wire>& wire, Parse parse) {
  auto read = std::make_shared<AclBatches<Item>>();
  for (const Wire& each : wire) read->Add(parse(each));
  return read;
}

void AddRemovedAcls(const admin::v1::DeleteAclsResponse& deleted, const AclBatches<AclFilter>& read,
                    const std::vector<size_t>& batch, DeleteAclsResponse& response) {
  for (const admin::v1::Acl& message : deleted.removed()) {
    const Answer<Acl> acl = security::FromMessage(message);
    size_t reports = 0;
    for (auto at = batch.begin(); acl && at != batch.end() && reports < kReportsPerAclMax; ++at) {
      if (!read.items[*at]->Matches(*acl)) continue;
      ++reports;
      response.filter_results[*at].matching_acls.push_back(
          {.error_message = std::nullopt,
           .resource_type = static_cast<int8_t>(acl->resource_type),
           .resource_name = message.resource_name(),
           .pattern_type = static_cast<int8_t>(acl->pattern_type),
           .principal = message.principal(),
           .host = message.host(),
           .operation = static_cast<int8_t>(acl->operation),
           .permission_type = static_cast<int8_t>(acl->permission)});
    }
  }
}

// ACLs come sorted by resource, so each resource gets one entry.
void AddDescribedAcl(const Acl& acl, std::vector<DescribeAclsResponse::Resource>& resources) {
  const auto type = static_cast<int8_t>(acl.resource_type);
  const auto pattern = static_cast<int8_t>(acl.pattern_type);
  if (resources.empty() || resources.back().resource_type != type ||
      resources.back().pattern_type != pattern ||
      resources.back().resource_name != acl.resource_name) {
    resources.push_back({type, acl.resource_name, pattern});
  }
  resources.back().acls.push_back({acl.principal, acl.host, static_cast<int8_t>(acl.operation),
                                   static_cast<int8_t>(acl.permission)});
}

}  // namespace

void DescribeAclsApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeAclsApi>> call) {
  const Answer<void> admitted = AdmitAclRequest(broker, *call, AclOperation::kDescribe);
  const Answer<AclFilter> filter =
      admitted ? AclFilterIn(call->request()) : std::unexpected(admitted.error());
  DescribeAclsResponse response;
  Tell(filter, response);
  if (filter) {
    for (const Acl* acl : security::FindAcls(broker.catalog->image().security, *filter)) {
      AddDescribedAcl(*acl, response.resources);
    }
  }
  if (filter && call->request().weir_mirror_cluster) {
    for (const auto copied : {&metadata::Mirror::copied_acls, &metadata::Mirror::copied_members}) {
      AddEchoes(broker.catalog->image(), call->request().weir_mirror_cluster, copied,
                response.weir_echoes);
    }
    auto& roles = response.weir_roles.emplace();
    for (const auto& [name, role] : broker.catalog->image().security.roles) {
      roles.push_back({name, {role.members.begin(), role.members.end()}});
    }
  }
  call->Answer(response);
}

void CreateAclsApi::Serve(Broker& broker, std::shared_ptr<Call<CreateAclsApi>> call) {
  using Created = admin::v1::CreateAclsResponse;
  const auto& creations = call->request().creations;
  const auto admitted =
      WithinLimit(AdmitAclRequest(broker, *call, AclOperation::kAlter), creations.size());
  if (!admitted) {
    return call->Answer(
        {.results = RefuseEach<CreateAclsResponse::Result>(admitted, creations.size())});
  }
  const auto read = ReadAclBatches<Acl>(creations, AclIn);
  auto create = [&broker, call, read](size_t batch, Callback<void(Answer<Created>)> done) {
    admin::v1::CreateAclsRequest request;
    // Kafka stores any name, and tools that reconcile ACLs rely on that.
    request.set_allow_unusual_names(true);
    for (const size_t i : read->batches[batch]) *request.add_acls() = ToMessage(*read->items[i]);
    Ask<Created>(broker, call->caller(), admin::v1::Acls::kCreateAcls, std::move(request),
                 std::move(done));
  };
  auto respond = [call, read](const std::vector<Answer<Created>>& answers) {
    CreateAclsResponse response;
    for (const Answer<Acl>& item : read->items) Tell(item, response.results.emplace_back());
    for (size_t batch = 0; batch < answers.size(); ++batch) {
      for (const size_t i : read->batches[batch]) Tell(answers[batch], response.results[i]);
    }
    call->Answer(response);
  };
  Gather<Answer<Created>>(read->batches.size(), std::move(create), std::move(respond), 1);
}

void DeleteAclsApi::Serve(Broker& broker, std::shared_ptr<Call<DeleteAclsApi>> call) {
  using Deleted = admin::v1::DeleteAclsResponse;
  const auto& filters = call->request().filters;
  const auto admitted =
      WithinLimit(AdmitAclRequest(broker, *call, AclOperation::kAlter), filters.size());
  if (!admitted) {
    return call->Answer(
        {.filter_results = RefuseEach<DeleteAclsResponse::FilterResult>(admitted, filters.size())});
  }
  const auto read = ReadAclBatches<AclFilter>(filters, AclFilterIn<DeleteAclsRequest::Filter>);
  auto remove = [&broker, call, read](size_t batch, Callback<void(Answer<Deleted>)> done) {
    admin::v1::DeleteAclsRequest request;
    for (const size_t i : read->batches[batch]) *request.add_filters() = ToMessage(*read->items[i]);
    Ask<Deleted>(broker, call->caller(), admin::v1::Acls::kDeleteAcls, std::move(request),
                 std::move(done));
  };
  auto respond = [call, read](const std::vector<Answer<Deleted>>& answers) {
    DeleteAclsResponse response;
    for (const auto& item : read->items) Tell(item, response.filter_results.emplace_back());
    for (size_t batch = 0; batch < answers.size(); ++batch) {
      for (const size_t i : read->batches[batch]) Tell(answers[batch], response.filter_results[i]);
      if (answers[batch]) AddRemovedAcls(*answers[batch], *read, read->batches[batch], response);
    }
    call->Answer(response);
  };
  Gather<Answer<Deleted>>(read->batches.size(), std::move(remove), std::move(respond), 1);
}

}  // namespace weir::kafka
