// SPDX-License-Identifier: Apache-2.0
// What the metadata machine may be asked to decide. Values. Chance (new ids, seeds) is drawn by
// whoever asks, for decisions are pure.
#pragma once

#include <any>
#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/machine/decision.h"
#include "common/metadata/image.h"
#include "common/metadata/share_config.h"
#include "controller/decide/limits.h"
#include "controller/decide/operation_commands.h"
#include "controller/decide/outcomes.h"
#include "controller/decide/request_key.h"
#include "controller/decide/security_commands.h"
#include "proto/metadata/records.pb.h"

namespace weir::decide {

// The mark in a node's latest heartbeat, which may be ahead of the one in its record.
struct ReportedMark {
  NodeEpoch epoch = {};
  LogIndex mark = {};

  // What the node's present directories have reached. A report from another start of the node
  // does not count: that one may have had other directories.
  LogIndex ReachedBy(const metadata::Node& node) const {
    return epoch == node.epoch && mark > node.mark ? mark : node.mark;
  }
};

// A new incarnation leaves every ISR, and gets an epoch. It starts fenced.
struct RegisterNode {
  NodeId node;
  Incarnation incarnation;
  NodeEpoch previous_epoch;
  std::vector<metadata::Listener> listeners;
  std::string rack;
  std::vector<DirectoryId> directories;
  std::vector<metadata::FeatureRange> features;
  std::string version;
  // Its session is alive (Liveness): another incarnation is refused.
  bool is_session_alive = false;
  // Of each directory, in their order, the highest mark that it can show, by which an older copy of
  // it is known; 0, or none at all: nothing is known of it.
  std::vector<LogIndex> marks = {};
  ReportedMark last_reported = {};
  // As in node::v1::Register.
  std::vector<Incarnation> unused_incarnations = {};
};

// `applied` is what the node says it has applied: its own registration at least. `mark`: what all
// its directories that work can show from now on; 0: they have none.
struct UnfenceNode {
  NodeId node;
  NodeEpoch epoch;
  LogIndex applied;
  LogIndex mark = {};
};

// `mark`: the last one that the node told; 0: none was heard.
struct FenceNode {
  NodeId node;
  NodeEpoch epoch;
  LogIndex mark = {};
  // As they were when its session ended. It has not learned of any later change.
  PersistentMap<PartitionId, metadata::Partition> partitions_seen = {};
};

struct StopNode {
  NodeId node;
  NodeEpoch epoch;
};

// Of a node that waits to stop.
struct HandOver {
  NodeId node;
  // All who wait, and are given nothing.
  std::set<NodeId> waiting;
};

// Replaces the node's marks, and moves leaders and the ISR away from what they name.
struct MarkDegraded {
  NodeId node;
  NodeEpoch epoch;
  std::vector<DirectoryId> slow_directories;
  bool is_isolated = false;
};

struct ElectLongest {
  std::vector<std::pair<PartitionId, NodeId>> leaders;
  // Of the last batch in each of those logs.
  std::map<PartitionId, LeaderEpoch> last_epochs = {};
};

struct CreateTopic {
  std::string name;
  // -1: num.partitions.
  int32_t partition_count = 0;
  // 0: default.replication.factor, or as many as there are nodes if fewer, those that are away
  // included.
  int32_t replication_factor = 0;
  std::vector<std::pair<std::string, std::string>> configs;
  bool validate_only = false;
  std::optional<RequestKey> request_id;
  // By chance.
  TopicId new_id;
  uint64_t seed = 0;
  // The nodes of each partition, where that is not left to us; then both numbers are 0.
  std::vector<std::vector<NodeId>> assignments = {};
};

struct DeleteTopic {
  std::string name;
  std::optional<RequestKey> request_id;
  // Instead of the name.
  std::optional<TopicId> id = {};
  bool validate_only = false;
};

struct ChangeIsr {
  NodeId node;
  NodeEpoch node_epoch;
  PartitionId partition;
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  struct Member {
    NodeId node;
    NodeEpoch epoch;
  };
  std::vector<Member> isr;
  // Marked members that `isr` leaves out early.
  std::vector<NodeId> stalled = {};
  // The leader cannot tell these from slow ones, because the metadata does not.
  std::vector<DirectoryId> hung_directories = {};
};

struct UpdateConfigs {
  metadata::ConfigScope scope = metadata::ConfigScope::kTopic;
  // "" for the cluster, the node id in decimal, or the topic's name.
  std::string resource;
  std::vector<std::pair<std::string, std::string>> set;
  std::vector<std::string> reset;
  // Of lists: items that come to those that are there, or go.
  std::vector<std::pair<std::string, std::string>> append;
  std::vector<std::pair<std::string, std::string>> subtract;
  // Whatever is not named goes back to its default.
  bool resets_others = false;
  bool validate_only = false;
  std::optional<RequestKey> request_id;
  // For a change that names a group's dead-letter topic.
  std::optional<metadata::DeadLetterOwner> dead_letter_owner = {};
};

struct AllocateProducerIds {
  NodeId node;
  NodeEpoch epoch;
};

struct AddPartitions {
  std::string topic;
  // In all, those that are there included.
  int32_t partition_count = 0;
  bool validate_only = false;
  std::optional<RequestKey> request_id;
  // By chance.
  uint64_t seed = 0;
  // The nodes of each new partition, where that is not left to us.
  std::vector<std::vector<NodeId>> assignments = {};
};

struct ElectLeaders {
  std::vector<PartitionName> partitions;
  // Not the preferred replica, but any that is there, for partitions that nobody can lead without
  // losing something.
  bool unclean = false;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

struct Reassign {
  struct Move {
    PartitionName partition;
    // In order of preference: the first should lead.
    std::vector<NodeId> replicas;
  };
  std::vector<Move> moves;
  bool validate_only = false;
  std::optional<RequestKey> request_id;
  // Each partition keeps its number of replicas.
  bool keeps_replication = false;
};

struct CancelReassign {
  std::vector<PartitionName> partitions;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

struct DrainNode {
  NodeId node;
  // It is not coming back.
  bool decommission = false;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

struct UndrainNode {
  NodeId node;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

struct RemoveNode {
  NodeId node;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

// A node says that one of its data folders does not work any more.
struct FailDirectory {
  NodeId node;
  NodeEpoch epoch;
  DirectoryId directory;
};

// What a controller says that it supports; nothing: it did not answer.
struct ControllerFeatures {
  ControllerId id;
  std::optional<std::vector<metadata::FeatureRange>> supported;
};

// A node says that the log of one replica has failed, and the rest of its data folder has not.
struct FailReplica {
  NodeId node;
  NodeEpoch node_epoch;
  PartitionId partition;
  LeaderEpoch leader_epoch;
  // It cannot be opened at all. Else it still has all that was committed.
  bool is_lost = false;
};

// A node has a complete copy of its replica in another of its directories, and has stopped writing
// to the replica. The copy takes its place.
struct SwitchDirectory {
  NodeId node;
  NodeEpoch node_epoch;
  PartitionId partition;
  // Once the partition has a later one, the node knows that the command can no longer take effect.
  PartitionEpoch partition_epoch;
  DirectoryId directory;
  bool validate_only = false;
};

struct UpgradeFeature {
  std::string name;
  int32_t level = 0;
  // What this controller supports, which decides it; and the others of the quorum.
  std::vector<metadata::FeatureRange> supported;
  bool validate_only = false;
  std::optional<RequestKey> request_id;
  std::vector<ControllerFeatures> others = {};
};

// Of the active controller's own accord: the preferred replicas lead these again.
struct BalanceLeaders {
  std::vector<PartitionId> partitions;
};

// Of the active controller's own accord: a partition that has another eligible leader stops waiting
// for its last one.
struct GiveUpLastLeaders {};

// Of the active controller's own accord: the next replicas leave the nodes that are being emptied,
// and the data folders that are not waited for any more.
struct DrainStep {
  // Partitions under way at once.
  int32_t moving_max = 1;
  // Those that have failed, and not come back in time.
  std::vector<DirectoryId> given_up = {};
};

// Another controller is to take part in the quorum: a learner at first.
struct AddLearner {
  metadata::Voter voter;
  std::optional<RequestKey> request_id;
  // What it says that it supports; nothing: it did not answer.
  std::optional<std::vector<metadata::FeatureRange>> supported = {};
  bool validate_only = false;
};

// It has caught up.
struct PromoteLearner {
  ControllerId id;
  DirectoryId directory;
};

struct RemoveVoter {
  ControllerId id;
  // Only if this is its directory.
  std::optional<DirectoryId> directory;
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

using Decision = machine::Decision<metadata::v1::Entry, Outcome>;

// A command of controller/features, which brings its own overload of Decide.
struct FeatureCommand {
  template <class Body>
    requires Body::kIsOfFeature
  FeatureCommand(Body command) {
    if constexpr (requires { command.request_id; }) request_id = command.request_id;
    if constexpr (requires { command.validate_only; }) validate_only = command.validate_only;
    body = std::move(command);
    decide = [](const metadata::Image& tip, const std::any& erased, machine::Now now) {
      return Decide(tip, std::any_cast<const Body&>(erased), now);
    };
  }

  std::any body;
  Decision (*decide)(const metadata::Image& tip, const std::any& body, machine::Now now);
  std::optional<RequestKey> request_id;
  bool validate_only = false;
};

using Command =
    std::variant<RegisterNode, UnfenceNode, FenceNode, StopNode, HandOver, ElectLongest,
                 CreateTopic, DeleteTopic, ChangeIsr, UpdateConfigs, AllocateProducerIds,
                 AddPartitions, ElectLeaders, Reassign, CancelReassign, DrainNode, UndrainNode,
                 RemoveNode, FailDirectory, FailReplica, UpgradeFeature, BalanceLeaders, DrainStep,
                 AddLearner, PromoteLearner, RemoveVoter, StartRebalance, ExtendRebalance,
                 PaceRebalance, CancelOperation, OperationStep, ChangeSecurity, SwitchDirectory,
                 MarkDegraded, GiveUpLastLeaders, FeatureCommand>;

// From then on it is judged, and nothing is written.
void SetValidateOnly(Command& command);

Decision RefuseDecision(ErrorCode code, std::string message);

}  // namespace weir::decide
