// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/copier.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"

namespace weir::mirror {
namespace {

constexpr Duration kMetadataAgeMax = std::chrono::seconds(10);
constexpr Duration kMetadataDelayMin = std::chrono::milliseconds(50);
constexpr Duration kMetadataDelayMax = std::chrono::seconds(2);
constexpr Duration kRouteDelayPerPartition = std::chrono::microseconds(20);
constexpr Duration kBusyTime = std::chrono::seconds(3);

std::optional<Problem> WhyNotFetched(const CopiedPartition& partition,
                                     const kafka::client::TopicMetadata& topic) {
  const auto& [name, index] = partition.name();
  if (topic.error == ErrorCode::kUnknownTopicOrPartition) {
    return Problem{Causes::CAUSE_TOPIC_GONE, "the source has no topic " + name + " any more"};
  }
  if (topic.error != ErrorCode::kNone) {
    return SourceProblem({topic.error, "the source responds for topic " + name + " with " +
                                           std::string(NameOf(topic.error))});
  }
  const bool has_other_id = !partition.source_id().is_nil() && !topic.id.is_nil() &&
                            topic.id != partition.source_id() &&
                            !PLANTED_BUG("mirror: a recreated topic is copied on");
  if (has_other_id) {
    return Problem{Causes::CAUSE_TOPIC_GONE,
                   "the source's topic " + name + " was deleted and created again"};
  }
  if (index >= std::ssize(topic.partitions)) {
    return Problem{Causes::CAUSE_SOURCE_UNAVAILABLE, "the source does not list the partition"};
  }
  const kafka::client::PartitionMetadata& there = topic.partitions[static_cast<size_t>(index)];
  if (there.leader == kNoNode) {
    return Problem{Causes::CAUSE_SOURCE_UNAVAILABLE, "the partition has no leader at the source"};
  }
  // A deposed leader would report records as lost that only it lacks.
  const auto position = partition.position();
  if (position && there.leader_epoch != kNoLeaderEpoch &&
      there.leader_epoch < position->last_epoch) {
    return Problem{Causes::CAUSE_SOURCE_UNAVAILABLE,
                   "the source's leader epoch is lower than that of copied records",
                   "if the source was restored or its topic recreated, run weir mirror failover or "
                   "weir mirror failback"};
  }
  return std::nullopt;
}

}  // namespace

Copier::Copier(const storage::ShardCore& core, const metadata::Mirror& mirror,
               std::shared_ptr<FetchMemory> memory)
    : link_(OpenLink(core, mirror)),
      findings_(link_),
      parts_{.link = link_, .memory = std::move(memory), .refresh = [this] { Refresh(); }},
      route_timer_(core.host.strand, [this] { Route(); }),
      alarm_(core.host.strand) {
  SetThrottle(link_.spec.bytes_per_second());
  host::Spawn(FollowMetadata());
}

Copier::~Copier() { link_.client.Close(); }

void Copier::Lead(const PartitionId& id) {
  auto& partition = partitions_[id];
  if (!partition) partition = std::make_shared<CopiedPartition>(link_, findings_, id);
  partition->Review(/*is_changed=*/true);
  RouteSoon();
}

void Copier::Drop(const PartitionId& id) {
  if (partitions_.erase(id) > 0) RouteSoon();
}

void Copier::Redefine(const metadata::Mirror& before, const metadata::Mirror& after) {
  if (!HasSameDefinition(before, after)) {
    fetchers_.clear();
    link_.client.Close();
    link_ = OpenLink(*link_.core, after);
    parts_.metadata = nullptr;
    parts_.informed_broker.reset();
    metadata_error_.reset();
    SetThrottle(link_.spec.bytes_per_second());
  }
  for (const auto& [id, partition] : partitions_) partition->Review(/*is_changed=*/true);
  RouteSoon();
}

void Copier::HighWatermarkRaised(const PartitionId& id, Offset high_watermark) {
  const auto found = partitions_.find(id);
  if (found == partitions_.end() || !found->second->HighWatermarkRaised(high_watermark)) return;
  for (const auto& [broker, fetcher] : fetchers_) fetcher->Wake();
}

void Copier::Tick() {
  for (const auto& [id, partition] : partitions_) partition->Review(/*is_changed=*/false);
}

void Copier::SetThrottle(int64_t bytes_per_second) {
  parts_.bytes_per_second = bytes_per_second;
  parts_.throttle.Set(bytes_per_second > 0 ? bytes_per_second : partition::ByteRate::kUnlimited,
                      link_.core->host.clock.Now());
}

int64_t Copier::BusyPartitionCount() const {
  const Instant since = link_.core->host.clock.Now() - kBusyTime;
  return std::ranges::count_if(partitions_, [&](const auto& entry) {
    return entry.second->served_at() > since || entry.second->is_behind();
  });
}

std::vector<admin::v1::MirrorProblem> Copier::Problems() const {
  std::vector<admin::v1::MirrorProblem> problems;
  for (const auto& [id, partition] : partitions_) {
    if (auto problem = partition->DescribeProblem()) problems.push_back(*std::move(problem));
  }
  return problems;
}

void Copier::AddStatus(const std::set<TopicId>& topics,
                       node::v1::ReadCopiesResponse& response) const {
  for (const auto& [id, partition] : partitions_) {
    if (topics.empty() || topics.contains(id.topic)) *response.add_copies() = partition->Status();
  }
}

void Copier::Refresh() {
  if (!std::exchange(wants_metadata_, true)) alarm_.Wake();
}

host::Task<void> Copier::FollowMetadata() {
  const host::Host host = link_.core->host;
  co_await host::Yield(host.strand, &lifetime_);
  // A partition that cannot be fetched asks again after each response.
  Backoff<bool> repeats;
  while (true) {
    if (!wants_metadata_) {
      repeats.Clear();
      co_await alarm_.SleepUntil(host.clock.Now() + kMetadataAgeMax);
    }
    wants_metadata_ = false;
    std::vector<std::string> topics;
    std::set<std::pair<TopicId, Uuid>> copies;
    for (const auto& [id, partition] : partitions_) {
      if (partition->is_copying() && copies.emplace(id.topic, partition->source_id()).second) {
        topics.push_back(partition->name().topic);
      }
    }
    if (topics.empty()) continue;
    auto metadata = co_await Within(
        lifetime_, link_.client.Metadata(std::move(topics), parts_.informed_broker));
    metadata_error_.reset();
    if (metadata) {
      parts_.metadata = *std::move(metadata);
      described_ = std::move(copies);
    } else {
      metadata_error_ = std::move(metadata.error());
      parts_.informed_broker.reset();
      wants_metadata_ = true;
    }
    Route();
    repeats.Fail(true, host.clock.Now(), kMetadataDelayMin, kMetadataDelayMax);
    co_await host::SleepUntil(host.strand, repeats.retry_at(), &lifetime_);
  }
}

// Thousands of partitions open one by one, and each Route goes through all of them.
void Copier::RouteSoon() {
  if (std::exchange(is_route_due_, true)) return;
  route_timer_.Set(link_.core->host.clock.Now() +
                   kRouteDelayPerPartition * std::ssize(partitions_));
}

void Copier::Route() {
  is_route_due_ = false;
  std::map<host::Endpoint, std::vector<BrokerFetcher::Assigned>> by_broker;
  const kafka::client::ClusterMetadata* source = parts_.metadata.get();
  for (const auto& [id, partition] : partitions_) {
    if (!partition->is_copying()) continue;
    const auto& [name, index] = partition->name();
    const bool is_known = source != nullptr && source->topics.contains(name) &&
                          described_.contains({id.topic, partition->source_id()});
    const std::optional<Problem> problem =
        is_known ? WhyNotFetched(*partition, source->topics.at(name)) : std::nullopt;
    if (is_known && !problem) {
      const kafka::client::TopicMetadata& topic = source->topics.at(name);
      const kafka::client::PartitionMetadata& there = topic.partitions[static_cast<size_t>(index)];
      by_broker[source->brokers.at(there.leader)].push_back(
          {partition, topic.id, there.leader_epoch});
      continue;
    }
    if (metadata_error_) {
      partition->Fail(SourceProblem(*metadata_error_));
    } else if (problem) {
      partition->Fail(*problem);
    }
    Refresh();
  }
  std::erase_if(fetchers_, [&](const auto& entry) { return !by_broker.contains(entry.first); });
  for (auto& [broker, assigned] : by_broker) {
    auto& fetcher = fetchers_[broker];
    if (!fetcher) fetcher = std::make_unique<BrokerFetcher>(parts_, broker);
    fetcher->Assign(std::move(assigned));
  }
  leader_check_.RunSoon();
}

}  // namespace weir::mirror
