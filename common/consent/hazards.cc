// SPDX-License-Identifier: Apache-2.0
#include "common/consent/hazards.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "common/base/concat.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/share_config.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"

namespace weir::consent {
namespace {

constexpr int64_t kUnlimited = std::numeric_limits<int64_t>::max();

// Never rounded, as in "12h30m": a record that is a minute too old goes too.
std::string AgeText(int64_t ms) {
  constexpr std::pair<const char*, int64_t> kUnits[] = {
      {"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}, {"ms", 1}};
  std::string text;
  for (const auto& [name, length] : kUnits) {
    if (ms >= length) text += Concat(ms / length, name);
    ms %= length;
  }
  return text.empty() ? "0ms" : text;
}

// What a topic's settings keep. In each field, more is safer.
struct Protection {
  Protection(const SettingLookup& setting, int32_t replication_factor) {
    const auto number = [&](std::string_view key) {
      const int64_t value = metadata::ParseNumber(setting(key)).value_or(-1);
      return value < 0 ? kUnlimited : value;
    };
    const auto is_true = [&](std::string_view key) {
      return metadata::ParseBool(setting(key)) == true;
    };
    const std::string policy = setting("cleanup.policy");
    if (policy.contains("delete")) {
      retention_ms = number(kRetentionMs);
      retention_bytes = number(kRetentionBytes);
    }
    if (policy.contains("compact")) {
      overwritten_ms = number("min.compaction.lag.ms");
      tombstone_ms = number("delete.retention.ms");
    }
    is_uploaded = is_true("remote.storage.enable");
    keeps_bucket = is_uploaded || !is_true(kDeleteOnDisable);
    copies = std::min<int64_t>(number("min.insync.replicas"), replication_factor);
    elects_cleanly = !is_true("unclean.leader.election.enable");
    syncs = !setting("weir.durability").contains("cache");
  }

  int64_t retention_ms = kUnlimited;
  int64_t retention_bytes = kUnlimited;
  int64_t overwritten_ms = kUnlimited;
  int64_t tombstone_ms = kUnlimited;
  bool is_uploaded = false;
  bool keeps_bucket = true;
  int64_t copies = 1;
  bool elects_cleanly = true;
  bool syncs = true;
};

// The most replicas of any of its partitions.
int32_t ReplicationFactorOf(const metadata::Image& image, const TopicId& topic) {
  int32_t most = 1;
  image.ForEachPartition(topic, [&](const PartitionId&, const metadata::Partition& each) {
    most = std::max(most, static_cast<int32_t>(each.replicas.size()));
  });
  return most;
}

bool HasRemoteLog(const metadata::Image& image, const TopicId& topic) {
  const auto first = image.remote_logs.LowerBound({topic, PartitionIndex(0)});
  return first != image.remote_logs.end() && first->first.topic == topic;
}

}  // namespace

std::vector<Loss> TopicHazards(const TopicAtRisk& topic, const SettingLookup& before,
                               const SettingLookup& after) {
  const Protection was(before, topic.replication_factor);
  const Protection is(after, topic.replication_factor);
  std::vector<Loss> losses;
  const auto add = [&](const char* kind, std::string_view key, std::string description) {
    losses.push_back({.kind = kind,
                      .resource = "topics/" + topic.name,
                      .description = std::move(description),
                      .setting = std::string(key),
                      .value = after(key)});
  };
  const std::string deletes = "deletes the records of " + topic.name;
  if (is.retention_ms < was.retention_ms) {
    add(kRecords, kRetentionMs, deletes + " that are older than " + AgeText(is.retention_ms));
  }
  if (is.retention_bytes < was.retention_bytes) {
    add(kRecords, kRetentionBytes,
        Concat(deletes, " beyond ", Counted(is.retention_bytes, "byte"), " in a partition"));
  }
  if (is.overwritten_ms < was.overwritten_ms) {
    add(kRecords, "min.compaction.lag.ms",
        deletes + " that have no key, or whose key has a later record");
  }
  // A topic that begins to be compacted has the loss above.
  if (was.tombstone_ms != kUnlimited && is.tombstone_ms < was.tombstone_ms) {
    add(kRecords, "delete.retention.ms",
        Concat("deletes the tombstones of ", topic.name, " after ", AgeText(is.tombstone_ms),
               ", so that a slower consumer keeps their keys"));
  }
  if ((topic.has_remote_log || was.is_uploaded) && was.keeps_bucket && !is.keeps_bucket) {
    add(kRecords, kDeleteOnDisable, deletes + " that are only in the bucket");
  }
  const std::string may_lose = " lose acknowledged records of " + topic.name;
  if (is.copies < was.copies) {
    add(kDurability, "min.insync.replicas",
        Concat("lets the failure of ", Counted(is.copies, "replica"), may_lose));
  }
  if (was.elects_cleanly && !is.elects_cleanly) {
    add(kDurability, "unclean.leader.election.enable", "lets a leader election" + may_lose);
  }
  if (was.syncs && !is.syncs) {
    add(kDurability, "weir.durability", "lets a power failure" + may_lose);
  }
  return losses;
}

std::vector<Loss> TopicHazards(const metadata::Image& before, const metadata::Image& after,
                               const metadata::Topic& topic) {
  const auto lookup = [&topic](const metadata::Image& image) -> SettingLookup {
    return [&image, &topic](std::string_view key) {
      return metadata::EffectiveTopicConfig(image, topic.id, key).value;
    };
  };
  return TopicHazards(
      {topic.name, HasRemoteLog(before, topic.id), ReplicationFactorOf(before, topic.id)},
      lookup(before), lookup(after));
}

std::vector<Loss> ClusterHazards(const metadata::Image& before, const metadata::Image& after) {
  std::vector<Loss> losses;
  const auto add = [&](const char* kind, std::string_view key, int64_t ms, std::string text) {
    losses.push_back({.kind = kind,
                      .resource = "configs/cluster",
                      .description = std::move(text),
                      .setting = std::string(key),
                      .value = std::to_string(ms)});
  };
  const int64_t offsets_ms = metadata::CoordinatorConfigOf(after).offsets_retention_ms;
  if (offsets_ms < metadata::CoordinatorConfigOf(before).offsets_retention_ms) {
    add(kOffsets, "offsets.retention.minutes", offsets_ms,
        "deletes the committed offsets of each group that has not read their topic for " +
            AgeText(offsets_ms));
  }
  const Duration backups = metadata::BackupRetentionOf(after);
  if (backups < metadata::BackupRetentionOf(before)) {
    const int64_t ms = backups / std::chrono::milliseconds(1);
    add(kBackups, metadata::kBackupRetention, ms,
        "expires the backups that are older than " + AgeText(ms) +
            ", with the deleted topics and records that only they have");
  }
  return losses;
}

std::vector<Loss> QueueHazards(const metadata::Image& before, const metadata::Image& after,
                               const std::string& queue) {
  const metadata::ShareGroupConfig was = metadata::ShareGroupConfigOf(before, queue);
  const metadata::ShareGroupConfig is = metadata::ShareGroupConfigOf(after, queue);
  const bool drops = is.dead_letter_topic.empty();
  const bool empties = was.copies_to_dead_letter && !is.copies_to_dead_letter;
  if (was.dead_letter_topic.empty() || (!drops && !empties)) return {};
  return {{.kind = kSkippedRecords,
           .resource = queue.empty() ? "configs/cluster" : "queues/" + queue,
           .description = Concat("makes ", queue.empty() ? "queues" : "queue " + queue,
                                 drops ? " drop" : " give up the contents of",
                                 " the records whose dead letters are not written yet"),
           .setting = drops ? metadata::kDeadLetterTopicKey
                            : "errors.deadletterqueue.copy.record.enable"}};
}

Loss KeyOrderLoss(const std::string& topic) {
  return {.kind = kKeyOrder,
          .resource = "topics/" + topic,
          .description = "moves keys of the compacted topic " + topic +
                         " to other partitions, so that nothing can replace or delete their "
                         "present values"};
}

}  // namespace weir::consent
