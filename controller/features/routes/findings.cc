// SPDX-License-Identifier: Apache-2.0
#include "controller/features/routes/findings.h"

#include <map>
#include <sstream>

#include "common/metadata/route.h"
#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

void AddStuckRoute(const HealthReport::StuckRoute& stuck, Findings& findings) {
  std::ostringstream message;
  message << "route " << stuck.route() << " is stuck";
  if (stuck.partition() >= 0) {
    message << " in partition " << stuck.partition() << " of its source";
    if (stuck.partition_count() > 1)
      message << ", and in " << stuck.partition_count() - 1 << " more";
  }
  message << ": " << Legible(stuck.reason()) << ". " << Legible(stuck.next_step());
  AddFinding(findings, Finding::SEVERITY_WARNING, "route_stuck", "routes/" + stuck.route(),
             message);
}

}  // namespace

void FindStuckRoutes(const HealthFacts& facts, Findings& findings) {
  std::map<std::string, HealthReport::StuckRoute> by_route;
  for (const HealthReport& report : facts.reports) {
    for (const auto& stuck : report.stuck_routes()) {
      const metadata::Route* route = facts.image.routes.Find(stuck.route());
      if (route == nullptr || route->is_paused) continue;
      if (route->created_in != LogIndex(stuck.route_created_in())) continue;
      const auto [known, is_first] = by_route.try_emplace(route->name, stuck);
      if (is_first) continue;
      const int32_t count = known->second.partition_count() + stuck.partition_count();
      if (stuck.partition() < known->second.partition()) known->second = stuck;
      known->second.set_partition_count(count);
    }
  }
  for (const auto& [name, stuck] : by_route) AddStuckRoute(stuck, findings);
}

}  // namespace weir::service
