// SPDX-License-Identifier: Apache-2.0
// The client telemetry (KIP-714) of one shard: what each client is to push, and what it pushed
// last. A subscription id is a checksum of what it stands for, so every shard and node accepts an
// id that another has given out, and a client that pushes nothing takes no memory. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/client_metrics_config.h"
#include "storage/kafka/telemetry/client_report.h"

namespace weir::kafka {

// Of one node. Each client counts as one more.
inline constexpr size_t kClientSeriesMax = 40'000;

// The union of the subscriptions that select one client.
struct ClientSubscription {
  int32_t id = 0;
  // None of them begins with another, and "" stands for all metrics. Empty: it pushes nothing.
  std::set<std::string> prefixes;
  Duration interval{};
};

struct TelemetryPush {
  metadata::ClientTraits client;
  std::string principal;
  ClientSubscription subscription;
  Instant at;
  // The client is closing.
  bool is_last = false;
  ClientReport report;
};

// What a scrape copies.
struct TelemetryReading {
  std::vector<std::shared_ptr<const TelemetryPush>> pushes;
  uint64_t dropped_series = 0;
  uint64_t rejected_pushes = 0;
};

class TelemetryClients {
 public:
  explicit TelemetryClients(size_t series_max) : series_max_(series_max) {}

  ClientSubscription SubscriptionOf(const metadata::Image& image,
                                    const metadata::ClientTraits& client);

  // Before its payload is decoded. `subscription_id` is the one that the client has sent.
  Answer<void> Admit(const TelemetryPush& push, int32_t subscription_id) const;
  // Replaces the client's previous push. Beyond the limit its series are dropped and counted.
  void Store(TelemetryPush push);
  void CountRejected() { ++rejected_pushes_; }

  // Without the clients that have been silent for three intervals, and at least a minute.
  TelemetryReading Read(Instant now);

 private:
  void Expire(Instant now);
  void Erase(const std::string& instance_id);

  const size_t series_max_;
  // Of the image that the subscriptions were read from.
  LogIndex seen_{-1};
  metadata::SubscriptionConfigs configs_;
  std::vector<metadata::MetricsSubscription> subscriptions_;

  // By client instance id.
  std::map<std::string, std::shared_ptr<const TelemetryPush>> pushes_;
  // Invariant: one for each push.
  std::set<std::pair<Instant, std::string>> expiries_;
  size_t series_count_ = 0;
  uint64_t dropped_series_ = 0;
  uint64_t rejected_pushes_ = 0;
};

}  // namespace weir::kafka
