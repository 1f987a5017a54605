// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/route_series.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace weir::route {
namespace {

using telemetry::Sheet;

// A sum that lacks a part would pass for a small lag, so it has no series.
void PutRouteLag(Sheet& sheet, const std::string& route, const std::vector<metrics::Lag>& parts) {
  int64_t sum = 0;
  for (const metrics::Lag& lag : parts) {
    sum += lag.records;
    if (!lag.kind().empty()) sheet.Caveat("weir_route_lag_records", lag.kind(), {{"route", route}});
  }
  if (!std::ranges::all_of(parts, &metrics::Lag::is_known)) return;
  sheet.Gauge("weir_route_lag_records",
              "Records that a route has yet to copy, in the source partitions that it leads.", sum,
              {{"route", route}});
}

void PutRouteSums(Sheet& sheet, const RouteReading& route) {
  for (const auto& [result, count] : {std::pair("matched", route.totals.matched()),
                                      std::pair("unmatched", route.totals.unmatched()),
                                      std::pair("invalid", route.totals.invalid())}) {
    sheet.Counter("weir_route_records_total",
                  "Source records that a route has handled: matched, unmatched, or invalid JSON.",
                  count, {{"route", route.name}, {"result", result}});
  }
  for (const auto& [reason, count] : {std::pair("rejected", route.totals.rejected()),
                                      std::pair("expired", route.totals.expired())}) {
    sheet.Counter("weir_route_skipped_records_total",
                  "Records that a route did not copy: rejected by a target, or expired unread.",
                  count, {{"route", route.name}, {"reason", reason}});
  }
}

}  // namespace

void PutRoutes(Sheet& sheet, const std::vector<std::vector<RouteReading>>& shards,
               const metrics::LagSurvey& lags) {
  std::map<std::string, std::vector<metrics::Lag>> parts;
  std::map<std::string, Duration> stuck_for;
  for (const std::vector<RouteReading>& shard : shards) {
    for (const RouteReading& route : shard) {
      PutRouteSums(sheet, route);
      std::vector<metrics::Lag>& own = parts[route.name];
      for (const metrics::Reader& reader : route.readers) own.push_back(lags.LagOf(reader));
      if (route.has_unknown_position)
        own.push_back(metrics::Lag::Unknown(metrics::Lag::Doubt::kNoLeader));
      stuck_for[route.name] = std::max(stuck_for[route.name], route.stuck_for);
    }
  }
  for (const auto& [name, time] : stuck_for) {
    PutRouteLag(sheet, name, parts[name]);
    sheet.Gauge("weir_route_stuck_seconds",
                "How long a route has been unable to advance; 0 if it can, or is paused.", time,
                {{"route", name}});
  }
}

}  // namespace weir::route
