// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/restore_point.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/route.h"
#include "common/metadata/tiering.h"
#include "storage/coordinator/peers.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using node::v1::RestorePointRequest;
using node::v1::RestorePointResponse;
using Method = rpc::Method<RestorePointRequest, RestorePointResponse>;

// Commits wait this long if the node that takes the restore point stops meanwhile.
constexpr int64_t kPauseLeaseMs = 2000;
constexpr int kPartitionsPerCall = 1000;
constexpr Duration kFirstPollDelay = std::chrono::milliseconds(20);
constexpr Duration kPollDelayMax = std::chrono::milliseconds(100);
constexpr Duration kUploadPatienceMin = std::chrono::seconds(3);

std::set<PartitionId> PartitionsOfInternal(const metadata::Image& image, const std::string& name) {
  std::set<PartitionId> partitions;
  if (const metadata::Topic* topic = image.TopicNamed(name)) {
    image.ForEachPartition(topic->id,
                           [&](const PartitionId& id, const auto&) { partitions.insert(id); });
  }
  return partitions;
}

std::set<PartitionId> TieredPartitionsOf(const metadata::Image& image) {
  std::set<PartitionId> partitions;
  for (const auto& [topic_id, topic] : image.topics) {
    if (!metadata::IsTiered(image, topic_id)) continue;
    image.ForEachPartition(topic_id,
                           [&](const PartitionId& id, const auto&) { partitions.insert(id); });
  }
  for (const auto& [id, log] : image.remote_logs) {
    if (log.is_active) partitions.insert(id);
  }
  return partitions;
}

// A route's target then has no copy of an offset that the restored source gives out anew.
std::vector<std::set<PartitionId>> TargetsBeforeSources(const metadata::Image& image,
                                                        const std::set<PartitionId>& tiered) {
  std::map<std::string, size_t> waves_by_topic;
  // Routes form no cycle, so each round settles one more link of the longest chain.
  for (bool has_changed = true; std::exchange(has_changed, false);) {
    for (const auto& [name, route] : image.routes) {
      size_t wave = waves_by_topic[route.invalid_target] + 1;
      for (const auto& rule : route.rules) wave = std::max(wave, waves_by_topic[rule.target] + 1);
      if (wave <= waves_by_topic[route.source] || wave > image.routes.size()) continue;
      waves_by_topic[route.source] = wave;
      has_changed = true;
    }
  }
  std::vector<std::set<PartitionId>> waves;
  for (const PartitionId& id : tiered) {
    const size_t wave = waves_by_topic[image.topics.Find(id.topic)->name];
    waves.resize(std::max(waves.size(), wave + 1));
    waves[wave].insert(id);
  }
  return waves;
}

std::string PartitionName(const metadata::Image& image, const PartitionId& id) {
  return image.topics.Find(id.topic)->name + "-" + std::to_string(id.index.value());
}

host::Task<Answer<RestorePointResponse>> CallPointMethod(coordinator::Peers* peers, NodeId node,
                                                         Method method,
                                                         RestorePointRequest request) {
  auto response = co_await peers->Ask(node, method, std::move(request));
  if (response) co_return response;
  co_return Refuse(response.error().code,
                   "node " + std::to_string(node.value()) + ": " + response.error().message);
}

template <class T>
Result<void> Outcome(const Result<T>& result) {
  return result ? Result<void>() : std::unexpected(result.error());
}

}  // namespace

bool NeedsRestorePoint(const metadata::Image& image) {
  if (PLANTED_BUG("restore: the remote end is the restore point")) return false;
  return !image.remote_logs.empty();
}

RestorePoint::RestorePoint(TaskScope& scope, const BackupSources& sources, Backup& backup,
                           bool is_partial)
    : scope_(scope),
      sources_(sources),
      backup_(backup),
      id_(scope.host().random.Next() | 1),
      is_partial_(is_partial),
      transaction_logs_(PartitionsOfInternal(backup.image, metadata::kTransactionsTopic)),
      group_logs_(PartitionsOfInternal(backup.image, metadata::kOffsetsTopic)),
      tiered_(TieredPartitionsOf(backup.image)),
      waves_(TargetsBeforeSources(backup.image, tiered_)) {}

host::Task<Result<void>> RestorePoint::Take() {
  for (const Partitions* partitions : {&transaction_logs_, &group_logs_, &tiered_}) {
    for (const PartitionId& id : *partitions) {
      if (is_partial_ && backup_.image.partitions.Find(id)->leader == kNoNode) Skip(id);
    }
  }
  CO_RETURN_IF_ERROR(CheckLeaders(backup_.image));
  // A marker that cannot be delivered fails this call, before it could delay any other commit.
  Result<void> step =
      Outcome(co_await CallLeaders(node::v1::RestorePoints::kPauseCommits, transaction_logs_));
  // An application may delete its input as soon as a commit is acknowledged.
  if (step) {
    step = Outcome(co_await CallLeaders(node::v1::RestorePoints::kHoldLogStarts, tiered_));
  }
  if (!step) co_return step;
  const Instant paused_at = scope_.host().clock.Now();
  step = co_await NoteStateWhilePaused();
  const auto resumed =
      co_await CallLeaders(node::v1::RestorePoints::kResumeCommits, transaction_logs_);
  if (step) step = Outcome(resumed);
  if (!step) co_return step;
  const auto pause =
      std::chrono::ceil<std::chrono::milliseconds>(scope_.host().clock.Now() - paused_at);
  LOG_IF(INFO, !transaction_logs_.empty())
      << "a backup paused transaction commits for " << pause.count() << " ms";
  // A deposed leader may have responded, while its successor went on.
  step =
      co_await scope_.Await<Result<void>>([&](auto done) { sources_.catch_up(std::move(done)); });
  co_return step ? CheckLeaders(sources_.peers.image()) : step;
}

// The groups come first, so that no offset lies beyond the cut of its partition.
host::Task<Result<void>> RestorePoint::NoteStateWhilePaused() {
  Request pause;
  pause.set_lease_ms(kPauseLeaseMs);
  Result<Cuts> step =
      co_await CallLeaders(node::v1::RestorePoints::kPauseCommits, transaction_logs_, pause);
  if (step) step = co_await CallLeaders(node::v1::RestorePoints::kSnapshotGroups, group_logs_);
  Request cut;
  cut.set_needs_hold(true);
  for (const Partitions& wave : waves_) {
    if (step) step = co_await CallLeaders(node::v1::RestorePoints::kCutLogs, wave, cut);
  }
  co_return Outcome(step);
}

// A tiered partition then ends at the remote log of the backup's image.
void RestorePoint::Skip(const PartitionId& id) {
  skipped_.insert(id);
  if (tiered_.contains(id)) {
    backup_.cuts[id] = {.misses_transactions = !transaction_logs_.empty(), .is_unavailable = true};
  } else {
    backup_.unavailable.insert(id);
  }
}

Result<void> RestorePoint::CheckLeaders(const metadata::Image& image) const {
  if (PartitionsOfInternal(image, metadata::kTransactionsTopic) != transaction_logs_ ||
      PartitionsOfInternal(image, metadata::kOffsetsTopic) != group_logs_ ||
      TieredPartitionsOf(image) != tiered_) {
    return Fail(Error::Kind::kUnavailable, "the topics changed meanwhile");
  }
  for (const Partitions* partitions : {&transaction_logs_, &group_logs_, &tiered_}) {
    for (const PartitionId& id : *partitions) {
      const metadata::Partition& now = *image.partitions.Find(id);
      const LeaderEpoch epoch = backup_.image.partitions.Find(id)->leader_epoch;
      if (skipped_.contains(id) || (now.leader != kNoNode && now.leader_epoch == epoch)) continue;
      return Fail(Error::Kind::kUnavailable, PartitionName(image, id) + " has lost its leader");
    }
  }
  return {};
}

host::Task<Result<RestorePoint::Cuts>> RestorePoint::CallLeaders(Method method,
                                                                 const Partitions& partitions,
                                                                 Request request) {
  request.set_point_id(id_);
  request.set_is_partial(is_partial_);
  std::map<NodeId, std::vector<Request>> by_leader;
  for (const PartitionId& id : partitions) {
    if (skipped_.contains(id)) continue;
    const metadata::Partition& record = *backup_.image.partitions.Find(id);
    std::vector<Request>& requests = by_leader[record.leader];
    if (requests.empty() || requests.back().partitions_size() == kPartitionsPerCall) {
      requests.push_back(request);
    }
    Request::Partition* added = requests.back().add_partitions();
    partition::PutId(id, added);
    added->set_leader_epoch(record.leader_epoch.value());
  }
  std::vector<host::Task<Answer<RestorePointResponse>>> calls;
  for (auto& [node, requests] : by_leader) {
    for (Request& each : requests) {
      calls.push_back(CallPointMethod(&sources_.peers, node, method, std::move(each)));
    }
  }
  Cuts cuts;
  if (calls.empty()) co_return cuts;
  using Responses = std::vector<Answer<RestorePointResponse>>;
  const Responses responses = co_await scope_.Await<Responses>(
      [&](auto done) { host::Spawn<Responses>(host::All(std::move(calls)), std::move(done)); });
  for (const Answer<RestorePointResponse>& response : responses) {
    if (!response) co_return Fail(Error::Kind::kUnavailable, response.error().message);
    cuts.insert(cuts.end(), response->cuts().begin(), response->cuts().end());
    for (const auto* listed : {&response->unavailable(), &response->unmarked()}) {
      for (const auto& each : *listed) Skip(partition::IdOf(each).value_or(PartitionId()));
    }
  }
  co_return cuts;
}

// It waits for uploads less long than other nodes wait before they write a backup themselves.
host::Task<Result<void>> RestorePoint::CollectCuts(std::string tail_folder) {
  const host::Clock& clock = scope_.host().clock;
  const Instant deadline =
      clock.Now() +
      std::max<Duration>(metadata::LossWindowOf(backup_.image) / 10, kUploadPatienceMin);
  Request request;
  request.set_tail_folder(std::move(tail_folder));
  Partitions pending = tiered_;
  Duration delay = kFirstPollDelay;
  do {
    co_await scope_.Sleep(std::exchange(delay, std::min(2 * delay, kPollDelayMax)));
    request.set_is_overdue(clock.Now() >= deadline);
    const auto cuts = co_await CallLeaders(node::v1::RestorePoints::kCollectCuts, pending, request);
    if (!cuts) co_return Outcome(cuts);
    for (const node::v1::LogCut& cut : *cuts) {
      if (pending.erase(partition::IdOf(cut).value_or(PartitionId())) == 0) continue;
      CO_RETURN_IF_ERROR(AddCut(cut));
    }
    std::erase_if(pending, [&](const PartitionId& id) { return skipped_.contains(id); });
  } while (!pending.empty());
  backup_.has_restore_point = true;
  co_return Result<void>();
}

Result<void> RestorePoint::AddCut(const node::v1::LogCut& collected) {
  const PartitionId id = partition::IdOf(collected).value();
  auto cut = DecodeCut(collected);
  if (!cut) return std::unexpected(cut.error());
  const metadata::RemoteLog log = metadata::FromRecord(collected.log());
  const metadata::RemoteLog* known = backup_.image.remote_logs.Find(id);
  // The sweep may delete what only an older version references.
  if (known != nullptr && log.generation < known->generation) {
    return Fail(Error::Kind::kUnavailable,
                "the leader of " + PartitionName(backup_.image, id) + " has outdated metadata");
  }
  if (log.generation > 0) backup_.image.remote_logs.Set(id, log);
  if (cut->missing_count == 0) backup_.fully_uploaded.insert(id);
  if (*cut != LogCut()) backup_.cuts[id] = *std::move(cut);
  return {};
}

}  // namespace weir::tier
