// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/telemetry/telemetry_clients.h"

#include <algorithm>
#include <chrono>

#include "common/codec/crc32c.h"

namespace weir::kafka {
namespace {

// Long enough for a scrape to see a push.
constexpr Duration kPushLifetimeMin = std::chrono::minutes(1);

Instant ExpiryOf(const TelemetryPush& push) {
  const Duration silence = push.is_last ? Duration() : 3 * push.subscription.interval;
  return push.at + std::max(silence, kPushLifetimeMin);
}

size_t SeriesCountOf(const TelemetryPush& push) { return push.report.values.size() + 1; }

std::set<std::string> ShortestPrefixes(const std::set<std::string>& prefixes) {
  if (prefixes.contains("*")) return {""};
  std::set<std::string> shortest;
  for (const std::string& prefix : prefixes) {
    if (shortest.empty() || !prefix.starts_with(*shortest.rbegin())) shortest.insert(prefix);
  }
  return shortest;
}

}  // namespace

ClientSubscription TelemetryClients::SubscriptionOf(const metadata::Image& image,
                                                    const metadata::ClientTraits& client) {
  if (std::exchange(seen_, image.index) != image.index) {
    metadata::SubscriptionConfigs configs = metadata::SubscriptionConfigsOf(image);
    if (configs != configs_) subscriptions_ = metadata::CompileSubscriptions(configs);
    configs_ = std::move(configs);
  }
  std::set<std::string> prefixes;
  Duration interval = metadata::kDefaultPushInterval;
  for (const metadata::MetricsSubscription& each : subscriptions_) {
    if (!each.selects(client)) continue;
    prefixes.insert(each.prefixes.begin(), each.prefixes.end());
    // As in Kafka, a client is never left longer than by default without news of subscriptions.
    interval = std::min(interval, each.interval);
  }
  ClientSubscription subscription{.prefixes = ShortestPrefixes(prefixes), .interval = interval};
  uint32_t checksum = codec::Crc32c(client.instance_id + std::to_string(interval.count()));
  for (const std::string& prefix : subscription.prefixes) {
    checksum = codec::Crc32c("," + prefix, checksum);
  }
  subscription.id = static_cast<int32_t>(checksum);
  return subscription;
}

Answer<void> TelemetryClients::Admit(const TelemetryPush& push, int32_t subscription_id) const {
  if (subscription_id != push.subscription.id) {
    return Refuse(ErrorCode::kUnknownSubscriptionId, "the subscriptions have changed");
  }
  const auto found = pushes_.find(push.client.instance_id);
  if (found == pushes_.end() || ExpiryOf(*found->second) <= push.at) return {};
  const TelemetryPush& previous = *found->second;
  // As in Kafka, a new connection starts afresh. It may as well have reached another shard.
  if (previous.client.source_address != push.client.source_address ||
      previous.client.source_port != push.client.source_port) {
    return {};
  }
  if (previous.is_last)
    return Refuse(ErrorCode::kInvalidRequest, "the client has sent its last push");
  // Clients add jitter to their intervals.
  const bool is_early = push.at < previous.at + push.subscription.interval / 2;
  if (is_early && !push.is_last && previous.subscription.id == subscription_id) {
    return Refuse(ErrorCode::kThrottlingQuotaExceeded, "the push interval has not passed");
  }
  return {};
}

void TelemetryClients::Store(TelemetryPush push) {
  Expire(push.at);
  Erase(push.client.instance_id);
  dropped_series_ += push.report.dropped;
  if (series_count_ + SeriesCountOf(push) > series_max_) {
    dropped_series_ += std::exchange(push.report.values, {}).size();
    if (series_count_ == series_max_) return;
  }
  series_count_ += SeriesCountOf(push);
  // Only the id and the interval are needed from here on, and the prefixes can be many.
  push.subscription.prefixes.clear();
  const std::string instance_id = push.client.instance_id;
  expiries_.emplace(ExpiryOf(push), instance_id);
  pushes_[instance_id] = std::make_shared<const TelemetryPush>(std::move(push));
}

TelemetryReading TelemetryClients::Read(Instant now) {
  Expire(now);
  TelemetryReading reading{.dropped_series = dropped_series_, .rejected_pushes = rejected_pushes_};
  for (const auto& [instance_id, push] : pushes_) reading.pushes.push_back(push);
  return reading;
}

void TelemetryClients::Expire(Instant now) {
  while (!expiries_.empty() && expiries_.begin()->first <= now) Erase(expiries_.begin()->second);
}

// `instance_id` may lie in what is erased.
void TelemetryClients::Erase(const std::string& instance_id) {
  const auto erased = pushes_.extract(instance_id);
  if (!erased) return;
  series_count_ -= SeriesCountOf(*erased.mapped());
  expiries_.erase({ExpiryOf(*erased.mapped()), erased.key()});
}

}  // namespace weir::kafka
