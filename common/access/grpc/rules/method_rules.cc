// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/method_rules.h"

#include <iterator>
#include <utility>

#include "common/access/grpc/envelope.h"
#include "common/access/grpc/rules/client_rules.h"
#include "common/access/grpc/rules/process_checks.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/operations.pb.h"
#include "proto/admin/process.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/log/log.pb.h"
#include "proto/node/audit.pb.h"
#include "proto/node/coordination.pb.h"
#include "proto/node/delegation_tokens.pb.h"
#include "proto/node/forwarding.pb.h"
#include "proto/node/health.pb.h"
#include "proto/node/leader_records.pb.h"
#include "proto/node/load.pb.h"
#include "proto/node/mirror_changes.pb.h"
#include "proto/node/remote_logs.pb.h"
#include "proto/node/replica_moves.pb.h"
#include "proto/node/replication.pb.h"
#include "proto/node/route_changes.pb.h"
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

    // Topics, partitions and configs.
    {admin::v1::Topics::kCreateTopic, AndNodes(Clients(rules::CreateTopic), CreatesOwnTopic)},
    {admin::v1::Topics::kGetTopic, Clients(rules::GetTopic)},
    {admin::v1::Topics::kListTopics, kCheckedPerItem},
    {admin::v1::Topics::kDeleteTopic, Clients(rules::DeleteTopic)},
    {admin::v1::Topics::kAddPartitions, Clients(rules::AddPartitions)},
    {admin::v1::Partitions::kListPartitions, Clients(rules::ListPartitions)},
    {admin::v1::Partitions::kElectLeaders, kAlterCluster},
    {admin::v1::Partitions::kReassignPartitions, kAlterCluster},
    {admin::v1::Partitions::kCancelReassignments, kAlterCluster},
    {admin::v1::Partitions::kAcceptLoss, kAlterCluster},
    {admin::v1::Configs::kGetConfigs, Clients(rules::GetConfigs)},
    {admin::v1::Configs::kListConfigs, kCheckedPerItem},
    {admin::v1::Configs::kUpdateConfigs, Clients(rules::UpdateConfigs)},

    // Groups and transactions. A node authorizes its client, then calls the coordinator as itself.
    {admin::v1::Coordinators::kListCoordinators, kDescribeCluster},
    {admin::v1::Groups::kListGroups, AndNodes(kCheckedPerItem)},
    {admin::v1::Groups::kGetGroup, AndNodes(Clients(rules::GetGroup))},
    {admin::v1::Groups::kSeekGroup, AndNodes(Clients(rules::SeekGroup))},
    {admin::v1::Groups::kDeleteGroup, AndNodes(Clients(rules::DeleteGroup))},
    {admin::v1::Groups::kDeleteGroupOffsets, AndNodes(Clients(rules::DeleteGroupOffsets))},
    {admin::v1::Transactions::kListTransactions, AndNodes(kCheckedPerItem)},
    {admin::v1::Transactions::kGetTransaction, AndNodes(Clients(rules::GetTransaction))},
    {admin::v1::Transactions::kAbortTransaction, AndNodes(Clients(rules::AbortTransaction))},
    {admin::v1::Transactions::kAbortHangingTransactions,
     AndNodes(Clients(rules::AbortHangingTransactions))},

    // The cluster. Its metadata log shows every name and config, which DESCRIBE must not reveal.
    {admin::v1::Cluster::kGetCluster, kDescribeCluster},
    {admin::v1::Cluster::kGetHealth, kDescribeCluster},
    {admin::v1::Cluster::kDescribeQuorum, kDescribeCluster},
    {admin::v1::Cluster::kAddController, kAlterCluster},
    {admin::v1::Cluster::kRemoveController, kAlterCluster},
    {admin::v1::Cluster::kTransferLeadership, kAlterCluster},
    {admin::v1::Cluster::kInspectLog, kAlterCluster},
    {admin::v1::Cluster::kInspectSnapshot, kAlterCluster},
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
    {admin::v1::Operations::kChangeReplication, kAlterCluster},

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
    {node::v1::HealthReports::kGetControllerDisk, kControllers},
    {node::v1::DelegationTokens::kCreateToken, kNodes},
    {node::v1::DelegationTokens::kRenewToken, kNodes},
    {node::v1::DelegationTokens::kExpireToken, kNodes},
    {node::v1::RemoteLogs::kClaim, kNodes},
    {node::v1::RemoteLogs::kCommit, kNodes},
    {node::v1::RemoteLogs::kRegisterBackup, kNodes},
    {node::v1::RemoteLogs::kRestoreMetadata, kNodes},
    {node::v1::ReplicaMoves::kSwitchDirectory,
     {.admits_nodes = true, .process_check = IsOwnSwitch}},
    {node::v1::RouteChanges::kChangeRoute, kNodes},
    {node::v1::RouteChanges::kGetMetadataIndex, kNodes},
    {node::v1::MirrorChanges::kChangeMirror, kNodes},
    {node::v1::Audit::kAppend, kProcesses},
    {node::v1::Load::kGetLoad, AndNodes(AndControllers(kDescribeCluster))},
    {node::v1::CorruptRanges::kDescribeReplicas, kControllers},
    {node::v1::CorruptRanges::kGiveUp, kControllers},
    {node::v1::NodeStatistics::kFindTimestamps, kNodes},
    {node::v1::Replication::kFollow, {.admits_nodes = true, .process_check = IsOwnFollower}},
    {node::v1::Replication::kCopy, kNodes},
    {node::v1::Replication::kWatch, kNodes},
    {node::v1::Coordination::kEnlist, kNodes},
    {node::v1::Coordination::kWriteMarkers, kNodes},
    {node::v1::Coordination::kFindOffsets, kNodes},
    {node::v1::Coordination::kCountRecords, kNodes},
    {node::v1::Coordination::kFindProducers, kNodes},
    {node::v1::ShareState::kLoadShareState, kNodes},
    {node::v1::ShareState::kWriteShareState, kNodes},
    {node::v1::LeaderRecords::kOffsets, kNodes},
    {node::v1::LeaderRecords::kAppend, kNodes},
    {node::v1::LeaderRecords::kTrim, kNodes},
};

}  // namespace

const std::map<std::string_view, MethodRule>& MethodRules() {
  static const std::map<std::string_view, MethodRule> kByName(std::begin(kRules), std::end(kRules));
  return kByName;
}

}  // namespace weir::access
