// SPDX-License-Identifier: Apache-2.0
// The commands that change routes. Values.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/metadata/route.h"
#include "controller/decide/request_key.h"

namespace weir::decide {

struct CreateRoute {
  // The decision sets when it was created.
  metadata::Route route;
};

struct SetRoutePaused {
  std::string name;
  // Route::created_in, so that a later route of the same name is left alone.
  LogIndex created_in;
  bool is_paused = false;
};

struct DeleteRoute {
  std::string name;
  LogIndex created_in;
};

struct SkipRouteRecords {
  std::string name;
  LogIndex created_in;
  std::vector<metadata::RouteSkip> skips;
};

struct SetRouteOwner {
  std::string name;
  LogIndex created_in;
  metadata::RouteOwner owner;
};

// One alternative of Command for all of them.
struct ChangeRoute {
  static constexpr bool kIsOfFeature = true;

  using Change =
      std::variant<CreateRoute, SetRoutePaused, DeleteRoute, SkipRouteRecords, SetRouteOwner>;
  Change change;
  std::optional<RequestKey> request_id = {};
  bool validate_only = false;
};

}  // namespace weir::decide
