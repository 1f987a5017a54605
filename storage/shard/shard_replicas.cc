// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/shard_replicas.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <string>
#include <utility>

#include "common/metadata/cluster_config.h"
#include "common/metadata/directory_move_rate.h"
#include "storage/broker/moves/directory_moves.h"
#include "storage/partition/proto_ids.h"
#include "storage/partition/replication_service.h"
#include "storage/partition/report_message.h"
#include "storage/shard/feature_ports.h"
#include "storage/sharding/shard_slot.h"

namespace weir::storage {
namespace {

// After a crash every leader reports. The reports of one message share a metadata entry.
constexpr int kReportsMax = 500;
constexpr Duration kReportLinger = std::chrono::milliseconds(10);

// One shard's part of what a whole node may do in a second.
int64_t PartOf(int64_t bytes_per_second, size_t count) {
  if (bytes_per_second == 0 || bytes_per_second == partition::ByteRate::kUnlimited) {
    return bytes_per_second;
  }
  return std::max<int64_t>(1, bytes_per_second / static_cast<int64_t>(count));
}

}  // namespace

ShardReplicas::ShardReplicas(const Parts& parts, ClusterId cluster)
    : host_(parts.host),
      node_(parts.node),
      catalog_(parts.catalog),
      directories_(parts.directories),
      cluster_(cluster) {
  auto cluster_id = [this] { return cluster_; };
  auto endpoint_of = [this](NodeId node) { return EndpointOf(node); };
  auto find = [this](const PartitionId& id) { return partitions_->Find(id); };
  const size_t sharing = node_.shard_count() * parts.config.replication_divisor;
  streams_ = std::make_unique<partition::FollowerStreams>(host_, cluster_id, node_.node_id(),
                                                          endpoint_of, sharing);
  std::vector<broker::Directory*> directories;
  for (const auto& directory : directories_.all()) directories.push_back(directory.get());
  partitions_ = std::make_unique<broker::Partitions>(
      host_, parts.clock, node_.node_id(), directories, this, streams_.get(),
      [this] { WatchOpening(); },
      [this](const PartitionId& id, LeaderEpoch epoch, bool is_lost) {
        node_.TellNode([=](ShardEvents& node) { node.FailReplica(id, epoch, is_lost); });
      });
  moves_ = std::make_shared<broker::DirectoryMoves>(host_, *partitions_, node_.AsNode(),
                                                    [this] { WatchThrottling(); });
  scrubber_ = std::make_unique<broker::Scrubber>(host_, partitions_.get(), std::move(directories),
                                                 parts.config.scrub);
  feeds_ = std::make_unique<partition::LeaderFeeds>(host_, cluster_id, find, sharing);
  feeds_->DeferFollowsIf([this](const PartitionId& id, LeaderEpoch epoch) {
    const metadata::Partition* record = catalog_.image().partitions.Find(id);
    if (record == nullptr) return false;
    if (record->leader == node_.node_id() || record->leader_epoch < epoch) return true;
    // A handover delays the metadata.
    partition::Partition* here = partitions_->Find(id);
    if (here == nullptr || here->failure()) return false;
    return here->state().assignment.leader == node_.node_id() || here->handover().is_under_way();
  });
  follow_ = feeds_->Method();
  healer_ = std::make_unique<partition::Healer>(host_, cluster_id, find, endpoint_of);
  copy_ = healer_->Method();
}

ShardReplicas::~ShardReplicas() = default;

std::optional<host::Endpoint> ShardReplicas::EndpointOf(NodeId node) const {
  const metadata::Node* known = catalog_.image().nodes.Find(node);
  const metadata::Listener* listener = known ? known->ListenerNamed("internal") : nullptr;
  if (!listener) return std::nullopt;
  return listener->host + ":" + std::to_string(listener->port);
}

void ShardReplicas::Use(const FeaturePorts& ports) {
  remote_tier_ = ports.remote_tier;
  partitions_->UseTier(remote_tier_.get(), ports.read_root);
}

void ShardReplicas::Meet(const std::vector<ShardReplicas*>& shards) {
  std::vector<broker::Scrubber*> scrubbers;
  for (const ShardReplicas* shard : shards) scrubbers.push_back(shard->scrubber_.get());
  scrubber_->Join(std::move(scrubbers));
}

host::Methods ShardReplicas::Methods(const std::vector<ShardReplicas*>& shards) {
  std::vector<partition::ReplicationShard> all;
  for (const ShardReplicas* shard : shards)
    all.push_back({&shard->host_.strand, &shard->follow_, &shard->copy_});
  return partition::ReplicationMethods(
      host_.strand, std::move(all),
      [count = shards.size()](const PartitionId& id) { return sharding::ShardOf(id, count); });
}

void ShardReplicas::Publish(const metadata::Image& before, const metadata::Image& after) {
  cluster_ = after.cluster_id;
  SetThrottles();
  partitions_->Publish(before, after);
  moves_->ImageChanged();
}

Answer<void> ShardReplicas::Move(const PartitionId& id, const DirectoryId& target) {
  return moves_->Request(id, target);
}

std::vector<broker::FolderContents> ShardReplicas::Contents() const {
  std::vector<broker::FolderContents> all;
  for (const auto& directory : directories_.all()) {
    all.push_back(broker::ContentsOf(*directory, *partitions_));
    std::ranges::copy(moves_->FuturesIn(*directory), std::back_inserter(all.back().replicas));
  }
  return all;
}

void ShardReplicas::Close(Callback<void(bool clean)> closed) {
  is_closing_ = true;
  moves_->Stop();
  partitions_->Close(std::move(closed));
}

void ShardReplicas::ShareThrottle(size_t shards) {
  throttling_shards_ = shards;
  SetThrottles();
}

void ShardReplicas::SetThrottles() {
  const metadata::ReplicationRates rates =
      metadata::ReplicationRatesOf(catalog_.image(), node_.node_id());
  feeds_->SetThrottle(PartOf(rates.as_leader, throttling_shards_));
  streams_->SetThrottle(PartOf(rates.as_follower, throttling_shards_));
  moves_->SetThrottle(
      PartOf(metadata::DirectoryMoveRateOf(catalog_.image(), node_.node_id()), throttling_shards_));
}

void ShardReplicas::WatchThrottling() {
  const bool is_throttling = partitions_->has_throttled() || moves_->is_moving();
  if (std::exchange(is_throttling_, is_throttling) == is_throttling) return;
  node_.TellNode([number = node_.shard(), is_throttling](ShardEvents& node) {
    node.ThrottlingChanged(number, is_throttling);
  });
}

void ShardReplicas::WatchOpening() {
  WatchThrottling();
  const bool was_open = std::exchange(all_open_, partitions_->all_open());
  if (is_closing_ || all_open_ == was_open) return;
  if (all_open_) LOG(INFO) << partitions_->size() << " replicas are open";
  if (all_open_ && !std::exchange(has_opened_all_, true)) {
    for (broker::Directory* directory : directories_.Working()) {
      directory->high_watermarks().Watch(
          [this, directory] { return partitions_->HighWatermarksIn(*directory); });
    }
    scrubber_->Start();
  }
  node_.TellNode([number = node_.shard(), all_open = all_open_](ShardEvents& node) {
    node.OpeningChanged(number, all_open);
  });
}

void ShardReplicas::SessionRenewed(uint64_t session) {
  session_ = session;
  partitions_->SessionRenewed();
}

void ShardReplicas::IsrRefused(const PartitionId& id, PartitionEpoch epoch, ErrorCode code) {
  if (auto* partition = partitions_->Find(id)) partition->IsrRefused(epoch, code);
}

void ShardReplicas::AskIsr(const node::v1::ChangeIsr& ask) {
  node_.TellNode([session = session_, ask](ShardEvents& node) { node.AskIsr(session, ask); });
}

void ShardReplicas::ReportLogs(const PartitionId& id, const replica::ReportLogs& report) {
  if (unsent_reports_.reports().empty()) report_timer_.Set(host_.clock.Now() + kReportLinger);
  *unsent_reports_.add_reports() = partition::ReportMessage(id, report);
  if (unsent_reports_.reports_size() == kReportsMax) SendReports();
}

void ShardReplicas::SendReports() {
  report_timer_.Set(Instant::Never());
  node_.TellNode([session = session_, reports = std::exchange(unsent_reports_, {})](
                     ShardEvents& node) { node.ReportLogs(session, reports); });
}

void ShardReplicas::HearVerdicts(const node::v1::LogVerdicts& verdicts) {
  for (const auto& verdict : verdicts.verdicts()) {
    const std::optional<PartitionId> id = partition::IdOf(verdict);
    partition::Partition* here = id ? partitions_->Find(*id) : nullptr;
    if (here != nullptr) here->HearVerdict(verdict.report_id(), verdict.is_confirmed());
  }
}

void ShardReplicas::SuspectsLoss(const PartitionId& id) { partitions_->NoteSuspectedLoss(id); }

void ShardReplicas::Opened(const PartitionId& partition) {
  for (ReplicaObserver* each : observers_) each->Opened(partition);
  WatchOpening();
}

void ShardReplicas::HighWatermarkRaised(const PartitionId& partition, Offset high_watermark) {
  for (ReplicaObserver* each : observers_) each->HighWatermarkRaised(partition, high_watermark);
}

void ShardReplicas::Closing(const PartitionId& partition) {
  for (ReplicaObserver* each : observers_) each->Closing(partition);
}

void ShardReplicas::HighWatermarkFell(const PartitionId& partition) {
  partitions_->WasCut(partition);
  for (ReplicaObserver* each : observers_) each->HighWatermarkFell(partition);
  broker::Directory* directory = partitions_->DirectoryOf(partition);
  if (directory && directory->works()) directory->high_watermarks().Write([] {});
}

void ShardReplicas::LeadershipChanged(const PartitionId& partition,
                                      std::optional<LeaderEpoch> leads) {
  for (ReplicaObserver* each : observers_) each->LeadershipChanged(partition);
  if (leads) {
    feeds_->ResumeFollows(partition);
    VLOG(1) << "leads " << partition << " in epoch " << *leads;
  } else {
    VLOG(1) << "leads " << partition << " no more";
  }
}

void ShardReplicas::Damaged(const PartitionId& id) {
  partitions_->WasDamaged(id);
  healer_->Heal(id);
}

void ShardReplicas::Failed(const PartitionId& id, const Error& error) {
  broker::Directory* directory = partitions_->DirectoryOf(id);
  if (!directory || !directory->works() || is_closing_) return;
  // No room, too many files open, or one log that is corrupt or gone: the disk is as good as
  // before, and so is what else lies there.
  if (error.kind == Error::Kind::kFull || error.kind == Error::Kind::kUnavailable ||
      error.kind == Error::Kind::kCorrupt || error.kind == Error::Kind::kNotFound) {
    partitions_->OpenAgain(id);
    return WatchOpening();
  }
  directories_.Fail(directory->id(), error.While("partition " + id.topic.ToString() + "/" +
                                                 std::to_string(id.index.value())));
}

}  // namespace weir::storage
