// SPDX-License-Identifier: Apache-2.0
// A route's rules, from the command line and from files. The cluster checks the patterns.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"
#include "proto/admin/routes.pb.h"

namespace weir::cli {

using RouteRules = google::protobuf::RepeatedPtrField<weir::admin::v1::RouteRule>;

struct RuleArguments {
  // Each is TARGET=PATTERN. A pattern is JSON, or @FILE.
  std::vector<std::string> rules;
  // Rules without a target.
  std::vector<std::string> patterns;
  // A JSON list of {"target": ..., "pattern": ...}.
  std::string file;
};

// In the order of the members.
Result<RouteRules> ReadRules(const RuleArguments& arguments);

}  // namespace weir::cli
