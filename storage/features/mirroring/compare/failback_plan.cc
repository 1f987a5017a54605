// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/failback_plan.h"

#include <algorithm>
#include <climits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/host/sleep.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/topic_config.h"
#include "storage/features/mirroring/compare/local_log.h"
#include "storage/features/mirroring/compare/shared_end.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

// Each search waits for some round trips, and holds a batch of each side.
constexpr int kParallelSearches = 4;
constexpr size_t kSearchedSliceBytes = 16 << 10;
constexpr size_t kScannedSliceBytes = 256 << 10;
constexpr int kFrontSlices = 2;
constexpr size_t kNamedTopicsMax = 10;

// The first topic's refusal, with the names of the others.
Refusal Summarize(const std::map<std::string, Refusal>& by_topic) {
  Refusal summary = by_topic.begin()->second;
  const size_t named = std::min(by_topic.size(), kNamedTopicsMax);
  auto topic = by_topic.begin();
  for (size_t i = 1; i < named; ++i) {
    summary.message += (i == 1 ? ". The same holds for " : ", ") + (++topic)->first;
  }
  if (named < by_topic.size()) {
    summary.message += " and " + std::to_string(by_topic.size() - named) + " more topics";
  }
  return summary;
}

class FailbackPlanner {
 public:
  FailbackPlanner(const storage::ShardCore& core, SourceCluster source,
                  const std::vector<FailbackTopic>& topics)
      : core_(core), source_(std::move(source)) {
    for (const FailbackTopic& topic : topics) {
      if (topic.is_copy) copies_.insert(topic.id);
      for (int32_t i = 0, count = core.image().PartitionCount(topic.id); i < count; ++i) {
        partitions_.push_back({{topic.id, PartitionIndex(i)}, {topic.name, i}});
      }
    }
  }

  host::Task<Answer<std::vector<PlannedPartition>>> Run() {
    std::vector<PartitionId> ids;
    std::vector<kafka::client::TopicPartition> names;
    for (const PlannedPartition& partition : partitions_) {
      ids.push_back(partition.id);
      names.push_back(partition.name);
    }
    auto local = co_await ReadLocalBounds(&core_, std::move(ids));
    if (!local) co_return std::unexpected(local.error());
    local_bounds_ = *std::move(local);
    source_bounds_ = co_await ReadSourceBounds(source_, std::move(names));
    const Answer<void> read = co_await ReadSourceLags();
    if (!read) co_return std::unexpected(read.error());
    std::vector<host::Task<bool>> searches;
    for (int i = 0; i < kParallelSearches; ++i) searches.push_back(PlanRemaining());
    co_await host::All(std::move(searches));
    if (error_) co_return std::unexpected(*error_);
    if (!in_bucket_.empty()) co_return std::unexpected(Summarize(in_bucket_));
    co_return std::move(partitions_);
  }

 private:
  host::Task<Answer<void>> ReadSourceLags() {
    std::vector<std::string> names;
    for (const PlannedPartition& each : partitions_) {
      if (each.name.partition == 0) names.push_back(each.name.topic);
    }
    auto all = co_await ReadSettings(source_.client, std::move(names));
    if (!all) co_return std::unexpected(AsSourceError(all.error()));
    for (auto& [name, settings] : *all) {
      if (!settings) co_return std::unexpected(AsSourceError({name, 0}, settings.error()));
      source_lags_[name] =
          (*settings)["cleanup.policy"].value.contains("compact")
              ? metadata::ParseNumber((*settings)["min.compaction.lag.ms"].value).value_or(0)
              : INT64_MAX;
    }
    co_return Answer<void>();
  }

  host::Task<bool> PlanRemaining() {
    co_await host::Yield(core_.host.strand);
    while (!error_ && next_ < partitions_.size()) {
      PlannedPartition& partition = partitions_[next_++];
      const Answer<void> planned = co_await Plan(partition);
      if (!planned && !error_) error_ = planned.error();
    }
    co_return !error_;
  }

  host::Task<Answer<void>> Plan(PlannedPartition& partition) {
    const LogBounds here = local_bounds_.at(partition.id);
    const Answer<LogBounds>& there = source_bounds_.at(partition.name);
    if (!there) co_return std::unexpected(AsSourceError(partition.name, there.error()));
    ComparisonRules rules = LocalRulesOf(core_.image(), partition.id);
    rules.is_source_compacted = true;
    // Otherwise the source would refuse the first fetch after the failback.
    rules.compares_epochs = there->leader_epoch != kNoLeaderEpoch;
    LocalLogReader local(core_, partition.id);
    SourceLogReader remote(source_, partition.name);
    LogComparison logs(local, remote, core_.host.work, rules, kSearchedSliceBytes);
    Answer<Offset> shared_end =
        co_await FindSharedEnd(logs, {here, *there, copies_.contains(partition.id.topic)});
    if (shared_end) shared_end = co_await FindUncompactedEnd(partition, logs, *shared_end);
    if (!shared_end) co_return std::unexpected(shared_end.error());
    RemovalInput input{.local = here, .source_start = there->start, .shared_end = *shared_end};
    if (*shared_end < here.end && *shared_end > std::max(here.start, there->start - 1)) {
      const auto at_source = co_await remote.UncommittedAcross(*shared_end);
      if (!at_source) co_return std::unexpected(at_source.error());
      const auto aborted = co_await local.AbortedAcross(*shared_end);
      if (!aborted) co_return std::unexpected(aborted.error());
      input.at_source = *at_source;
      input.aborted_here = *aborted;
    }
    const Answer<Removal> removal = RemovalOf(partition, std::move(input));
    if (!removal) in_bucket_.try_emplace(partition.name.topic, removal.error());
    partition.leader_epoch = here.leader_epoch;
    partition.removal = removal.value_or(Removal());
    co_return Answer<void>();
  }

  // The logs also part where one side has compacted what the other's settings keep. A compaction
  // that was turned off since is looked for only at the front, because such a log can be huge.
  host::Task<Answer<Offset>> FindUncompactedEnd(const PlannedPartition& partition,
                                                LogComparison& logs, Offset shared_end) {
    const metadata::TopicConfig config = metadata::TopicConfigOf(core_.image(), partition.id.topic);
    const LogBounds here = local_bounds_.at(partition.id);
    const int64_t source_lag = source_lags_.at(partition.name.topic);
    // What only this side has is at risk only if its whole log is dropped.
    const int64_t local_lag =
        config.is_compacted && shared_end < here.end ? config.compaction_lag_ms_min : 0;
    if (source_lag == 0 && local_lag == 0) co_return shared_end;
    ComparisonRules rules = LocalRulesOf(core_.image(), partition.id);
    rules.is_local_compacted = rules.is_source_compacted = true;
    rules.local_kept_from = KeptFrom(source_lag, core_.host.clock.WallNow());
    rules.source_kept_from = KeptFrom(local_lag, core_.host.clock.WallNow());
    LogComparison scan(logs.local(), logs.source(), core_.host.work, rules, kScannedSliceBytes);
    const Offset from = std::max(here.start, source_bounds_.at(partition.name)->start);
    co_return co_await FindFirstDifference(scan, from, shared_end,
                                           config.is_compacted ? INT_MAX : kFrontSlices);
  }

  Answer<Removal> RemovalOf(const PlannedPartition& partition, RemovalInput input) const {
    const metadata::TopicConfig config = metadata::TopicConfigOf(core_.image(), partition.id.topic);
    const metadata::RemoteLog* remote = core_.image().remote_logs.Find(partition.id);
    input.is_compacted = config.is_compacted;
    input.remote_log = remote != nullptr && remote->is_active ? remote : nullptr;
    input.is_uploading = !config.tiering.is_copy_disabled;
    const Answer<Removal> removal = PlanRemoval(input);
    if (removal) return removal;
    return Refuse(removal.error().code,
                  partition.name.topic + "-" + std::to_string(partition.name.partition) +
                      " cannot follow the source: " + removal.error().message);
  }

  const storage::ShardCore& core_;
  const SourceCluster source_;
  std::set<TopicId> copies_;
  std::vector<PlannedPartition> partitions_;
  std::map<PartitionId, LogBounds> local_bounds_;
  std::map<kafka::client::TopicPartition, Answer<LogBounds>> source_bounds_;
  // The min.compaction.lag.ms of each topic, or INT64_MAX if it is not compacted.
  std::map<std::string, int64_t> source_lags_;
  size_t next_ = 0;
  std::optional<Refusal> error_;
  // By topic. The search goes on, so that the operator learns of all of them at once.
  std::map<std::string, Refusal> in_bucket_;
};

}  // namespace

host::Task<Answer<std::vector<PlannedPartition>>> PlanFailback(const storage::ShardCore* core,
                                                               SourceCluster source,
                                                               std::vector<FailbackTopic> topics) {
  FailbackPlanner planner(*core, std::move(source), topics);
  co_return co_await planner.Run();
}

}  // namespace weir::mirror
