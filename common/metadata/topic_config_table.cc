// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/topic_config_table.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

namespace weir::metadata {
namespace {

using Definition = ConfigDefinition;
using Kind = Definition::Kind;

constexpr int64_t kMaxInt = std::numeric_limits<int32_t>::max();
constexpr int64_t kMaxLong = std::numeric_limits<int64_t>::max();
// A year.
constexpr int64_t kGraceMaxMs = int64_t{365} * 24 * 3600 * 1000;

// 0 would be no compression at all, and is refused.
const std::vector<std::string_view>& GzipLevels() {
  static const std::vector<std::string_view> levels = {"-1", "1", "2", "3", "4",
                                                       "5",  "6", "7", "8", "9"};
  return levels;
}

// Kafka's tools set it for the nodes that take part in a move.
Definition OfNodes(Definition definition) {
  definition.is_of_node = true;
  return definition;
}

// Kafka's tools set it, and nothing here asks for it.
Definition Ignored(Definition definition) {
  definition.is_ignored = true;
  return definition;
}

const std::vector<Definition>& Table() {
  static const std::vector<Definition> table = {
      {"cleanup.policy",
       "delete",
       Kind::kListOf,
       0,
       0,
       {"compact", "delete"},
       "What becomes of old records: \"delete\" drops them by age and size, \"compact\" keeps the "
       "last of each key, \"compact,delete\" does both; empty keeps everything."},
      {"compression.gzip.level", "-1", Kind::kOneOf, 0, 0, GzipLevels(),
       "How hard gzip tries where it is the compression.type: 1 (fast) to 9 (small); -1: 6."},
      {"compression.lz4.level",
       "9",
       Kind::kNumber,
       1,
       17,
       {},
       "How hard lz4 tries where it is the compression.type: 1 to 17; 9 stands for its fast "
       "compressor, the others for the thorough one."},
      {"compression.type",
       "producer",
       Kind::kOneOf,
       0,
       0,
       {"gzip", "lz4", "producer", "snappy", "uncompressed", "zstd"},
       "How batches are compressed on disk; \"producer\" keeps them as they came."},
      {"compression.zstd.level",
       "3",
       Kind::kNumber,
       -131'072,
       22,
       {},
       "How hard zstd tries where it is the compression.type: -131072 (fast) to 22 (small)."},
      {"delete.retention.ms",
       "86400000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How long a record without a value, which deletes its key, is kept in a compacted topic, so "
       "that whoever reads it from the start learns of it. Milliseconds, 0 or more."},
      Ignored({"errors.deadletterqueue.group.enable",
               "false",
               Kind::kBool,
               0,
               0,
               {},
               "Means nothing here: there are no share groups that could write to the topic."}),
      {"file.delete.delay.ms",
       "60000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How long a deleted segment's file stays for those who still read it. Milliseconds, 0 or "
       "more."},
      Ignored({"flush.messages",
               "9223372036854775807",
               Kind::kNumber,
               1,
               kMaxLong,
               {},
               "Means nothing here: weir.durability says when records are on disk. 1 or more."}),
      Ignored({"flush.ms",
               "9223372036854775807",
               Kind::kNumber,
               0,
               kMaxLong,
               {},
               "Means nothing here: weir.durability says when records are on disk. 0 or more."}),
      OfNodes({"follower.replication.throttled.rate",
               "9223372036854775807",
               Kind::kNumber,
               0,
               kMaxLong,
               {},
               "What each node may take in for throttled replicas; for the whole cluster, or one "
               "node. Bytes a "
               "second, 0 or more.",
               true}),
      {"follower.replication.throttled.replicas",
       "",
       Kind::kReplicas,
       0,
       0,
       {},
       "Replicas that are throttled while they are not in sync, as partition:follower, with commas "
       "between; \"*\" for all."},
      {"index.interval.bytes",
       "4096",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "After how many bytes of records a segment's indexes get another entry. Bytes, 0 to "
       "2147483647."},
      {"internal.segment.bytes",
       "0",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "Overrides segment.bytes, without its lower bound; for tests. 0: segment.bytes holds. "
       "Bytes, 0 to 2147483647."},
      OfNodes({"leader.replication.throttled.rate",
               "9223372036854775807",
               Kind::kNumber,
               0,
               kMaxLong,
               {},
               "What each node may send to throttled replicas; for the whole cluster, or one node. "
               "Bytes a "
               "second, 0 or more.",
               true}),
      {"leader.replication.throttled.replicas",
       "",
       Kind::kReplicas,
       0,
       0,
       {},
       "Replicas that are throttled while they are not in sync, as partition:leader, with commas "
       "between; \"*\" for all."},
      Ignored({"local.retention.bytes",
               "-2",
               Kind::kNumber,
               -2,
               kMaxLong,
               {},
               "Means nothing here: all records are on the nodes' own disks. -2 or more."}),
      Ignored({"local.retention.ms",
               "-2",
               Kind::kNumber,
               -2,
               kMaxLong,
               {},
               "Means nothing here: all records are on the nodes' own disks. -2 or more."}),
      {"max.compaction.lag.ms",
       "9223372036854775807",
       Kind::kNumber,
       1,
       kMaxLong,
       {},
       "How long a record may wait in a compacted topic until compaction looks at it. "
       "Milliseconds, 1 or more."},
      Ignored({"max.decompressed.message.bytes",
               "2147483639",
               Kind::kNumber,
               1,
               kMaxInt,
               {},
               "Means nothing here: records are validated as a stream, in bounded memory, up to 1 "
               "GiB a batch. 1 or more."}),
      {"max.message.bytes",
       "1048588",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "The largest record batch that is accepted, after compression. Bytes, 0 to 2147483647; a "
       "value above 133169152 (127 MiB), the most that replication carries, counts as that."},
      {"message.timestamp.after.max.ms",
       "3600000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How far a producer's timestamp may lie after the leader's clock, where "
       "message.timestamp.type is CreateTime. Milliseconds, 0 or more."},
      {"message.timestamp.before.max.ms",
       "9223372036854775807",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How far a producer's timestamp may lie before the leader's clock, where "
       "message.timestamp.type is CreateTime. Milliseconds, 0 or more."},
      {"message.timestamp.type",
       "CreateTime",
       Kind::kOneOf,
       0,
       0,
       {"CreateTime", "LogAppendTime"},
       "Whose clock stamps a record: its producer's, or the leader's when it appends."},
      {"min.cleanable.dirty.ratio",
       "0.5",
       Kind::kRatio,
       0,
       1,
       {},
       "How much of a compacted partition compaction must not have looked at yet, for it to begin. "
       "0 to 1."},
      {"min.compaction.lag.ms",
       "0",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How long compaction leaves a record alone. Milliseconds, 0 or more."},
      {"min.insync.replicas",
       "1",
       Kind::kNumber,
       1,
       kMaxInt,
       {},
       "How many replicas must be in sync for acks=all to be accepted; at most the number of "
       "replicas counts. 1 to 2147483647."},
      Ignored({"preallocate",
               "false",
               Kind::kBool,
               0,
               0,
               {},
               "Means nothing here: files grow as they are written."}),
      Ignored({"remote.copy.lag.bytes",
               "-1",
               Kind::kNumber,
               -1,
               kMaxLong,
               {},
               "Means nothing here: there is no remote storage. -1 or more."}),
      Ignored({"remote.copy.lag.ms",
               "0",
               Kind::kNumber,
               -1,
               kMaxLong,
               {},
               "Means nothing here: there is no remote storage. -1 or more."}),
      Ignored({"remote.log.copy.disable",
               "false",
               Kind::kBool,
               0,
               0,
               {},
               "Means nothing here: there is no remote storage."}),
      Ignored({"remote.log.delete.on.disable",
               "false",
               Kind::kBool,
               0,
               0,
               {},
               "Means nothing here: there is no remote storage."}),
      Ignored({"remote.storage.enable",
               "false",
               Kind::kFalse,
               0,
               0,
               {},
               "Means nothing here: there is no remote storage, so it can only be false."}),
      {"retention.bytes",
       "-1",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "How large a partition may grow before its oldest segments are deleted. Bytes, 0 or more; "
       "-1: without limit."},
      {"retention.ms",
       "604800000",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "How old a segment may grow before it is deleted. Milliseconds, 0 or more; -1: without "
       "limit."},
      {"segment.bytes",
       "1073741824",
       Kind::kNumber,
       1 << 20,
       kMaxInt,
       {},
       "The size at which a partition begins a new segment. Bytes, 1048576 to 2147483647."},
      {"segment.index.bytes",
       "10485760",
       Kind::kNumber,
       4,
       kMaxInt,
       {},
       "The size of an index at which a partition begins a new segment. Bytes, 4 to 2147483647."},
      {"segment.jitter.ms",
       "0",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "By up to how much a segment's age may fall short of segment.ms, by chance, so that not all "
       "partitions begin a new one at once. Milliseconds, 0 or more."},
      {"segment.ms",
       "604800000",
       Kind::kNumber,
       1,
       kMaxLong,
       {},
       "The age at which a partition begins a new segment. Milliseconds, 1 or more."},
      {"unclean.leader.election.enable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether a replica that lacks acknowledged records may lead when no other is left."},
      {"weir.durability",
       "flush",
       Kind::kOneOf,
       0,
       0,
       {"cache", "flush"},
       "Where an acknowledged batch is on every in-sync replica: on disk (\"flush\") or in the "
       "page cache (\"cache\")."},
      {"weir.failed.directory.grace.ms",
       "600000",
       Kind::kNumber,
       -1,
       kGraceMaxMs,
       {},
       "How long a data folder that has failed is waited for, until its replicas are made anew in "
       "others; for the whole cluster alone. Milliseconds, 0 to 31536000000; -1: for ever.",
       true},
  };
  return table;
}

}  // namespace

std::span<const Definition> TopicConfigDefinitions() { return Table(); }

const Definition* FindTopicConfig(std::string_view key) {
  auto found = std::ranges::lower_bound(Table(), key, {}, &Definition::key);
  return found == Table().end() || found->key != key ? nullptr : &*found;
}

}  // namespace weir::metadata
