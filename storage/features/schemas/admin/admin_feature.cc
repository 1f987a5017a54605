// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/admin/admin_feature.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/edge/methods.h"
#include "storage/features/schemas/admin/schema_service.h"

namespace weir::registry {
namespace {

using admin::v1::Schemas;

// An alias or an id decides which subject a request is about, so the methods authorize.
constexpr std::pair<std::string_view, access::MethodRule> kAdminRules[] = {
    {Schemas::kRegisterSchema, access::kCheckedPerItem},
    {Schemas::kLookUpSchema, access::kCheckedPerItem},
    {Schemas::kTestCompatibility, access::kCheckedPerItem},
    {Schemas::kGetSchema, access::kCheckedPerItem},
    {Schemas::kGetSchemaVersion, access::kCheckedPerItem},
    {Schemas::kListSubjects, access::kCheckedPerItem},
    {Schemas::kListSchemaVersions, access::kCheckedPerItem},
    {Schemas::kListSchemaContexts, access::kCheckedPerItem},
    {Schemas::kDeleteSchemas, access::kCheckedPerItem},
    {Schemas::kGetSchemaSettings, access::kCheckedPerItem},
    {Schemas::kUpdateSchemaSettings, access::kCheckedPerItem},
};

template <class Request, class Response>
host::Methods::value_type Served(rpc::Method<Request, Response> method, Registry& registry,
                                 Call<Response> (*run)(Registry*, host::Caller, Request)) {
  const auto serve = [&registry, run](const host::Caller& caller, Request request,
                                      edge::Respond<Response> respond) {
    auto finish = [respond = std::move(respond)](Outcome<Response> outcome) mutable {
      if (outcome) return respond(host::CallStatus::Ok(), *std::move(outcome));
      respond(edge::ToStatus(RefusalOf(outcome.error()), outcome.error().hints), {});
    };
    host::Spawn<Outcome<Response>>(run(&registry, caller, std::move(request)), std::move(finish));
  };
  return {method.name, edge::Unary<Request, Response>(serve)};
}

}  // namespace

host::Methods AdminFeature::ClientMethods() {
  return {Served(Schemas::kRegisterSchema, registry_, RegisterSchema),
          Served(Schemas::kLookUpSchema, registry_, LookUpSchema),
          Served(Schemas::kTestCompatibility, registry_, TestCompatibility),
          Served(Schemas::kGetSchema, registry_, GetSchema),
          Served(Schemas::kGetSchemaVersion, registry_, GetSchemaVersion),
          Served(Schemas::kListSubjects, registry_, ListSubjects),
          Served(Schemas::kListSchemaVersions, registry_, ListSchemaVersions),
          Served(Schemas::kListSchemaContexts, registry_, ListSchemaContexts),
          Served(Schemas::kDeleteSchemas, registry_, DeleteSchemas),
          Served(Schemas::kGetSchemaSettings, registry_, GetSchemaSettings),
          Served(Schemas::kUpdateSchemaSettings, registry_, UpdateSchemaSettings)};
}

access::RuleTable AdminFeature::AccessRules() const { return kAdminRules; }

}  // namespace weir::registry
