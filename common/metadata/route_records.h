// SPDX-License-Identifier: Apache-2.0
// Routes as records of the metadata log, and back. Pure.
#pragma once

#include <string>

#include "common/metadata/route.h"
#include "proto/metadata/records.pb.h"

namespace weir::metadata {

v1::Record ToRecord(const Route& route);
v1::Record ToRemoveRouteRecord(const std::string& name);
Route FromRecord(const v1::RouteRecord& record);
bool IsWellFormed(const v1::RouteRecord& record);

v1::RouteRecord::Skip ToRecord(const RouteSkip& skip);
RouteSkip FromRecord(const v1::RouteRecord::Skip& record);
bool IsWellFormed(const v1::RouteRecord::Skip& record);

}  // namespace weir::metadata
