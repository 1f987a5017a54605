// SPDX-License-Identifier: Apache-2.0
#include "storage/route/route_series.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "common/host/homebound.h"

namespace weir::route {

host::Task<std::vector<RouteReading>> ReadRoutes(host::Strand* here,
                                                 std::vector<ShardRoutes*> shards) {
  using Readings = std::vector<RouteReading>;
  Readings all;
  for (ShardRoutes* shard : shards) {
    const Readings some = co_await host::Await<Readings>([&](Callback<void(Readings)> done) {
      shard->strand().Post([shard, back = host::Homebound(*here, std::move(done))]() mutable {
        back(shard->Readings());
      });
    });
    all.insert(all.end(), some.begin(), some.end());
  }
  co_return all;
}

void PutRoutes(telemetry::Sheet& sheet, const std::vector<RouteReading>& readings) {
  std::map<std::string, Duration> stuck_for;
  for (const RouteReading& route : readings) {
    const telemetry::Labels labels = {{"route", route.name}};
    sheet.Gauge("weir_route_lag_records",
                "Offsets that a route has yet to copy, in the source partitions that it leads.",
                route.lag, labels);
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
    stuck_for[route.name] = std::max(stuck_for[route.name], route.stuck_for);
  }
  for (const auto& [name, time] : stuck_for) {
    sheet.Gauge("weir_route_stuck_seconds",
                "How long a route that is not paused has been unable to advance; 0 if it can.",
                time, {{"route", name}});
  }
}

}  // namespace weir::route
