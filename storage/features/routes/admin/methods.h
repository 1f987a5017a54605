// SPDX-License-Identifier: Apache-2.0
// The methods of weir.admin.v1.Routes, as coroutines.
#pragma once

#include "proto/admin/routes.pb.h"
#include "storage/features/routes/admin/route_directory.h"

namespace weir::route_admin {

namespace v1 = admin::v1;

template <class Response>
using Call = host::Task<Answer<Response>>;

Call<v1::CreateRouteResponse> CreateRoute(RouteDirectory routes, host::Caller caller,
                                          v1::CreateRouteRequest request);
Call<v1::PauseRouteResponse> PauseRoute(RouteDirectory routes, host::Caller caller,
                                        v1::PauseRouteRequest request);
Call<v1::ResumeRouteResponse> ResumeRoute(RouteDirectory routes, host::Caller caller,
                                          v1::ResumeRouteRequest request);
Call<v1::SkipRouteRecordsResponse> SkipRouteRecords(RouteDirectory routes, host::Caller caller,
                                                    v1::SkipRouteRecordsRequest request);
Call<v1::SetRouteOwnerResponse> SetRouteOwner(RouteDirectory routes, host::Caller caller,
                                              v1::SetRouteOwnerRequest request);
Call<v1::DeleteRouteResponse> DeleteRoute(RouteDirectory routes, host::Caller caller,
                                          v1::DeleteRouteRequest request);

Call<v1::GetRouteResponse> GetRoute(RouteDirectory routes, host::Caller caller,
                                    v1::GetRouteRequest request);
Call<v1::ListRoutesResponse> ListRoutes(RouteDirectory routes, host::Caller caller,
                                        v1::ListRoutesRequest request);

Call<v1::TestRouteResponse> TestRoute(RouteDirectory routes, host::Caller caller,
                                      v1::TestRouteRequest request);

}  // namespace weir::route_admin
