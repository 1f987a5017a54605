// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <string_view>

#include "storage/metrics/series.h"

namespace weir::metrics {
namespace {

// A client that has reconnected can have a push on several shards.
std::map<std::string_view, const kafka::TelemetryPush*> LatestPushes(const NodeReading& node) {
  std::map<std::string_view, const kafka::TelemetryPush*> latest;
  for (const ShardReading& shard : node.shards) {
    for (const auto& push : shard.telemetry.pushes) {
      const kafka::TelemetryPush*& known = latest[push->client.instance_id];
      if (known == nullptr || known->at < push->at) known = push.get();
    }
  }
  return latest;
}

void PutPush(Sheet& sheet, const kafka::TelemetryPush& push) {
  const metadata::ClientTraits& client = push.client;
  sheet.Gauge("weir_client_info", "Always 1, for each client that pushes metrics to this node.", 1,
              {{"client_id", client.client_id},
               {"client_instance_id", client.instance_id},
               {"principal", push.principal},
               {"address", client.source_address},
               {"software_name", client.software_name},
               {"software_version", client.software_version},
               {"attributes", push.report.attributes}});
  for (const auto& [series, value] : push.report.values) {
    const Labels labels = {{"name", series.name},
                           {"client_id", client.client_id},
                           {"client_instance_id", client.instance_id},
                           {"topic", series.topic},
                           {"partition", series.partition},
                           {"attributes", series.attributes}};
    if (series.is_counter) {
      sheet.Counter("weir_client_metric_total", "A total that a client has pushed.", value, labels);
    } else {
      sheet.Gauge("weir_client_metric_value", "A current value that a client has pushed.", value,
                  labels);
    }
  }
}

}  // namespace

void PutClients(Sheet& sheet, const NodeReading& node) {
  for (const ShardReading& shard : node.shards) {
    sheet.Counter("weir_client_series_dropped_total",
                  "Series that clients have pushed beyond the limits of a client or of the node.",
                  shard.telemetry.dropped_series);
    sheet.Counter("weir_client_pushes_rejected_total",
                  "Pushes of client metrics that were too large, too early or invalid.",
                  shard.telemetry.rejected_pushes);
  }
  for (const auto& [instance_id, push] : LatestPushes(node)) PutPush(sheet, *push);
}

}  // namespace weir::metrics
