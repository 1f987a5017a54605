// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/admin/route_service.h"

#include <utility>

#include "common/api/selection.h"
#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/methods.h"
#include "storage/features/search/calls.h"

namespace weir::route_admin {

host::Methods RouteMethods(Dependencies dependencies) {
  using record_service::MethodOf;
  const RouteDirectory routes(std::move(dependencies));
  return api::WithSelection(
      {{admin::v1::Routes::kCreateRoute, MethodOf(routes, CreateRoute)},
       {admin::v1::Routes::kPauseRoute, MethodOf(routes, PauseRoute)},
       {admin::v1::Routes::kResumeRoute, MethodOf(routes, ResumeRoute)},
       {admin::v1::Routes::kSkipRouteRecords, MethodOf(routes, SkipRouteRecords)},
       {admin::v1::Routes::kDeleteRoute, MethodOf(routes, DeleteRoute)},
       {admin::v1::Routes::kGetRoute, MethodOf(routes, GetRoute)},
       {admin::v1::Routes::kListRoutes, MethodOf(routes, ListRoutes)},
       {admin::v1::Routes::kTestRoute, MethodOf(routes, TestRoute)}});
}

}  // namespace weir::route_admin
