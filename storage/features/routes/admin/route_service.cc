// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/admin/route_service.h"

#include <utility>

#include "common/api/selection.h"
#include "storage/features/routes/admin/methods.h"
#include "storage/features/search/calls.h"

namespace weir::route_admin {

host::Methods RouteMethods(Dependencies dependencies) {
  using record_service::MethodOf;
  const RouteDirectory routes(std::move(dependencies));
  return api::WithSelection({{kCreateMethod, MethodOf(routes, CreateRoute)},
                             {kPauseMethod, MethodOf(routes, PauseRoute)},
                             {kResumeMethod, MethodOf(routes, ResumeRoute)},
                             {kSkipMethod, MethodOf(routes, SkipRouteRecords)},
                             {kDeleteMethod, MethodOf(routes, DeleteRoute)},
                             {kGetMethod, MethodOf(routes, GetRoute)},
                             {kListMethod, MethodOf(routes, ListRoutes)},
                             {kTestMethod, MethodOf(routes, TestRoute)}});
}

}  // namespace weir::route_admin
