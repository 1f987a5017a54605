// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/access_rules.h"

#include <set>
#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/routes.pb.h"
#include "proto/node/routing.pb.h"

namespace weir::route {
namespace {

using access::Requirement;
using access::Requirements;
using security::Identity;
using security::Operation;
using security::Resource;

Answer<Requirements> CreateRoute(const Bytes& bytes, const Identity&) {
  return access::rules::Parsed<admin::v1::CreateRouteRequest>(bytes, [](const auto& request) {
    std::set<std::string_view> targets = {request.invalid_target()};
    for (const auto& rule : request.rules()) targets.insert(rule.target());
    targets.erase("");
    Requirements needed = {Requirement::On(Resource::Topic(request.source()), Operation::kRead)};
    for (const std::string_view target : targets) {
      needed.push_back(Requirement::On(Resource::Topic(target), Operation::kWrite));
    }
    return needed;
  });
}

// The method itself checks the source of a route that the request names.
Answer<Requirements> TestRoute(const Bytes& bytes, const Identity&) {
  return access::rules::Parsed<admin::v1::TestRouteRequest>(bytes, [](const auto& request) {
    if (request.topic().empty()) return Requirements();
    return Requirements{Requirement::On(Resource::Topic(request.topic()), Operation::kRead)};
  });
}

// A route's source and owner are not in the requests that name it.
constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
    {admin::v1::Routes::kCreateRoute, access::Clients(CreateRoute)},
    {admin::v1::Routes::kGetRoute, access::kCheckedPerItem},
    {admin::v1::Routes::kListRoutes, access::kCheckedPerItem},
    {admin::v1::Routes::kPauseRoute, access::kCheckedPerItem},
    {admin::v1::Routes::kResumeRoute, access::kCheckedPerItem},
    {admin::v1::Routes::kSkipRouteRecords, access::kCheckedPerItem},
    {admin::v1::Routes::kSetRouteOwner, access::kCheckedPerItem},
    {admin::v1::Routes::kDeleteRoute, access::kCheckedPerItem},
    {admin::v1::Routes::kTestRoute, access::Clients(TestRoute)},
    {node::v1::Routing::kAppendRouted, access::kNodes},
    {node::v1::Routing::kSwapCheckpoint, access::kNodes},
    {node::v1::Routing::kGetRouteProgress, access::kNodes},
};

}  // namespace

access::RuleTable AccessRules() { return kRules; }

}  // namespace weir::route
