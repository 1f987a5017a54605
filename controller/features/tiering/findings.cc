// SPDX-License-Identifier: Apache-2.0
#include "controller/features/tiering/findings.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::TieringReport;

void AddShardPartitions(const TieringReport::Partitions& shard, TieringReport::Partitions& node) {
  const int32_t count = node.count() + shard.count();
  if (node.count() == 0) node = shard;
  node.set_count(count);
}

// Of each kind of failure, one shard's stands for all.
void AddShardReport(const TieringReport& shard, TieringReport& node) {
  node.set_location(shard.location());
  if (shard.has_read_failure() && shard.claim_problem() >= node.claim_problem()) {
    node.set_claim_problem(shard.claim_problem());
    *node.mutable_read_failure() = shard.read_failure();
  }
  if (shard.has_upload_failure() && !node.has_upload_failure()) {
    *node.mutable_upload_failure() = shard.upload_failure();
  }
  AddShardPartitions(shard.failing_uploads(), *node.mutable_failing_uploads());
  AddShardPartitions(shard.overdue_uploads(), *node.mutable_overdue_uploads());
  if (!node.has_download_failure() && shard.has_download_failure()) {
    *node.mutable_download_failure() = shard.download_failure();
  }
  AddShardPartitions(shard.stalled_downloads(), *node.mutable_stalled_downloads());
  if (shard.has_backup_failure()) *node.mutable_backup_failure() = shard.backup_failure();
  if (shard.has_sweep_failure()) *node.mutable_sweep_failure() = shard.sweep_failure();
  node.set_is_slow(node.is_slow() || shard.is_slow());
  node.set_is_backup_overdue(node.is_backup_overdue() || shard.is_backup_overdue());
  node.mutable_damaged_objects()->MergeFrom(shard.damaged_objects());
}

std::map<NodeId, TieringReport> TieringReportsByNode(const HealthFacts& facts) {
  std::map<NodeId, TieringReport> nodes;
  for (const node::v1::HealthReport& report : facts.reports) {
    const metadata::Node* node = facts.image.nodes.Find(NodeId(report.node_id()));
    if (!report.has_tiering() || node == nullptr || !node->is_active()) continue;
    AddShardReport(report.tiering(), nodes[node->id]);
  }
  return nodes;
}

bool HasTieredTopics(const metadata::Image& image) {
  for (const auto& [id, log] : image.remote_logs) {
    if (log.is_active) return true;
  }
  for (const auto& [id, topic] : image.topics) {
    if (metadata::IsTiered(image, id)) return true;
  }
  return false;
}

bool IsUploaded(const metadata::Image& image, const TopicId& topic) {
  if (!metadata::IsTiered(image, topic)) return false;
  const auto stopped = metadata::EffectiveTopicConfig(image, topic, "remote.log.copy.disable");
  return metadata::ParseBool(stopped.value) != true;
}

// Nothing if the topic has never had a remote log.
std::optional<bool> HasActiveRemoteLog(const metadata::Image& image, const TopicId& topic) {
  std::optional<bool> is_active;
  auto at = image.remote_logs.LowerBound({topic, PartitionIndex(0)});
  for (; at != image.remote_logs.end() && at->first.topic == topic; ++at) {
    is_active = is_active.value_or(false) || at->second.is_active;
  }
  return is_active;
}

std::string ListOf(const std::vector<std::string>& names) {
  constexpr size_t kNamedMax = 20;
  std::string list = names.front();
  for (size_t i = 1; i < std::min(names.size(), kNamedMax); ++i) list += ", " + names[i];
  if (names.size() <= kNamedMax) return list;
  return list + " and " + std::to_string(names.size() - kNamedMax) + " more";
}

const char* StateOf(const TieringReport::DamagedObject& object) {
  if (object.is_unreadable()) return "unreadable in";
  return object.is_missing() ? "missing from" : "corrupt in";
}

class TieringExamination {
 public:
  TieringExamination(const metadata::Image& image, Findings& findings)
      : image_(image), findings_(findings) {}

  void ExamineMetadata() {
    if (image_.bucket.is_restoring) {
      Add(Finding::SEVERITY_UNHEALTHY, "restore_unfinished", "",
          "a restore from the bucket has begun and not finished, so nothing is uploaded or backed "
          "up. If it was interrupted, run weir cluster restore again");
    }
    for (const auto& [id, node] : image_.nodes) {
      if (!node.is_active() || metadata::HasBucket(node) || !IsBucketNeeded()) continue;
      AddOfNode(Finding::SEVERITY_UNHEALTHY, "node_without_bucket", id,
                "has no bucket, although some topics are tiered. It can neither upload their "
                "records nor serve those in the bucket. Restart it with the --bucket flags of the "
                "other nodes");
    }
  }

  // A backup has the state of the internal topics without their logs.
  void ExamineTopics() {
    if (image_.bucket.is_restoring || !metadata::RequireBuckets(image_, "")) return;
    std::vector<std::string> untiered;
    std::vector<std::string> stopped;
    std::vector<std::string> turning_off;
    std::vector<std::string> turned_off;
    for (const auto& [name, id] : image_.topic_ids) {
      if (metadata::IsInternalTopic(name) || IsUploaded(image_, id)) continue;
      if (metadata::IsTiered(image_, id)) {
        stopped.push_back(name);
      } else if (const auto is_active = HasActiveRemoteLog(image_, id)) {
        (*is_active ? turning_off : turned_off).push_back(name);
      } else {
        untiered.push_back(name);
      }
    }
    const char* enable = "remote.storage.enable=true";
    const char* lacks_new =
        "no backup has the new records of these topics, so a restore would end where their uploads "
        "were stopped";
    AddNotBackedUp(
        untiered,
        "no backup has the records of these topics, so a restore would bring them back empty",
        enable);
    AddNotBackedUp(stopped, lacks_new, "remote.log.copy.disable=false");
    AddNotBackedUp(turning_off, lacks_new, enable);
    AddNotBackedUp(turned_off,
                   "tiering was turned off for these topics. Backups from before that keep their "
                   "uploaded records until they expire, and a restore from a later one would bring "
                   "them back empty",
                   enable);
  }

  // Uploads and backups fail whenever the bucket cannot be used, so that cause hides them.
  void ExamineNode(NodeId node, const TieringReport& report) {
    AddStalledDownloads(node, report);
    if (report.claim_problem() != TieringReport::CLAIM_PROBLEM_NONE) {
      return AddClaimProblem(node, report);
    }
    if (report.has_read_failure()) {
      AddReadFailure(node, report);
    } else {
      AddWriteFailures(node, report);
    }
    if (report.is_slow()) {
      AddOfNode(Finding::SEVERITY_WARNING, "bucket_slow", node,
                "waits more than 5 s for requests to " + report.location() +
                    ", which delays uploads and reads of old records. Check the store's load and "
                    "the network");
    }
    AddOverdue(node, report);
  }

  void ExamineDamage(const std::map<NodeId, TieringReport>& nodes) {
    std::map<PartitionId, std::map<int64_t, TieringReport::DamagedObject>> by_partition;
    for (const auto& [node, report] : nodes) {
      for (const TieringReport::DamagedObject& object : report.damaged_objects()) {
        const auto id = PartitionOf(object);
        if (id) by_partition[*id].emplace(object.start_offset(), object);
      }
    }
    for (const auto& [id, objects] : by_partition) {
      AddDamage(id, objects.begin()->second, objects.size() - 1);
    }
  }

 private:
  bool IsBucketNeeded() {
    if (!is_bucket_needed_) is_bucket_needed_ = HasTieredTopics(image_);
    return *is_bucket_needed_;
  }
  Finding::Severity OfUnusableBucket() {
    return IsBucketNeeded() ? Finding::SEVERITY_UNHEALTHY : Finding::SEVERITY_WARNING;
  }

  void Add(Finding::Severity severity, const char* reason, std::string subject,
           std::string message) {
    Finding& finding = findings_.emplace_back();
    finding.set_severity(severity);
    finding.set_reason(reason);
    finding.set_subject(std::move(subject));
    finding.set_message(std::move(message));
  }
  void AddOfNode(Finding::Severity severity, const char* reason, NodeId node,
                 const std::string& predicate) {
    const std::string id = std::to_string(node.value());
    Add(severity, reason, "nodes/" + id, "node " + id + " " + predicate);
  }

  // Nothing if it was deleted since the report.
  template <class Entry>
  std::optional<PartitionId> PartitionOf(const Entry& entry) const {
    const auto topic = TopicId::FromBytes(entry.topic_id());
    if (!topic || !image_.topics.Contains(*topic)) return std::nullopt;
    return PartitionId{*topic, PartitionIndex(entry.partition())};
  }
  std::string NameOf(const PartitionId& id) const {
    return image_.topics.Find(id.topic)->name + "/" + std::to_string(id.index.value());
  }
  std::string NameOf(const TieringReport::Partitions& partitions) const {
    const auto first = PartitionOf(partitions);
    const std::string name = first ? NameOf(*first) : "a deleted partition";
    if (partitions.count() == 1) return name;
    return name + " and " + std::to_string(partitions.count() - 1) + " more";
  }

  void AddNotBackedUp(const std::vector<std::string>& topics, const std::string& consequence,
                      const char* setting) {
    if (topics.empty()) return;
    Add(Finding::SEVERITY_WARNING, "topics_not_backed_up",
        topics.size() == 1 ? "topics/" + topics.front() : "",
        consequence + ": " + ListOf(topics) + ". To upload them, run weir topic configure TOPIC " +
            setting);
  }

  void AddClaimProblem(NodeId node, const TieringReport& report) {
    const char* reason = "bucket_marker_missing";
    if (report.claim_problem() == TieringReport::CLAIM_PROBLEM_FOREIGN) reason = "bucket_foreign";
    if (report.claim_problem() == TieringReport::CLAIM_PROBLEM_SUPERSEDED) {
      reason = "bucket_superseded";
    }
    AddOfNode(OfUnusableBucket(), reason, node,
              "uploads nothing: " + report.read_failure().message());
  }

  void AddReadFailure(NodeId node, const TieringReport& report) {
    const TieringReport::Failure& failure = report.read_failure();
    AddOfNode(OfUnusableBucket(),
              failure.is_access_denied() ? "bucket_access_denied" : "bucket_unavailable", node,
              "cannot use " + report.location() + ": " + failure.message() +
                  ". New records stay on disk, and consumers of older ones wait. Run weir check "
                  "bucket");
  }

  void AddWriteFailures(NodeId node, const TieringReport& report) {
    auto add = [&](const char* reason, const std::string& action,
                   const TieringReport::Failure& failure, const char* consequence) {
      if (failure.message().empty()) return;
      AddOfNode(Finding::SEVERITY_WARNING,
                failure.is_access_denied() ? "bucket_access_denied" : reason, node,
                "cannot " + action + ": " + failure.message() + ". " + consequence +
                    ". Run weir check bucket");
    };
    if (image_.bucket.is_restoring) return;
    if (report.has_upload_failure()) {
      add("uploads_failing", "upload " + NameOf(report.failing_uploads()), report.upload_failure(),
          "The records stay on disk until they are uploaded");
    }
    add("backup_failing", "back up the metadata", report.backup_failure(),
        "A restore would use an older backup");
    add("sweep_failing", "delete unreferenced objects", report.sweep_failure(),
        "The bucket grows meanwhile");
  }

  void AddOverdue(NodeId node, const TieringReport& report) {
    const std::string window(metadata::kLossWindow);
    if (report.overdue_uploads().count() > 0) {
      AddOfNode(Finding::SEVERITY_WARNING, "uploads_overdue", node,
                "has records of " + NameOf(report.overdue_uploads()) +
                    " that have waited for their upload for longer than " + window +
                    ". A restore would lack them. weir topic describe shows the upload lag");
    }
    if (report.is_backup_overdue() && !image_.bucket.is_restoring) {
      AddOfNode(Finding::SEVERITY_WARNING, "backup_overdue", node,
                "has made no backup for longer than " + window +
                    ". A restore would lack newer changes, and deleted records stay in the "
                    "bucket. weir bucket status shows the last backup");
    }
  }

  void AddStalledDownloads(NodeId node, const TieringReport& report) {
    if (report.stalled_downloads().count() == 0) return;
    AddOfNode(Finding::SEVERITY_WARNING, "bucket_download_stalled", node,
              "cannot finish turning off the tiering of " + NameOf(report.stalled_downloads()) +
                  ": " + report.download_failure().message() +
                  ". The records stay in the bucket meanwhile, and weir topic describe shows the "
                  "progress");
  }

  void AddDamage(const PartitionId& id, const TieringReport::DamagedObject& first, size_t more) {
    const std::string& topic = image_.topics.Find(id.topic)->name;
    Add(Finding::SEVERITY_UNHEALTHY, "damaged_objects",
        "topics/" + topic + "/partitions/" + std::to_string(id.index.value()),
        "the object with offsets " + std::to_string(first.start_offset()) + " to " +
            std::to_string(first.end_offset() - 1) + " of " + NameOf(id) + " is " + StateOf(first) +
            " the bucket" +
            (more > 0 ? ", and " + std::to_string(more) + " more are damaged" : "") +
            ". weir bucket status lists the keys. Records that a replica has are uploaded again. "
            "For the others, " +
            (first.is_unreadable()
                 ? "restore the object from its archive or grant access, and run weir bucket scrub"
                 : "put back a copy and run weir bucket scrub, or give them up with weir bucket "
                   "discard " +
                       topic));
  }

  const metadata::Image& image_;
  Findings& findings_;
  // Computed on first use, because it reads a setting of every topic.
  std::optional<bool> is_bucket_needed_;
};

}  // namespace

void FindTieringProblems(const HealthFacts& facts, Findings& findings) {
  const std::map<NodeId, TieringReport> nodes = TieringReportsByNode(facts);
  // The cluster has never used a bucket.
  if (nodes.empty() && facts.image.bucket.origin.is_nil()) return;
  TieringExamination examination(facts.image, findings);
  examination.ExamineMetadata();
  for (const auto& [node, report] : nodes) examination.ExamineNode(node, report);
  examination.ExamineDamage(nodes);
  examination.ExamineTopics();
}

}  // namespace weir::service
