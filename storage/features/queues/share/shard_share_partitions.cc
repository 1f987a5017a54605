// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/shard_share_partitions.h"

#include <utility>

#include "storage/partition/proto_ids.h"

namespace weir::share {

Answer<partition::Partition*> ShardSharePartitions::FindLed(const PartitionId& id) const {
  const broker::Partitions& partitions = environment_.records.partitions();
  partition::Partition* here = partitions.Find(id);
  if (here != nullptr && here->leads()) return here;
  return std::unexpected(partitions.WhyNotHere(id));
}

PartitionDriver* ShardSharePartitions::Find(const ShareKey& key) {
  const auto found = drivers_.find(key);
  if (found == drivers_.end()) return nullptr;
  if (found->second->is_led()) return found->second.get();
  // The news of a change comes a turn after it.
  LeadershipChanged(key.partition);
  return nullptr;
}

Answer<PartitionDriver*> ShardSharePartitions::FindOrStart(const ShareKey& key) {
  if (PartitionDriver* running = Find(key)) return running;
  const auto led = FindLed(key.partition);
  if (!led) return std::unexpected(led.error());
  auto driver = std::make_unique<PartitionDriver>(environment_, key, (*led)->leading().value(),
                                                  [this, key] { drivers_.erase(key); });
  return drivers_.emplace(key, std::move(driver)).first->second.get();
}

void ShardSharePartitions::Acquire(const ShareKey& key, AcquireRequest request) {
  const auto driver = FindOrStart(key);
  if (!driver) return request.done(std::unexpected(driver.error()));
  (*driver)->Acquire(std::move(request));
}

void ShardSharePartitions::Purge(const ShareKey& key, Offset end,
                                 Callback<void(Answer<int64_t>)> done) {
  const auto driver = FindOrStart(key);
  if (!driver) return done(std::unexpected(driver.error()));
  (*driver)->Purge(end, std::move(done));
}

void ShardSharePartitions::Wake(const ShareKey& key) {
  if (const auto driver = FindOrStart(key)) (*driver)->Wake();
}

void ShardSharePartitions::Acknowledge(const ShareKey& key, const std::string& member,
                                       const std::vector<AckRange>& ranges,
                                       Callback<void(Answer<void>)> done) {
  if (PartitionDriver* driver = Find(key)) {
    return driver->Acknowledge(member, ranges, std::move(done));
  }
  const auto led = FindLed(key.partition);
  done(std::unexpected(led ? PartitionDriver::NoLocks() : led.error()));
}

std::vector<LeaderView> ShardSharePartitions::Describe(const std::optional<std::string>& group) {
  std::vector<LeaderView> views;
  for (const auto& [key, driver] : drivers_) {
    if (group && key.group != *group) continue;
    if (auto view = driver->Describe()) views.push_back(std::move(*view));
  }
  return views;
}

void ShardSharePartitions::ReportStalls(node::v1::HealthReport& report) const {
  constexpr int kStallsMax = 10;
  constexpr size_t kTextBytesMax = 512;
  for (const auto& [key, driver] : drivers_) {
    if (report.stalled_queues_size() == kStallsMax) return;
    const std::optional<Stall> stall = driver->FindStall();
    if (!stall) continue;
    node::v1::StalledQueue& out = *report.add_stalled_queues();
    out.set_group_id(key.group.substr(0, kTextBytesMax));
    partition::PutId(key.partition, &out);
    out.set_cause(stall->cause);
    out.set_waiting_count(stall->waiting_count);
    out.set_error(stall->error.substr(0, kTextBytesMax));
  }
}

void ShardSharePartitions::ImageChanged(const metadata::Image& before,
                                        const metadata::Image& after) {
  if (drivers_.empty()) return;
  const bool has_new_settings = before.configs != after.configs;
  for (const auto& [key, driver] : drivers_) driver->ImageChanged(has_new_settings);
}

void ShardSharePartitions::LeadershipChanged(const PartitionId& partition) {
  Stop(partition, /*even_if_led=*/false);
}

void ShardSharePartitions::Closing(const PartitionId& partition) {
  Stop(partition, /*even_if_led=*/true);
}

void ShardSharePartitions::Stop(const PartitionId& partition, bool even_if_led) {
  auto at = drivers_.lower_bound({partition, ""});
  while (at != drivers_.end() && at->first.partition == partition) {
    if (at->second->is_led() && !even_if_led) {
      ++at;
      continue;
    }
    at->second->RefuseAll(environment_.records.partitions().WhyNotHere(partition));
    at = drivers_.erase(at);
  }
}

}  // namespace weir::share
