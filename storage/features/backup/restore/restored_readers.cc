// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restored_readers.h"

#include <algorithm>
#include <utility>

#include "common/base/concat.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/share_config.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using admin::v1::RestoredReader;
using node::v1::GroupOffsets;
using QueueSummaries = std::map<std::pair<std::string, PartitionId>, node::v1::ShareSummary>;

int64_t OffsetsFrom(const Backup& backup, const PartitionId& id, int64_t offset) {
  return RestoredEnd(backup, id) - WithinRestored(backup, id, Offset(offset));
}

// A queue has finished the records below its frontier, except for those that it counts.
int64_t QueueBacklog(const Backup& backup, const PartitionId& id,
                     const node::v1::ShareSummary& summary) {
  const int64_t from_start = OffsetsFrom(backup, id, summary.start_offset());
  const int64_t from_frontier = OffsetsFrom(backup, id, summary.frontier());
  const int64_t begun = std::max<int64_t>(from_start - from_frontier, 0);
  return from_frontier + std::clamp<int64_t>(summary.unfinished_count(), 0, begun);
}

QueueSummaries SummariesOf(const std::vector<GroupOffsets>& groups) {
  QueueSummaries summaries;
  for (const GroupOffsets& group : groups) {
    for (const GroupOffsets::QueueState& state : group.states()) {
      const PartitionId id = partition::IdOf(state).value_or(PartitionId());
      summaries[{group.group_id(), id}] = state.summary();
    }
  }
  return summaries;
}

void AddGroupBacklogs(const Backup& backup, const GroupOffsets& group,
                      const QueueSummaries& summaries, Backlogs& backlogs) {
  const auto kind =
      group.is_share_group() ? RestoredReader::KIND_QUEUE : RestoredReader::KIND_GROUP;
  for (const std::string& topic : group.read_topics()) {
    backlogs.try_emplace({kind, group.group_id(), topic});
  }
  for (const GroupOffsets::Offset& each : group.offsets()) {
    const PartitionId id = partition::IdOf(each).value_or(PartitionId());
    const metadata::Topic* topic = backup.image.topics.Find(id.topic);
    if (topic == nullptr || metadata::IsInternalTopic(topic->name)) continue;
    const auto summary = summaries.find({group.group_id(), id});
    backlogs[{kind, group.group_id(), topic->name}] +=
        summary != summaries.end() ? QueueBacklog(backup, id, summary->second)
                                   : OffsetsFrom(backup, id, each.offset());
  }
}

int64_t RouteBacklog(const Backup& backup, const metadata::Route& saved) {
  const metadata::Route route = RestoredRoute(backup, saved, backup.image);
  int64_t backlog = 0;
  PartitionId id{route.source_id, PartitionIndex(0)};
  for (const Offset start : route.start_offsets) {
    backlog += OffsetsFrom(backup, id, start.value());
    ++id.index;
  }
  return backlog;
}

Backlogs BacklogsWith(const Backup& backup, const QueueSummaries& summaries) {
  Backlogs backlogs;
  for (const GroupOffsets& group : backup.groups) {
    AddGroupBacklogs(backup, group, summaries, backlogs);
  }
  for (const auto& [name, route] : backup.image.routes) {
    backlogs[{RestoredReader::KIND_ROUTE, name, route.source}] = RouteBacklog(backup, route);
  }
  return backlogs;
}

std::set<std::string> TargetsOf(const metadata::Route& route) {
  std::set<std::string> targets = {route.invalid_target};
  for (const metadata::RouteRule& rule : route.rules) targets.insert(rule.target);
  return targets;
}

// Weir does not know where a group writes.
std::set<std::string> TopicsOf(const metadata::Image& image, const TopicReader& reader) {
  std::set<std::string> topics;
  if (reader.kind == RestoredReader::KIND_ROUTE) {
    topics = TargetsOf(*image.routes.Find(reader.name));
  } else if (reader.kind == RestoredReader::KIND_QUEUE) {
    topics = {metadata::ShareGroupConfigOf(image, reader.name).dead_letter_topic};
  }
  topics.insert(reader.topic);
  return topics;
}

std::set<std::string> EmptiedTopics(const Backup& backup) {
  std::set<std::string> names;
  for (const auto& [name, id] : backup.image.topic_ids) {
    if (!IsRestoredFromBucket(backup, id)) names.insert(name);
  }
  return names;
}

// `saved` has what the reader had before it in the backup.
RestoredReader DescribeReader(const TopicReader& reader, int64_t backlog, const Backlogs& saved) {
  RestoredReader out;
  out.set_kind(reader.kind);
  out.set_name(reader.name);
  out.set_topic(reader.topic);
  out.set_offset_count(backlog);
  if (const auto was = saved.find(reader); was != saved.end()) {
    out.set_finished_count(std::max<int64_t>(backlog - was->second, 0));
  }
  return out;
}

void AddWriterWarnings(const std::string& name, const metadata::Image& cluster,
                       admin::v1::RestoreTopicResponse& out) {
  for (const auto& [route_name, route] : cluster.routes) {
    if (route.source == name) {
      out.add_warnings(Concat("Route ", route_name, " copies all restored records again. To ",
                              "prevent that, delete it first, and create it again afterwards."));
    } else if (TargetsOf(route).contains(name)) {
      out.add_warnings(Concat("Route ", route_name, " writes to this topic, and does not repeat ",
                              "the copies that it has made since the backup."));
    }
  }
  for (const auto& [key, value] : cluster.configs) {
    if (key.key != metadata::kDeadLetterTopicKey || value != name) continue;
    out.add_warnings(Concat("Queue ", key.resource, " has its dead letters in this topic. Its ",
                            "next redrive also repeats those that were redriven before."));
  }
}

}  // namespace

Backlogs SavedBacklogs(const Backup& backup) {
  return BacklogsWith(backup, SummariesOf(backup.groups));
}

void AddReaders(const Backup& backup, const Backlogs& saved,
                admin::v1::RestoreClusterResponse& out) {
  const std::set<std::string> emptied = EmptiedTopics(backup);
  const Backlogs restored = BacklogsWith(backup, SummariesOf(RestoredQueueStates(backup)));
  for (const auto& [reader, backlog] : restored) {
    RestoredReader described = DescribeReader(reader, backlog, saved);
    for (const std::string& topic : TopicsOf(backup.image, reader)) {
      if (emptied.contains(topic)) described.add_empty_topics(topic);
    }
    if (backlog > 0 || !described.empty_topics().empty()) *out.add_readers() = std::move(described);
  }
}

// The topic gets a new id, so no position in it stays.
void AddTopicReaders(const Backup& backup, const TopicId& topic, const std::string& name,
                     const metadata::Image& cluster, const std::set<std::string>& queues,
                     admin::v1::RestoreTopicResponse& out) {
  const bool keeps_name = backup.image.topics.Find(topic)->name == name;
  const Backlogs saved = keeps_name ? SavedBacklogs(backup) : Backlogs();
  std::set<TopicReader> readers;
  for (const auto& [reader, backlog] : saved) {
    if (reader.kind == RestoredReader::KIND_GROUP && reader.topic == name) readers.insert(reader);
  }
  for (const std::string& queue : queues) readers.insert({RestoredReader::KIND_QUEUE, queue, name});
  for (const auto& [route_name, route] : cluster.routes) {
    if (route.source == name) readers.insert({RestoredReader::KIND_ROUTE, route_name, name});
  }
  const int64_t count = RestoredOffsetCount(backup, topic);
  for (const TopicReader& reader : readers) {
    *out.add_readers() = DescribeReader(reader, count, saved);
  }
  AddWriterWarnings(name, cluster, out);
}

}  // namespace weir::tier
