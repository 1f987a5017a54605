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

// Confluent's class names, and the same without their package.
const std::vector<std::string_view>& SubjectNameStrategies() {
  static const std::vector<std::string_view> names = {
      "TopicNameStrategy",
      "RecordNameStrategy",
      "TopicRecordNameStrategy",
      "io.confluent.kafka.serializers.subject.TopicNameStrategy",
      "io.confluent.kafka.serializers.subject.RecordNameStrategy",
      "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"};
  return names;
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
       "How old records are removed: \"delete\" removes them by age and size, \"compact\" keeps "
       "the latest record of each key, and \"compact,delete\" does both. Empty keeps everything."},
      {"compression.gzip.level", "-1", Kind::kOneOf, 0, 0, GzipLevels(),
       "The compression level if compression.type is gzip: 1 (fastest) to 9 (smallest); -1 means "
       "6."},
      {"compression.lz4.level",
       "9",
       Kind::kNumber,
       1,
       17,
       {},
       "The compression level if compression.type is lz4: 1 to 17. Level 9 selects lz4's fast "
       "compressor, and the others its high-compression one."},
      {"compression.type",
       "producer",
       Kind::kOneOf,
       0,
       0,
       {"gzip", "lz4", "producer", "snappy", "uncompressed", "zstd"},
       "The compression of record batches on disk. \"producer\" keeps the producer's compression."},
      {"compression.zstd.level",
       "3",
       Kind::kNumber,
       -131'072,
       22,
       {},
       "The compression level if compression.type is zstd: -131072 (fastest) to 22 (smallest)."},
      {"confluent.key.schema.validation",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether each key must have the id of a schema that is registered under the topic's "
       "subject. A null key passes."},
      {"confluent.key.subject.name.strategy",
       "io.confluent.kafka.serializers.subject.TopicNameStrategy", Kind::kOneOf, 0, 0,
       SubjectNameStrategies(),
       "The subject against which keys are validated: TOPIC-key (TopicNameStrategy), the "
       "record's full name (RecordNameStrategy), or TOPIC- and that name "
       "(TopicRecordNameStrategy)."},
      {"confluent.schema.validation.context.name",
       "default",
       Kind::kText,
       0,
       0,
       {},
       "The registry context of the records' schema ids, such as .legacy, or . for the default "
       "context. It applies to validation and to decoding. \"default\" accepts any context that "
       "has the topic's subject."},
      {"confluent.value.schema.validation",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether each value must have the id of a schema that is registered under the topic's "
       "subject. A null value passes."},
      {"confluent.value.subject.name.strategy",
       "io.confluent.kafka.serializers.subject.TopicNameStrategy", Kind::kOneOf, 0, 0,
       SubjectNameStrategies(),
       "The subject against which values are validated: TOPIC-value (TopicNameStrategy), the "
       "record's full name (RecordNameStrategy), or TOPIC- and that name "
       "(TopicRecordNameStrategy)."},
      {"delete.retention.ms",
       "86400000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How long a compacted topic keeps a tombstone, so that a consumer reading from the start "
       "sees the deletion. Milliseconds, 0 or more."},
      {"errors.deadletterqueue.group.enable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether share groups may use this topic for their dead letters."},
      {"file.delete.delay.ms",
       "60000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How long the file of a deleted segment is kept for reads in progress. Milliseconds, 0 or "
       "more."},
      Ignored(
          {"flush.messages",
           "9223372036854775807",
           Kind::kNumber,
           1,
           kMaxLong,
           {},
           "Has no effect in Weir: weir.durability controls when records are flushed. 1 or more."}),
      Ignored(
          {"flush.ms",
           "9223372036854775807",
           Kind::kNumber,
           0,
           kMaxLong,
           {},
           "Has no effect in Weir: weir.durability controls when records are flushed. 0 or more."}),
      OfNodes({"follower.replication.throttled.rate",
               "9223372036854775807",
               Kind::kNumber,
               0,
               kMaxLong,
               {},
               "The rate at which a node may receive data for throttled replicas. Set it for the "
               "cluster or for one node. Bytes per second, 0 or more.",
               true}),
      {"follower.replication.throttled.replicas",
       "",
       Kind::kReplicas,
       0,
       0,
       {},
       "The replicas whose replication is throttled on the follower while they are out of sync: "
       "partition:node,... or \"*\" for all."},
      {"index.interval.bytes",
       "4096",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "The amount of record data between two entries of a segment's indexes. Bytes, 0 to "
       "2147483647."},
      {"internal.segment.bytes",
       "0",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "For tests: overrides segment.bytes, without its lower bound. 0 uses segment.bytes. Bytes, "
       "0 to 2147483647."},
      OfNodes({"leader.replication.throttled.rate",
               "9223372036854775807",
               Kind::kNumber,
               0,
               kMaxLong,
               {},
               "The rate at which a node may send data to throttled replicas. Set it for the "
               "cluster or for one node. Bytes per second, 0 or more.",
               true}),
      {"leader.replication.throttled.replicas",
       "",
       Kind::kReplicas,
       0,
       0,
       {},
       "The replicas that throttle out-of-sync followers while they are the leader: "
       "partition:node,... or \"*\" for all."},
      {"local.retention.bytes",
       "-2",
       Kind::kNumber,
       -2,
       kMaxLong,
       {},
       "How large the part of a tiered partition on disk may grow before its oldest uploaded "
       "segments are deleted there. Bytes, at most retention.bytes; -1 means no limit, and -2 the "
       "same as retention.bytes."},
      {"local.retention.ms",
       "-2",
       Kind::kNumber,
       -2,
       kMaxLong,
       {},
       "How long the records of a tiered topic stay on disk, provided that they are uploaded. "
       "Milliseconds, at most retention.ms; -1 means no limit, and -2 the same as retention.ms."},
      {"max.compaction.lag.ms",
       "9223372036854775807",
       Kind::kNumber,
       1,
       kMaxLong,
       {},
       "The longest time before a record in a compacted topic becomes due for compaction. "
       "Milliseconds, 1 or more."},
      Ignored({"max.decompressed.message.bytes",
               "2147483639",
               Kind::kNumber,
               1,
               kMaxInt,
               {},
               "Has no effect in Weir: records are validated as a stream, in bounded memory, up to "
               "1 GiB per batch. 1 or more."}),
      {"max.message.bytes",
       "1048588",
       Kind::kNumber,
       0,
       kMaxInt,
       {},
       "The largest record batch that is accepted, after compression. Bytes, 0 to 2147483647; the "
       "effective maximum is 133169152 (127 MiB)."},
      {"message.timestamp.after.max.ms",
       "3600000",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How far a record's timestamp may be ahead of the leader's clock, if message.timestamp.type "
       "is CreateTime. Milliseconds, 0 or more."},
      {"message.timestamp.before.max.ms",
       "9223372036854775807",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "How far a record's timestamp may be behind the leader's clock, if message.timestamp.type "
       "is CreateTime. Milliseconds, 0 or more."},
      {"message.timestamp.type",
       "CreateTime",
       Kind::kOneOf,
       0,
       0,
       {"CreateTime", "LogAppendTime"},
       "Whether a record's timestamp is set by the producer (CreateTime) or by the leader "
       "(LogAppendTime)."},
      {"min.cleanable.dirty.ratio",
       "0.5",
       Kind::kRatio,
       0,
       1,
       {},
       "The fraction of a partition's log that must be uncompacted before compaction starts. 0 to "
       "1."},
      {"min.compaction.lag.ms",
       "0",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "The minimum time that a record stays uncompacted. Milliseconds, 0 or more."},
      {"min.insync.replicas",
       "1",
       Kind::kNumber,
       1,
       kMaxInt,
       {},
       "The number of in-sync replicas required to accept a write with acks=all, capped at the "
       "replication factor. 1 to 2147483647."},
      Ignored({"preallocate",
               "false",
               Kind::kBool,
               0,
               0,
               {},
               "Has no effect in Weir: segment files grow as they are written."}),
      {"remote.copy.lag.bytes",
       "-1",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "An upload waits until this many newer bytes follow it, or until remote.copy.lag.ms is "
       "reached. Bytes, at most the local retention; 0 means no delay, and -1 the same as the "
       "local retention."},
      {"remote.copy.lag.ms",
       "0",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "An upload waits until its records are this old, or until remote.copy.lag.bytes is reached. "
       "Milliseconds, at most the local retention; 0 means no delay, and -1 the same as the local "
       "retention."},
      {"remote.log.copy.disable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Stops the uploads of a tiered topic. Its records in the bucket stay readable until "
       "retention deletes them."},
      {"remote.log.delete.on.disable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Makes remote.storage.enable=false delete the records that the leader has only in the "
       "bucket. Otherwise the replicas download them."},
      {"remote.storage.enable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether the topic's records are uploaded to the bucket (tiered storage). The default is "
       "true for a topic that was created while the nodes had a bucket. Internal topics are never "
       "tiered."},
      {"retention.bytes",
       "-1",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "How large a partition may grow before its oldest segments are deleted. Bytes, 0 or more; "
       "-1 means no limit."},
      {"retention.ms",
       "604800000",
       Kind::kNumber,
       -1,
       kMaxLong,
       {},
       "How long records are kept before their segment is deleted. Milliseconds, 0 or more; -1 "
       "means no limit."},
      {"segment.bytes",
       "1073741824",
       Kind::kNumber,
       1 << 20,
       kMaxInt,
       {},
       "The size at which a partition rolls a new segment. Bytes, 1048576 to 2147483647."},
      {"segment.index.bytes",
       "10485760",
       Kind::kNumber,
       4,
       kMaxInt,
       {},
       "The index size at which a partition rolls a new segment. Bytes, 4 to 2147483647."},
      {"segment.jitter.ms",
       "0",
       Kind::kNumber,
       0,
       kMaxLong,
       {},
       "The maximum random time subtracted from segment.ms, so that partitions do not all roll at "
       "once. Milliseconds, 0 or more."},
      {"segment.ms",
       "604800000",
       Kind::kNumber,
       1,
       kMaxLong,
       {},
       "The age at which a partition rolls a new segment. Milliseconds, 1 or more."},
      {"unclean.leader.election.enable",
       "false",
       Kind::kBool,
       0,
       0,
       {},
       "Whether an out-of-sync replica may become leader as a last resort, which can lose "
       "acknowledged records."},
      {"weir.durability",
       "flush",
       Kind::kOneOf,
       0,
       0,
       {"cache", "flush"},
       "Whether in-sync replicas acknowledge a batch once it is on disk (\"flush\") or once it is "
       "in the page cache (\"cache\")."},
      {"weir.failed.directory.grace.ms",
       "600000",
       Kind::kNumber,
       -1,
       kGraceMaxMs,
       {},
       "How long the cluster waits for a failed data directory before it recreates its replicas "
       "elsewhere. Cluster-wide only. Milliseconds, 0 to 31536000000; -1 waits forever.",
       true},
      {"weir.leader.racks",
       "",
       Kind::kRacks,
       0,
       0,
       {},
       "The racks whose replicas are preferred as leaders, with commas. Other replicas lead while "
       "none of those can. Empty: all racks."},
      {"weir.schema.validation.mode",
       "enforce",
       Kind::kOneOf,
       0,
       0,
       {"count", "enforce"},
       "Whether schema validation rejects a batch that has an invalid record (\"enforce\"), or "
       "appends it and counts the record (\"count\")."},
      {"weir.schema.validation.scope",
       "id",
       Kind::kOneOf,
       0,
       0,
       {"id", "payload"},
       "Whether schema validation checks only a record's schema id (\"id\"), or also decodes the "
       "record against that schema (\"payload\")."},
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
