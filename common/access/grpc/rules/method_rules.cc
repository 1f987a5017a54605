// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/method_rules.h"

#include <iterator>
#include <utility>

#include "common/access/grpc/envelope.h"
#include "common/access/grpc/rules/client_rules.h"
#include "common/access/grpc/rules/process_checks.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/operations.pb.h"
#include "proto/admin/process.pb.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/restore.pb.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/admin/statistics.pb.h"
#include "proto/admin/tiering.pb.h"
#include "proto/log/log.pb.h"
#include "proto/node/audit.pb.h"
#include "proto/node/coordination.pb.h"
#include "proto/node/delegation_tokens.pb.h"
#include "proto/node/forwarding.pb.h"
#include "proto/node/group_offsets.pb.h"
#include "proto/node/health.pb.h"
#include "proto/node/leader_records.pb.h"
#include "proto/node/load.pb.h"
#include "proto/node/node_queues.pb.h"
#include "proto/node/node_tiering.pb.h"
#include "proto/node/remote_logs.pb.h"
#include "proto/node/replica_moves.pb.h"
#include "proto/node/replication.pb.h"
#include "proto/node/restore_points.pb.h"
#include "proto/node/route_changes.pb.h"
#include "proto/node/routing.pb.h"
#include "proto/node/session.pb.h"
#include "proto/node/share_state.pb.h"
#include "proto/node/statistics.pb.h"
#include "proto/node/witness.pb.h"
#include "proto/raft/raft.pb.h"
#include "proto/raft/stops.pb.h"
#include "proto/raft/whereabouts.pb.h"

namespace weir::access {
namespace {

using enum security::Operation;

template <security::Operation kOperation>
Answer<Requirements> OnCluster(const Bytes&, const security::Identity&) {
  return Requirements{Requirement::On(security::Resource::Cluster(), kOperation)};
}

Answer<Requirements> OnlyLogin(const Bytes&, const security::Identity&) { return Requirements(); }

constexpr MethodRule kOpen{.is_open = true};
constexpr MethodRule kAnyUser{.clients = OnlyLogin};
// The method itself checks each item: it leaves out or refuses what the caller may not access.
constexpr MethodRule kCheckedPerItem{.clients = OnlyLogin};

constexpr MethodRule kDescribeCluster{.clients = OnCluster<kDescribe>};
constexpr MethodRule kAlterCluster{.clients = OnCluster<kAlter>};
constexpr MethodRule kDescribeClusterConfigs{.clients = OnCluster<kDescribeConfigs>};
constexpr MethodRule kAlterClusterConfigs{.clients = OnCluster<kAlterConfigs>};

constexpr MethodRule kNodes{.admits_nodes = true};
constexpr MethodRule kControllers{.admits_controllers = true};
constexpr MethodRule kProcesses{.admits_nodes = true, .admits_controllers = true};

constexpr MethodRule Clients(ClientRule rule) { return {.clients = rule}; }

constexpr MethodRule AndNodes(MethodRule rule, MessageCheck check = nullptr) {
  rule.admits_nodes = true;
  rule.process_check = check;
  return rule;
}

constexpr MethodRule AndControllers(MethodRule rule) {
  rule.admits_controllers = true;
  return rule;
}

constexpr std::pair<std::string_view, MethodRule> kRules[] = {
    // Records.
    {log::v1::Log::kLocate, kCheckedPerItem},
    {log::v1::Log::kInitProducer, Clients(rules::InitProducer)},
    {log::v1::Log::kAppend, Clients(rules::Append)},
    {log::v1::Log::kAppendStream, kCheckedPerItem},
    {log::v1::Log::kFetch, {.clients = rules::Fetch, .is_long_poll = true}},
    {log::v1::Log::kFetchStream, Clients(rules::Fetch)},
    {log::v1::Log::kOffsets, Clients(rules::Offsets)},
    {log::v1::Log::kOffsetForTime, Clients(rules::OffsetForTime)},
    {log::v1::Log::kDeleteRecords, Clients(rules::DeleteRecords)},
    {admin::v1::Records::kListOffsets, Clients(rules::ListOffsets)},
    {admin::v1::Records::kSearchRecords, {.clients = rules::SearchRecords, .is_long_poll = true}},
    {admin::v1::Records::kDownloadRecord, Clients(rules::DownloadRecord)},
    {admin::v1::Records::kProduceRecord, Clients(rules::ProduceRecord)},
    {admin::v1::Records::kTrimRecords, Clients(rules::TrimRecords)},

    // Topics, partitions and configs.
    {admin::v1::Topics::kCreateTopic, AndNodes(Clients(rules::CreateTopic), CreatesInternalTopic)},
    {admin::v1::Topics::kGetTopic, Clients(rules::GetTopic)},
    {admin::v1::Topics::kListTopics, kCheckedPerItem},
    {admin::v1::Topics::kDeleteTopic, Clients(rules::DeleteTopic)},
    {admin::v1::Topics::kAddPartitions, Clients(rules::AddPartitions)},
    {admin::v1::Partitions::kListPartitions, Clients(rules::ListPartitions)},
    {admin::v1::Partitions::kElectLeaders, kAlterCluster},
    {admin::v1::Partitions::kReassignPartitions, kAlterCluster},
    {admin::v1::Partitions::kCancelReassignments, kAlterCluster},
    {admin::v1::Configs::kGetConfigs, Clients(rules::GetConfigs)},
    {admin::v1::Configs::kUpdateConfigs, Clients(rules::UpdateConfigs)},

    // Groups and transactions. A node authorizes its client, then calls the coordinator as itself.
    {admin::v1::Coordinators::kListCoordinators, kDescribeCluster},
    {admin::v1::Groups::kListGroups, AndNodes(kCheckedPerItem)},
    {admin::v1::Groups::kGetGroup, AndNodes(Clients(rules::GetGroup))},
    {admin::v1::Groups::kSeekGroup, AndNodes(Clients(rules::SeekGroup))},
    {admin::v1::Groups::kDeleteGroup, AndNodes(Clients(rules::DeleteGroup))},
    {admin::v1::Transactions::kListTransactions, AndNodes(kCheckedPerItem)},
    {admin::v1::Transactions::kGetTransaction, AndNodes(Clients(rules::GetTransaction))},
    {admin::v1::Transactions::kAbortTransaction, AndNodes(Clients(rules::AbortTransaction))},
    {admin::v1::Transactions::kAbortHangingTransactions,
     AndNodes(Clients(rules::AbortHangingTransactions))},

    // Queues.
    {admin::v1::Queues::kListQueues, kCheckedPerItem},
    {admin::v1::Queues::kGetQueue, Clients(rules::GetQueue)},
    {admin::v1::Queues::kReceiveRecords, {.clients = rules::ReceiveRecords, .is_long_poll = true}},
    {admin::v1::Queues::kAcknowledgeRecords, Clients(rules::AcknowledgeRecords)},
    {admin::v1::Queues::kPurgeQueue, Clients(rules::PurgeQueue)},
    {admin::v1::Queues::kRedriveQueue, Clients(rules::RedriveQueue)},

    // Statistics. The lists also leave out what the caller may not describe.
    {admin::v1::Statistics::kGetHistory, kDescribeCluster},
    {admin::v1::Statistics::kListTopicStatistics, Clients(rules::ListTopicStatistics)},
    {admin::v1::Statistics::kListGroupStatistics, Clients(rules::ListGroupStatistics)},
    {admin::v1::Statistics::kGetGroupLag, Clients(rules::GetGroupLag)},

    // Tiered storage. A check and a scrub send requests to the bucket, which cost money.
    {admin::v1::Tiering::kGetTopicTiering, Clients(rules::GetTopicTiering)},
    {admin::v1::Tiering::kGetBucket, kDescribeCluster},
    {admin::v1::Tiering::kCheckBucket, kAlterCluster},
    {admin::v1::Tiering::kStartScrub, kAlterCluster},
    {admin::v1::Tiering::kDiscardLostRecords, Clients(rules::DiscardLostRecords)},

    // Routes. A route's source and owner are not in the requests that name it.
    {admin::v1::Routes::kCreateRoute, Clients(rules::CreateRoute)},
    {admin::v1::Routes::kGetRoute, kCheckedPerItem},
    {admin::v1::Routes::kListRoutes, kCheckedPerItem},
    {admin::v1::Routes::kPauseRoute, kCheckedPerItem},
    {admin::v1::Routes::kResumeRoute, kCheckedPerItem},
    {admin::v1::Routes::kSkipRouteRecords, kCheckedPerItem},
    {admin::v1::Routes::kDeleteRoute, kCheckedPerItem},
    {admin::v1::Routes::kTestRoute, Clients(rules::TestRoute)},

    // The cluster. Its metadata log shows every name and config, which DESCRIBE must not reveal.
    {admin::v1::Cluster::kGetCluster, kDescribeCluster},
    {admin::v1::Cluster::kGetHealth, kDescribeCluster},
    {admin::v1::Cluster::kDescribeQuorum, kDescribeCluster},
    {admin::v1::Cluster::kAddController, kAlterCluster},
    {admin::v1::Cluster::kRemoveController, kAlterCluster},
    {admin::v1::Cluster::kTransferLeadership, kAlterCluster},
    {admin::v1::Cluster::kInspectLog, kAlterCluster},
    {admin::v1::Cluster::kInspectSnapshot, kAlterCluster},
    {admin::v1::Restores::kDiscardBackups, kAlterCluster},
    {admin::v1::Restores::kRestoreCluster, kAlterCluster},
    {admin::v1::Nodes::kListNodes, kDescribeCluster},
    {admin::v1::Nodes::kGetNode, kDescribeCluster},
    {admin::v1::Nodes::kDrainNode, kAlterCluster},
    {admin::v1::Nodes::kDecommissionNode, kAlterCluster},
    {admin::v1::Nodes::kUndrainNode, kAlterCluster},
    {admin::v1::Nodes::kRemoveNode, kAlterCluster},
    // Kafka's ApiVersions shows the feature levels to everybody.
    {admin::v1::Features::kListFeatures, kAnyUser},
    {admin::v1::Features::kUpgradeFeature, kAlterCluster},
    {admin::v1::Operations::kListOperations, kDescribeCluster},
    {admin::v1::Operations::kGetOperation, kDescribeCluster},
    {admin::v1::Operations::kCancelOperation, kAlterCluster},
    {admin::v1::Operations::kUpdateOperation, kAlterCluster},
    {admin::v1::Operations::kRebalance, kAlterCluster},

    // Users, ACLs, roles and quotas.
    {admin::v1::Users::kCreateUser, kAlterCluster},
    {admin::v1::Users::kSetPassword, kAlterCluster},
    {admin::v1::Users::kRetirePassword, kAlterCluster},
    {admin::v1::Users::kUpdateCredentials, kAlterCluster},
    {admin::v1::Users::kDeleteUser, kAlterCluster},
    {admin::v1::Users::kListUsers, kDescribeCluster},
    {admin::v1::Acls::kCreateAcls, kAlterCluster},
    {admin::v1::Acls::kListAcls, kDescribeCluster},
    {admin::v1::Acls::kDeleteAcls, kAlterCluster},
    {admin::v1::Acls::kExplainAccess, Clients(rules::ExplainAccess)},
    {admin::v1::Roles::kCreateRole, kAlterCluster},
    {admin::v1::Roles::kUpdateRole, kAlterCluster},
    {admin::v1::Roles::kDeleteRole, kAlterCluster},
    {admin::v1::Roles::kListRoles, kDescribeCluster},
    {admin::v1::Quotas::kUpdateQuota, kAlterClusterConfigs},
    {admin::v1::Quotas::kListQuotas, kDescribeClusterConfigs},

    // One process.
    {admin::v1::Processes::kGetProcess, kDescribeClusterConfigs},
    {admin::v1::Processes::kGetMetrics, kDescribeCluster},
    {admin::v1::Processes::kGetLog, kAlterCluster},
    {admin::v1::Processes::kSetLogLevel, kAlterClusterConfigs},
    {"/grpc.health.v1.Health/Check", kOpen},
    {"/grpc.health.v1.Health/Watch", kOpen},
    {"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", kAnyUser},
    {"/grpc.channelz.v1.Channelz/GetTopChannels", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetServers", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetServer", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetServerSockets", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetChannel", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetSubchannel", kDescribeCluster},
    {"/grpc.channelz.v1.Channelz/GetSocket", kDescribeCluster},

    // Bootstrap and recovery. A testimony can hold the whole metadata, with the SCRAM keys.
    {raft::v1::Birth::kDescribe, AndControllers(kDescribeCluster)},
    {raft::v1::Birth::kFound, AndControllers(kAlterCluster)},
    // A greeting makes the controller connect to an address, as adding a controller does.
    {raft::v1::Whereabouts::kWatch, AndControllers(AndNodes(kAlterCluster))},
    {node::v1::Witness::kTestify, AndControllers(Clients(OnCluster<kClusterAction>))},

    // Between processes.
    {raft::v1::Peers::kExchange,
     {.admits_controllers = true, .process_check = IsOwnRaftMessage, .checks_every_message = true}},
    {raft::v1::Peers::kReadSnapshot, kControllers},
    {raft::v1::Stops::kAskToStop, {.admits_controllers = true, .process_check = IsOwnStop}},
    {node::v1::Sessions::kOpen, {.admits_nodes = true, .process_check = IsOwnRegistration}},
    {node::v1::Forwarding::kForward, kNodes},
    {node::v1::HealthReports::kReport, {.admits_nodes = true, .process_check = IsOwnReport}},
    {node::v1::HealthReports::kReportSecurity, kProcesses},
    {node::v1::DelegationTokens::kCreateToken, kNodes},
    {node::v1::DelegationTokens::kRenewToken, kNodes},
    {node::v1::DelegationTokens::kExpireToken, kNodes},
    {node::v1::GroupBackup::kExportOffsets, kNodes},
    {node::v1::GroupBackup::kImportOffsets, kNodes},
    {node::v1::RemoteLogs::kClaim, kNodes},
    {node::v1::RemoteLogs::kCommit, kNodes},
    {node::v1::RemoteLogs::kRegisterBackup, kNodes},
    {node::v1::RemoteLogs::kRestoreMetadata, kNodes},
    {node::v1::RestorePoints::kCollectCuts, kNodes},
    {node::v1::RestorePoints::kCutLogs, kNodes},
    {node::v1::RestorePoints::kPauseCommits, kNodes},
    {node::v1::RestorePoints::kResumeCommits, kNodes},
    {node::v1::RestorePoints::kSnapshotGroups, kNodes},
    {node::v1::ReplicaMoves::kSwitchDirectory,
     {.admits_nodes = true, .process_check = IsOwnSwitch}},
    {node::v1::RouteChanges::kChangeRoute, kNodes},
    {node::v1::RouteChanges::kGetMetadataIndex, kNodes},
    {node::v1::Audit::kAppend, kProcesses},
    {node::v1::Load::kGetLoad, AndNodes(AndControllers(kDescribeCluster))},
    {node::v1::NodeStatistics::kGetSamples, kNodes},
    {node::v1::NodeStatistics::kFindConsumerGroups, kNodes},
    {node::v1::NodeStatistics::kFindTimestamps, kNodes},
    {node::v1::NodeTiering::kGetTopicTiering, kNodes},
    {node::v1::NodeTiering::kGetBucket, kNodes},
    {node::v1::NodeTiering::kCheckBucket, kNodes},
    {node::v1::NodeTiering::kStartScrub, kNodes},
    {node::v1::NodeTiering::kRepair, kNodes},
    {node::v1::NodeTiering::kGetReplica, kNodes},
    {node::v1::NodeTiering::kReadReplica, kNodes},
    {node::v1::Replication::kFollow, {.admits_nodes = true, .process_check = IsOwnFollower}},
    {node::v1::Replication::kCopy, kNodes},
    {node::v1::Replication::kWatch, kNodes},
    {node::v1::Coordination::kEnlist, kNodes},
    {node::v1::Coordination::kWriteMarkers, kNodes},
    {node::v1::Coordination::kFindOffsets, kNodes},
    {node::v1::Coordination::kFindProducers, kNodes},
    {node::v1::Routing::kAppendRouted, kNodes},
    {node::v1::Routing::kSwapCheckpoint, kNodes},
    {node::v1::Routing::kGetRouteProgress, kNodes},
    {node::v1::ShareState::kLoadShareState, kNodes},
    {node::v1::ShareState::kWriteShareState, kNodes},
    {node::v1::LeaderRecords::kOffsets, kNodes},
    {node::v1::LeaderRecords::kScan, kNodes},
    {node::v1::LeaderRecords::kDownload, kNodes},
    {node::v1::LeaderRecords::kAppend, kNodes},
    {node::v1::LeaderRecords::kTrim, kNodes},
    {node::v1::NodeQueues::kListShareGroups, kNodes},
    {node::v1::NodeQueues::kMeasureQueues, kNodes},
    {node::v1::NodeQueues::kRedrive, kNodes},
    {node::v1::NodeQueues::kAcquire, kNodes},
    {node::v1::NodeQueues::kCancelAcquire, kNodes},
    {node::v1::NodeQueues::kReturnRecords, kNodes},
    {node::v1::NodeQueues::kAcknowledge, kNodes},
    {node::v1::NodeQueues::kPurge, kNodes},
    {node::v1::NodeQueues::kGetLeaderViews, kNodes},
    {node::v1::NodeQueues::kWakeSharePartitions, kNodes},
    {node::v1::NodeQueues::kReadDeadLetters, kNodes},
};

}  // namespace

const std::map<std::string_view, MethodRule>& MethodRules() {
  static const std::map<std::string_view, MethodRule> kByName(std::begin(kRules), std::end(kRules));
  return kByName;
}

}  // namespace weir::access
