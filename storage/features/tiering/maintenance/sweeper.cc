// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/sweeper.h"

#include <optional>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr size_t kConcurrentPartitions = 4;
// Unchanged partitions need no request, so the sweep must yield by itself.
constexpr size_t kPartitionsBetweenYields = 500;

}  // namespace

host::Task<Result<std::vector<TopicId>>> ListTopicFolders(host::ObjectStore& store,
                                                          ClusterId origin) {
  std::vector<TopicId> topics;
  ListingPages pages(store, {.prefix = TopicsFolder(origin), .groups_folders = true});
  while (pages.has_more()) {
    const auto page = co_await pages.Next();
    if (!page) co_return std::unexpected(page.error().While("listing the topics"));
    for (const std::string& folder : page->folders) {
      if (const auto topic = TopicOfKey(folder)) topics.push_back(*topic);
    }
  }
  co_return topics;
}

struct Sweeper::Pass {
  TaskScope& scope;
  const SweepRound& round;
  DeletionQueue queue;
  std::vector<PartitionId> unswept = {};
  // They count as swept only when their keys have left the queue.
  std::map<PartitionId, SweptPartition> swept = {};
};

host::Task<Result<void>> Sweeper::Sweep(TaskScope& scope, SweepRound round) {
  Pass pass{scope, round, DeletionQueue(scope.store(), verify_)};
  // First, because the rest of the round makes them incomplete.
  for (const std::string& key : round.older_backups) co_await pass.queue.Add(key);
  co_await pass.queue.Flush();
  if (pass.queue.error()) co_return std::unexpected(*pass.queue.error());
  for (const std::string& key : round.older_tails) co_await pass.queue.Add(key);
  Result<void> result;
  for (const TopicId& topic : round.topics) {
    round.image.ForEachPartition(
        topic, [&](const PartitionId& id, const auto&) { pass.unswept.push_back(id); });
    if (round.image.topics.Contains(topic)) continue;
    if (PLANTED_BUG("tiering: a deleted topic stays in the bucket")) continue;
    auto swept =
        co_await SweepDeletedTopic(scope.store(), pass.queue, round.image.bucket.origin, topic);
    if (result) result = std::move(swept);
  }
  std::vector<host::Task<Result<void>>> workers;
  while (workers.size() < kConcurrentPartitions) workers.push_back(SweepPartitions(pass));
  for (auto awaited = co_await host::All(std::move(workers)); auto& swept : awaited) {
    if (result) result = std::move(swept);
  }
  co_await pass.queue.Flush();
  if (pass.queue.has_given_up()) co_return std::unexpected(*pass.queue.error());
  for (const PartitionId& id : pass.queue.incomplete()) pass.swept.erase(id);
  swept_ = std::move(pass.swept);
  if (pass.queue.error()) co_return std::unexpected(*pass.queue.error());
  co_return result;
}

host::Task<Result<void>> Sweeper::SweepPartitions(Pass& pass) {
  Result<void> result;
  for (size_t count = 0;; ++count) {
    if (count % kPartitionsBetweenYields == 0) co_await pass.scope.Sleep({});
    if (pass.unswept.empty() || pass.queue.has_given_up()) co_return result;
    const PartitionId id = pass.unswept.back();
    pass.unswept.pop_back();
    const auto swept = co_await SweepIfChanged(pass, id);
    if (swept || !result) continue;
    result = std::unexpected(swept.error().While("sweeping partition " +
                                                 std::to_string(id.index.value()) + " of topic " +
                                                 pass.round.image.topics.Find(id.topic)->name));
  }
}

host::Task<Result<void>> Sweeper::SweepIfChanged(Pass& pass, PartitionId id) {
  const auto target = SweepTarget::Of(pass.round.image, id);
  if (!target) co_return std::unexpected(target.error());
  const auto kept = SweepTarget::Of(pass.round.kept, id);
  if (!kept) co_return std::unexpected(kept.error());
  const SweepTargets targets{*target, *kept};
  const auto found = swept_.find(id);
  const SweptPartition* last = found == swept_.end() ? nullptr : &found->second;
  const Instant now = pass.scope.host().clock.Now();
  const SweepScope scope = ChooseSweepScope(targets, last, now, pass.round.listing_interval);
  if (scope == SweepScope::kNothing) {
    pass.swept[id] = *last;
    co_return Result<void>();
  }
  const auto has_unsettled =
      co_await SweepPartition(pass.scope.store(), pass.queue, report_, targets, scope);
  if (!has_unsettled) co_return std::unexpected(has_unsettled.error());
  pass.swept[id] = {targets, scope == SweepScope::kEverything ? now : last->listed_at,
                    *has_unsettled};
  co_return Result<void>();
}

}  // namespace weir::tier
