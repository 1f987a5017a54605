// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/admin/route_service.h"

#include <utility>

#include "common/api/selection.h"
#include "common/edge/serve.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"

namespace weir::route_admin {

host::Methods RouteMethods(const storage::ShardCore& core) {
  const RouteDirectory routes(core);
  return api::WithSelection(
      {edge::Serve(admin::v1::Routes::kCreateRoute, routes, CreateRoute),
       edge::Serve(admin::v1::Routes::kPauseRoute, routes, PauseRoute),
       edge::Serve(admin::v1::Routes::kResumeRoute, routes, ResumeRoute),
       edge::Serve(admin::v1::Routes::kSkipRouteRecords, routes, SkipRouteRecords),
       edge::Serve(admin::v1::Routes::kSetRouteOwner, routes, SetRouteOwner),
       edge::Serve(admin::v1::Routes::kDeleteRoute, routes, DeleteRoute),
       edge::Serve(admin::v1::Routes::kGetRoute, routes, GetRoute),
       edge::Serve(admin::v1::Routes::kListRoutes, routes, ListRoutes),
       edge::Serve(admin::v1::Routes::kTestRoute, routes, TestRoute)});
}

}  // namespace weir::route_admin
