// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/backlog.h"

#include <algorithm>

#include "common/metadata/share_config.h"
#include "storage/coordinator/share/read_topics.h"

namespace weir::queues {
namespace {

using coordinator::share::GroupState;
using coordinator::share::Progress;

std::optional<Progress> ProgressIn(const GroupState& state, const PartitionId& id) {
  const coordinator::share::PartitionState* stored = state.partitions.Find(id);
  return stored != nullptr && stored->checkpoint ? stored->checkpoint->progress : std::nullopt;
}

std::set<std::string> TopicsOf(const metadata::Image& image, const GroupState& state) {
  std::set<std::string> names;
  for (const auto& [id, stored] : state.partitions) {
    const metadata::Topic* topic = image.topics.Find(id.topic);
    if (topic != nullptr && ProgressIn(state, id)) names.insert(topic->name);
  }
  for (const auto& [name, is_read] : state.topics) names.insert(name);
  for (const auto& [id, member] : state.members) {
    names.insert(member.topics.begin(), member.topics.end());
  }
  return names;
}

Progress EffectiveProgress(const StoredQueue& queue, const StoredPartition& partition,
                           const metrics::LogRange& range) {
  const bool begins_at_end = queue.begins_at_end && !partition.is_added;
  const Offset start = begins_at_end ? range.high_watermark : range.log_start;
  return partition.progress.value_or(Progress{.start_offset = start, .frontier = start});
}

int64_t AgeMsOf(const StoredQueue& queue, const StoredPartition& partition,
                const LeaderReports& reports, WallTime now) {
  const std::optional<Offset> oldest = OldestOffsetOf(queue, partition, reports);
  if (!oldest) return 0;
  const auto found = reports.timestamps.find({partition.id, *oldest});
  if (found == reports.timestamps.end()) return kUnknown;
  return found->second ? std::max<int64_t>(now.ms - found->second->ms, 0) : 0;
}

int64_t SumIfKnown(int64_t a, int64_t b) { return a < 0 || b < 0 ? kUnknown : a + b; }

metrics::Lag DepthOf(const StoredQueue& queue, const StoredPartition& partition,
                     const Progress& progress, const LeaderReports& reports) {
  metrics::Reader reader = ReaderOf(queue, partition);
  if (!partition.progress && queue.begins_at_end && !partition.is_added)
    reader.next = progress.frontier;
  return reports.lags.DepthOf(reader, progress.start_offset, progress.unfinished_count);
}

}  // namespace

StoredQueue StoredQueueOf(const metadata::Image& image, const std::string& group,
                          const GroupState& state) {
  const auto config = metadata::ShareGroupConfigOf(image, group);
  const bool begins_at_end = config.offset_reset.kind == metadata::OffsetReset::Kind::kLatest;
  StoredQueue queue{group, state, {}, begins_at_end, !config.reads_committed};
  for (const std::string& name : TopicsOf(image, state)) {
    const TopicId* topic = image.topic_ids.Find(name);
    const int32_t count = topic == nullptr ? 0 : image.PartitionCount(*topic);
    for (int32_t index = 0; index < count; ++index) {
      const PartitionId id{*topic, PartitionIndex(index)};
      queue.partitions.push_back({name, id, ProgressIn(state, id),
                                  coordinator::share::IsAddedPartition(state, image, id)});
    }
  }
  return queue;
}

metrics::Reader ReaderOf(const StoredQueue& queue, const StoredPartition& partition) {
  return {partition.id, partition.progress ? partition.progress->frontier : Offset(0),
          queue.gets_aborted_records ? metrics::Isolation::kUncommitted
                                     : metrics::Isolation::kCommitted};
}

std::optional<Offset> OldestOffsetOf(const StoredQueue& queue, const StoredPartition& partition,
                                     const LeaderReports& reports) {
  const auto found = reports.lags.ranges.find(partition.id);
  if (found == reports.lags.ranges.end()) return std::nullopt;
  const metrics::LogRange& range = found->second;
  const Progress progress = EffectiveProgress(queue, partition, range);
  if (DepthOf(queue, partition, progress, reports).records == 0) return std::nullopt;
  return std::max(progress.start_offset, range.log_start);
}

admin::v1::Backlog BacklogOf(const StoredQueue& queue, const StoredPartition& partition,
                             const LeaderReports& reports, WallTime now) {
  const Progress stored = partition.progress.value_or(Progress());
  admin::v1::Backlog backlog;
  if (const auto view = reports.views.find({queue.group, partition.id});
      view != reports.views.end()) {
    backlog = view->second;
  } else {
    backlog.set_in_flight(reports.viewed.contains(partition.id) ? 0 : kUnknown);
    if (backlog.in_flight() == kUnknown) {
      metrics::AddCaveatOf(metrics::Lag::Unknown(metrics::Lag::Doubt::kNoLeader), "in_flight",
                           backlog);
    }
    backlog.set_delayed(stored.delayed_count);
  }
  backlog.set_dead_letter_count(stored.dead_letter_count);
  backlog.set_expired_count(stored.expired_count);
  const auto found = reports.lags.ranges.find(partition.id);
  if (found == reports.lags.ranges.end()) {
    backlog.set_depth(kUnknown);
    backlog.set_oldest_age_ms(kUnknown);
    const auto unknown = metrics::Lag::Unknown(metrics::Lag::Doubt::kNoLeader);
    metrics::AddCaveatOf(unknown, "depth", backlog);
    return backlog;
  }
  const metrics::LogRange& range = found->second;
  const Progress progress = EffectiveProgress(queue, partition, range);
  const metrics::Lag depth = DepthOf(queue, partition, progress, reports);
  backlog.set_depth(depth.records);
  metrics::AddCaveatOf(depth, "depth", backlog);
  // No leader counts while the queue has no consumers.
  backlog.set_expired_count(stored.expired_count + progress.Expired(range.log_start));
  // Retention may have deleted delayed records, and the figures were not read at one moment.
  backlog.set_delayed(std::min(backlog.delayed(), backlog.depth()));
  backlog.set_oldest_age_ms(AgeMsOf(queue, partition, reports, now));
  return backlog;
}

void AddBacklog(const admin::v1::Backlog& part, admin::v1::Backlog& total) {
  total.set_depth(SumIfKnown(total.depth(), part.depth()));
  for (const char* field : {"depth", "in_flight"}) api::InheritCaveats(total, part, field);
  total.set_in_flight(SumIfKnown(total.in_flight(), part.in_flight()));
  total.set_delayed(total.delayed() + part.delayed());
  const bool knows_age = total.oldest_age_ms() >= 0 && part.oldest_age_ms() >= 0;
  total.set_oldest_age_ms(knows_age ? std::max(total.oldest_age_ms(), part.oldest_age_ms())
                                    : kUnknown);
  total.set_dead_letter_count(total.dead_letter_count() + part.dead_letter_count());
  total.set_expired_count(total.expired_count() + part.expired_count());
  total.set_awaiting_dead_letter(total.awaiting_dead_letter() + part.awaiting_dead_letter());
  total.set_bad_header_count(total.bad_header_count() + part.bad_header_count());
  if (total.dead_letter_error().empty()) total.set_dead_letter_error(part.dead_letter_error());
  if (total.bad_header_error().empty()) total.set_bad_header_error(part.bad_header_error());
}

}  // namespace weir::queues
