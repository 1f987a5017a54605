// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/record_text.h"

#include <sstream>
#include <vector>

#include "common/metadata/records.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/security_records.h"
#include "common/metadata/security_text.h"

namespace weir::metadata {
namespace {

template <class List, class Each>
void AddList(std::ostream& out, const char* name, const List& list, Each each) {
  out << ' ' << name << " (";
  const char* separator = "";
  for (const auto& item : list) {
    out << separator;
    each(item);
    separator = " ";
  }
  out << ')';
}

void AddNodes(std::ostream& out, const char* name, const std::vector<NodeId>& nodes) {
  AddList(out, name, nodes, [&](NodeId node) { out << node; });
}

const char* Word(NodeState state) {
  switch (state) {
    case NodeState::kFenced:
      return "fenced";
    case NodeState::kActive:
      return "active";
    case NodeState::kStopping:
      return "stopping";
  }
  return "in a state that is not known";
}

void Add(std::ostream& out, const v1::ClusterRecord& record) {
  out << "cluster " << UuidOf(record.cluster_id()).ToString() << " created at "
      << record.created_at_ms();
}

void Add(std::ostream& out, const v1::FeatureLevelRecord& record) {
  out << "feature " << record.name() << " level " << record.level();
}

void Add(std::ostream& out, const v1::NodeRecord& record) {
  Node node = FromRecord(record);
  out << "node " << node.id << ' ' << Word(node.state) << " epoch " << node.epoch << " incarnation "
      << node.incarnation;
  AddList(out, "at", node.listeners, [&](const Listener& listener) {
    out << listener.name << '=' << listener.host << ':' << listener.port;
  });
  AddList(out, "directories", node.directories, [&](const DirectoryId& id) { out << id; });
  if (!node.failed_directories.empty()) {
    AddList(out, "failed", node.failed_directories, [&](const DirectoryId& id) { out << id; });
  }
  if (!node.slow_directories.empty()) {
    AddList(out, "slow", node.slow_directories, [&](const DirectoryId& id) { out << id; });
  }
  if (node.is_isolated) out << " isolated";
  if (!node.rack.empty()) out << " rack " << node.rack;
  if (!node.version.empty()) out << " version " << node.version;
}

void Add(std::ostream& out, const v1::RemoveNodeRecord& record) {
  out << "remove node " << record.node_id();
}

void Add(std::ostream& out, const v1::TopicRecord& record) {
  out << "topic " << record.name() << ' ' << UuidOf(record.topic_id()).ToString();
  if (record.tiered_by_default()) out << " tiered by default";
}

void Add(std::ostream& out, const v1::RemoveTopicRecord& record) {
  out << "remove topic " << UuidOf(record.topic_id()).ToString();
}

void Add(std::ostream& out, const v1::PartitionRecord& record) {
  Partition partition = FromRecord(record);
  out << "partition " << UuidOf(record.topic_id()).ToString() << '/' << record.partition() << ' '
      << TextOf(partition);
  AddList(out, "on", partition.replicas, [&](const Replica& replica) { out << replica.node; });
}

void Add(std::ostream& out, const v1::ConfigRecord& record) {
  ConfigKey key = KeyOf(record);
  out << "config ";
  if (key.scope == ConfigScope::kCluster) out << "of the cluster ";
  if (key.scope == ConfigScope::kNode) out << "of node " << key.resource << ' ';
  if (key.scope == ConfigScope::kTopic) out << "of topic " << key.resource << ' ';
  if (key.scope == ConfigScope::kGroup) out << "of group " << key.resource << ' ';
  if (key.scope == ConfigScope::kClientMetrics) out << "of subscription " << key.resource << ' ';
  out << key.key;
  if (record.has_value()) {
    out << '=' << record.value();
  } else {
    out << " by default";
  }
}

void Add(std::ostream& out, const v1::MirroringRecord& record) {
  if (record.has_mirror()) {
    const auto& mirror = record.mirror();
    out << "mirror " << mirror.name() << " of cluster " << mirror.source_cluster_id()
        << (mirror.paused() ? " paused" : "") << (mirror.finished() ? " finished" : "");
  } else if (record.has_topic()) {
    const auto& topic = record.topic();
    out << "mirrored topic " << UuidOf(topic.topic_id()).ToString() << " of " << topic.mirror()
        << ' ' << v1::MirroringRecord::Topic::Phase_Name(topic.phase());
  } else if (record.has_partition()) {
    auto partition = record.partition();
    out << "mirrored partition " << UuidOf(partition.topic_id()).ToString() << '/'
        << partition.partition();
    partition.clear_topic_id();
    partition.clear_partition();
    out << ' ' << partition.ShortDebugString();
  } else {
    out << "remove mirror " << record.remove_mirror();
  }
}

void Add(std::ostream& out, const v1::RouteRecord& record) {
  out << "route " << record.name() << (record.paused() ? " paused" : " running") << " from "
      << record.source() << " by " << record.owner_principal();
  AddList(out, "to", record.rules(), [&](const auto& rule) { out << rule.target(); });
}

void Add(std::ostream& out, const v1::RemoteLogRecord& record) {
  out << "remote log " << IdOf(record) << " generation " << record.generation();
  if (!record.active()) {
    out << " inactive";
    return;
  }
  out << " start " << record.start_offset() << " end " << record.end_offset() << " epoch "
      << record.last_epoch() << " clean " << record.clean_end_offset() << " bytes "
      << record.bytes();
}

void Add(std::ostream& out, const v1::BucketClaimRecord& record) {
  out << "bucket claim origin " << FromRecord(record).origin << " restores "
      << record.restore_count() << (record.restoring() ? " restoring" : "");
}

void Add(std::ostream& out, const v1::BackupHistoryRecord& record) {
  out << "backup history";
  for (const auto& backup : record.backups()) out << " " << backup.token() << "@" << backup.index();
}

void Add(std::ostream& out, const v1::ProducerIdsRecord& record) {
  out << "producer ids " << record.first_producer_id() << " to " << record.next_producer_id() - 1
      << " for node " << record.node_id() << " epoch " << record.node_epoch();
}

void Add(std::ostream& out, const v1::RequestRecord& record) {
  out << "request " << UuidOf(record.request_id()).ToString() << " answered with "
      << record.answer().size() << " bytes";
}

void Add(std::ostream& out, const v1::TermRecord& record) {
  out << "term " << record.term() << " opened by controller " << record.controller_id();
}

void Add(std::ostream& out, const v1::VotersRecord& record) {
  out << "voters";
  AddList(out, "are", FromRecord(record), [&](const Voter& voter) {
    out << voter.id << '@' << voter.endpoint << " with directory " << voter.directory;
  });
}

void Add(std::ostream& out, const v1::OperationRecord& record) {
  const Operation operation = FromRecord(record);
  out << "operation " << operation.id << ' ' << NameOf(operation.state) << " at " << operation.done
      << " of " << operation.total << ": " << operation.description;
  if (!operation.note.empty()) out << "; " << operation.note;
}

void Add(std::ostream& out, const v1::RemoveOperationRecord& record) {
  out << "remove operation " << record.operation_id();
}

void Add(std::ostream& out, const v1::MoveRecord& record) {
  const Move move = FromRecord(record);
  out << "move " << IdOf(record);
  AddNodes(out, "from", move.origin);
  AddNodes(out, "to", move.target);
  out << (move.has_begun ? " begun" : " planned") << " by operation " << move.operation;
}

void Add(std::ostream& out, const v1::RemoveMoveRecord& record) {
  out << "remove move " << IdOf(record);
}

}  // namespace

std::string TextOf(const Partition& partition) {
  std::ostringstream out;
  out << "leader ";
  if (partition.leader == kNoNode) {
    out << "none";
  } else {
    out << partition.leader;
  }
  out << " epoch " << partition.leader_epoch << '.' << partition.partition_epoch;
  AddNodes(out, "isr", partition.isr);
  if (!partition.eligible_leaders.empty()) AddNodes(out, "eligible", partition.eligible_leaders);
  if (!partition.outdated.empty()) AddNodes(out, "outdated", partition.outdated);
  if (partition.last_known_leader != kNoNode) out << " last " << partition.last_known_leader;
  if (partition.awaits_last_leader) out << " awaited";
  if (partition.unclean_epoch != kNoLeaderEpoch) out << " unclean " << partition.unclean_epoch;
  for (const SuspectedLoss& loss : partition.suspected_losses) {
    out << " lost " << loss.from << "..";
    if (loss.to) out << *loss.to;
  }
  if (partition.recovering) out << " recovering";
  if (!partition.adding.empty()) AddNodes(out, "adding", partition.adding);
  if (!partition.removing.empty()) AddNodes(out, "removing", partition.removing);
  return out.str();
}

std::string TextOf(const v1::Record& record) {
  if (!IsWellFormed(record)) {
    return "not known to this version: " + WithoutSecrets(record).ShortDebugString();
  }
  std::ostringstream out;
  switch (record.record_case()) {
    case v1::Record::kCluster:
      Add(out, record.cluster());
      break;
    case v1::Record::kFeatureLevel:
      Add(out, record.feature_level());
      break;
    case v1::Record::kNode:
      Add(out, record.node());
      break;
    case v1::Record::kRemoveNode:
      Add(out, record.remove_node());
      break;
    case v1::Record::kTopic:
      Add(out, record.topic());
      break;
    case v1::Record::kRemoveTopic:
      Add(out, record.remove_topic());
      break;
    case v1::Record::kPartition:
      Add(out, record.partition());
      break;
    case v1::Record::kConfig:
      Add(out, record.config());
      break;
    case v1::Record::kProducerIds:
      Add(out, record.producer_ids());
      break;
    case v1::Record::kRequest:
      Add(out, record.request());
      break;
    case v1::Record::kTerm:
      Add(out, record.term());
      break;
    case v1::Record::kVoters:
      Add(out, record.voters());
      break;
    case v1::Record::kOperation:
      Add(out, record.operation());
      break;
    case v1::Record::kRemoveOperation:
      Add(out, record.remove_operation());
      break;
    case v1::Record::kMove:
      Add(out, record.move());
      break;
    case v1::Record::kRemoveMove:
      Add(out, record.remove_move());
      break;
    case v1::Record::kSecurity:
      return TextOf(record.security());
    case v1::Record::kRoute:
      Add(out, record.route());
      break;
    case v1::Record::kRemoveRoute:
      out << "remove route " << record.remove_route().name();
      break;
    case v1::Record::kMirroring:
      Add(out, record.mirroring());
      break;
    case v1::Record::kRemoteLog:
      Add(out, record.remote_log());
      break;
    case v1::Record::kBucketClaim:
      Add(out, record.bucket_claim());
      break;
    case v1::Record::kBackupHistory:
      Add(out, record.backup_history());
      break;
    case v1::Record::RECORD_NOT_SET:
      break;
  }
  return out.str();
}

}  // namespace weir::metadata
