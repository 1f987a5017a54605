// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/copy/leader_check.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/endpoint.h"
#include "common/host/task.h"
#include "storage/features/mirroring/copy/broker_fetcher.h"
#include "storage/kafka/client/client.h"

namespace weir::mirror {
namespace {

// An idle fetch waits as long, so the check adds nothing to an idle partition's lag.
constexpr Duration kCheckPeriod = std::chrono::milliseconds(500);
// A response lists every partition of its topics, which costs the source a few microseconds each.
constexpr Duration kCheckTimePerPartition = std::chrono::microseconds(200);
// Of any two brokers, one is not the partition's leader.
constexpr int kBrokersPerCheck = 2;

}  // namespace

LeaderCheck::LeaderCheck(FetchParts* parts, const Partitions* partitions)
    : parts_(parts),
      partitions_(partitions),
      timer_(parts->link.core->host.strand, [this] { Run(); }) {}

void LeaderCheck::Run() {
  const kafka::client::MetadataPtr source = parts_->metadata;
  if (!source || source->brokers.empty()) return;
  std::set<std::string> topics;
  Duration work{};
  for (const auto& [id, partition] : *partitions_) {
    const auto topic = source->topics.find(partition->name().topic);
    if (!partition->is_copying() || topic == source->topics.end()) continue;
    if (!topics.insert(topic->first).second) continue;
    work += kCheckTimePerPartition * std::ssize(topic->second.partitions);
  }
  if (topics.empty()) return;
  for (int i = 0; i < kBrokersPerCheck; ++i) {
    auto next = source->brokers.upper_bound(last_asked_);
    if (next == source->brokers.end()) next = source->brokers.begin();
    last_asked_ = next->first;
    Ask(next->first, next->second, {topics.begin(), topics.end()});
  }
  const Instant now = parts_->link.core->host.clock.Now();
  not_before_ = now + work;
  timer_.Set(now + std::max(kCheckPeriod, work));
}

void LeaderCheck::Ask(NodeId broker, const host::Endpoint& address,
                      std::vector<std::string> topics) {
  if (!awaited_.insert(broker).second) return;
  const WallTime asked_at = parts_->link.core->host.clock.WallNow();
  using Heard = Answer<kafka::client::MetadataPtr>;
  host::Spawn<Heard>(parts_->link.client.Metadata(std::move(topics), address),
                     lifetime_.Bind([this, broker, address, asked_at](const Heard& heard) {
                       awaited_.erase(broker);
                       if (heard) Hear(broker, address, asked_at, **heard);
                     }));
}

void LeaderCheck::Hear(NodeId broker, const host::Endpoint& address, WallTime asked_at,
                       const kafka::client::ClusterMetadata& heard) {
  bool knows_more = false;
  for (const auto& [id, partition] : *partitions_) {
    const kafka::client::PartitionMetadata* there = heard.Find(partition->name());
    if (there == nullptr) continue;
    const bool has_no_successor = there->replica_count == 1 || heard.brokers.size() == 1;
    if (there->leader != broker || has_no_successor) {
      partition->ConfirmLeader(there->leader_epoch, asked_at);
    }
    const auto* routed = parts_->metadata ? parts_->metadata->Find(partition->name()) : nullptr;
    knows_more |= routed != nullptr && routed->leader_epoch < there->leader_epoch;
  }
  if (!knows_more) return;
  parts_->informed_broker = address;
  parts_->refresh();
}

}  // namespace weir::mirror
