// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/method_rules.h"

#include <iterator>
#include <utility>

#include "common/access/grpc/envelope.h"
#include "common/access/grpc/rules/client_rules.h"
#include "common/access/grpc/rules/process_checks.h"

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
    {"/weir.log.v1.Log/Locate", kCheckedPerItem},
    {"/weir.log.v1.Log/InitProducer", Clients(rules::InitProducer)},
    {"/weir.log.v1.Log/Append", Clients(rules::Append)},
    {"/weir.log.v1.Log/AppendStream", kCheckedPerItem},
    {"/weir.log.v1.Log/Fetch", {.clients = rules::Fetch, .is_long_poll = true}},
    {"/weir.log.v1.Log/FetchStream", Clients(rules::Fetch)},
    {"/weir.log.v1.Log/Offsets", Clients(rules::Offsets)},
    {"/weir.log.v1.Log/OffsetForTime", Clients(rules::OffsetForTime)},
    {"/weir.log.v1.Log/DeleteRecords", Clients(rules::DeleteRecords)},
    {"/weir.admin.v1.Records/ListOffsets", Clients(rules::ListOffsets)},
    {"/weir.admin.v1.Records/SearchRecords",
     {.clients = rules::SearchRecords, .is_long_poll = true}},
    {"/weir.admin.v1.Records/DownloadRecord", Clients(rules::DownloadRecord)},
    {"/weir.admin.v1.Records/ProduceRecord", Clients(rules::ProduceRecord)},
    {"/weir.admin.v1.Records/TrimRecords", Clients(rules::TrimRecords)},

    // Topics, partitions and configs.
    {"/weir.admin.v1.Topics/CreateTopic",
     AndNodes(Clients(rules::CreateTopic), CreatesInternalTopic)},
    {"/weir.admin.v1.Topics/GetTopic", Clients(rules::GetTopic)},
    {"/weir.admin.v1.Topics/ListTopics", kCheckedPerItem},
    {"/weir.admin.v1.Topics/DeleteTopic", Clients(rules::DeleteTopic)},
    {"/weir.admin.v1.Topics/AddPartitions", Clients(rules::AddPartitions)},
    {"/weir.admin.v1.Partitions/ListPartitions", Clients(rules::ListPartitions)},
    {"/weir.admin.v1.Partitions/ElectLeaders", kAlterCluster},
    {"/weir.admin.v1.Partitions/ReassignPartitions", kAlterCluster},
    {"/weir.admin.v1.Partitions/CancelReassignments", kAlterCluster},
    {"/weir.admin.v1.Configs/GetConfigs", Clients(rules::GetConfigs)},
    {"/weir.admin.v1.Configs/UpdateConfigs", Clients(rules::UpdateConfigs)},

    // Groups and transactions. A node authorizes its client, then calls the coordinator as itself.
    {"/weir.admin.v1.Coordinators/ListCoordinators", kDescribeCluster},
    {"/weir.admin.v1.Groups/ListGroups", AndNodes(kCheckedPerItem)},
    {"/weir.admin.v1.Groups/GetGroup", AndNodes(Clients(rules::GetGroup))},
    {"/weir.admin.v1.Groups/SeekGroup", AndNodes(Clients(rules::SeekGroup))},
    {"/weir.admin.v1.Groups/DeleteGroup", AndNodes(Clients(rules::DeleteGroup))},
    {"/weir.admin.v1.Transactions/ListTransactions", AndNodes(kCheckedPerItem)},
    {"/weir.admin.v1.Transactions/GetTransaction", AndNodes(Clients(rules::GetTransaction))},
    {"/weir.admin.v1.Transactions/AbortTransaction", AndNodes(Clients(rules::AbortTransaction))},
    {"/weir.admin.v1.Transactions/AbortHangingTransactions",
     AndNodes(Clients(rules::AbortHangingTransactions))},

    // Queues.
    {"/weir.admin.v1.Queues/ListQueues", kCheckedPerItem},
    {"/weir.admin.v1.Queues/GetQueue", Clients(rules::GetQueue)},
    {"/weir.admin.v1.Queues/ReceiveRecords",
     {.clients = rules::ReceiveRecords, .is_long_poll = true}},
    {"/weir.admin.v1.Queues/AcknowledgeRecords", Clients(rules::AcknowledgeRecords)},
    {"/weir.admin.v1.Queues/PurgeQueue", Clients(rules::PurgeQueue)},
    {"/weir.admin.v1.Queues/RedriveQueue", Clients(rules::RedriveQueue)},

    // Statistics. The lists also leave out what the caller may not describe.
    {"/weir.admin.v1.Statistics/GetHistory", kDescribeCluster},
    {"/weir.admin.v1.Statistics/ListTopicStatistics", Clients(rules::ListTopicStatistics)},
    {"/weir.admin.v1.Statistics/ListGroupStatistics", Clients(rules::ListGroupStatistics)},
    {"/weir.admin.v1.Statistics/GetGroupLag", Clients(rules::GetGroupLag)},

    // Tiered storage. A check and a scrub send requests to the bucket, which cost money.
    {"/weir.admin.v1.Tiering/GetTopicTiering", Clients(rules::GetTopicTiering)},
    {"/weir.admin.v1.Tiering/GetBucket", kDescribeCluster},
    {"/weir.admin.v1.Tiering/CheckBucket", kAlterCluster},
    {"/weir.admin.v1.Tiering/StartScrub", kAlterCluster},
    {"/weir.admin.v1.Tiering/DiscardLostRecords", Clients(rules::DiscardLostRecords)},

    // Routes. A route's source and owner are not in the requests that name it.
    {"/weir.admin.v1.Routes/CreateRoute", Clients(rules::CreateRoute)},
    {"/weir.admin.v1.Routes/GetRoute", kCheckedPerItem},
    {"/weir.admin.v1.Routes/ListRoutes", kCheckedPerItem},
    {"/weir.admin.v1.Routes/PauseRoute", kCheckedPerItem},
    {"/weir.admin.v1.Routes/ResumeRoute", kCheckedPerItem},
    {"/weir.admin.v1.Routes/SkipRouteRecords", kCheckedPerItem},
    {"/weir.admin.v1.Routes/DeleteRoute", kCheckedPerItem},
    {"/weir.admin.v1.Routes/TestRoute", Clients(rules::TestRoute)},

    // The cluster. Its metadata log shows every name and config, which DESCRIBE must not reveal.
    {"/weir.admin.v1.Cluster/GetCluster", kDescribeCluster},
    {"/weir.admin.v1.Cluster/GetHealth", kDescribeCluster},
    {"/weir.admin.v1.Cluster/DescribeQuorum", kDescribeCluster},
    {"/weir.admin.v1.Cluster/AddController", kAlterCluster},
    {"/weir.admin.v1.Cluster/RemoveController", kAlterCluster},
    {"/weir.admin.v1.Cluster/TransferLeadership", kAlterCluster},
    {"/weir.admin.v1.Cluster/InspectLog", kAlterCluster},
    {"/weir.admin.v1.Cluster/InspectSnapshot", kAlterCluster},
    {"/weir.admin.v1.Restores/DiscardBackups", kAlterCluster},
    {"/weir.admin.v1.Restores/RestoreCluster", kAlterCluster},
    {"/weir.admin.v1.Nodes/ListNodes", kDescribeCluster},
    {"/weir.admin.v1.Nodes/GetNode", kDescribeCluster},
    {"/weir.admin.v1.Nodes/DrainNode", kAlterCluster},
    {"/weir.admin.v1.Nodes/DecommissionNode", kAlterCluster},
    {"/weir.admin.v1.Nodes/UndrainNode", kAlterCluster},
    {"/weir.admin.v1.Nodes/RemoveNode", kAlterCluster},
    // Kafka's ApiVersions shows the feature levels to everybody.
    {"/weir.admin.v1.Features/ListFeatures", kAnyUser},
    {"/weir.admin.v1.Features/UpgradeFeature", kAlterCluster},
    {"/weir.admin.v1.Operations/ListOperations", kDescribeCluster},
    {"/weir.admin.v1.Operations/GetOperation", kDescribeCluster},
    {"/weir.admin.v1.Operations/CancelOperation", kAlterCluster},
    {"/weir.admin.v1.Operations/UpdateOperation", kAlterCluster},
    {"/weir.admin.v1.Operations/Rebalance", kAlterCluster},

    // Users, ACLs, roles and quotas.
    {"/weir.admin.v1.Users/CreateUser", kAlterCluster},
    {"/weir.admin.v1.Users/SetPassword", kAlterCluster},
    {"/weir.admin.v1.Users/RetirePassword", kAlterCluster},
    {"/weir.admin.v1.Users/UpdateCredentials", kAlterCluster},
    {"/weir.admin.v1.Users/DeleteUser", kAlterCluster},
    {"/weir.admin.v1.Users/ListUsers", kDescribeCluster},
    {"/weir.admin.v1.Acls/CreateAcls", kAlterCluster},
    {"/weir.admin.v1.Acls/ListAcls", kDescribeCluster},
    {"/weir.admin.v1.Acls/DeleteAcls", kAlterCluster},
    {"/weir.admin.v1.Acls/ExplainAccess", Clients(rules::ExplainAccess)},
    {"/weir.admin.v1.Roles/CreateRole", kAlterCluster},
    {"/weir.admin.v1.Roles/UpdateRole", kAlterCluster},
    {"/weir.admin.v1.Roles/DeleteRole", kAlterCluster},
    {"/weir.admin.v1.Roles/ListRoles", kDescribeCluster},
    {"/weir.admin.v1.Quotas/UpdateQuota", kAlterClusterConfigs},
    {"/weir.admin.v1.Quotas/ListQuotas", kDescribeClusterConfigs},

    // One process.
    {"/weir.admin.v1.Processes/GetProcess", kDescribeClusterConfigs},
    {"/weir.admin.v1.Processes/GetMetrics", kDescribeCluster},
    {"/weir.admin.v1.Processes/GetLog", kAlterCluster},
    {"/weir.admin.v1.Processes/SetLogLevel", kAlterClusterConfigs},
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
    {"/weir.raft.v1.Birth/Describe", AndControllers(kDescribeCluster)},
    {"/weir.raft.v1.Birth/Found", AndControllers(kAlterCluster)},
    // A greeting makes the controller connect to an address, as adding a controller does.
    {"/weir.raft.v1.Whereabouts/Watch", AndControllers(AndNodes(kAlterCluster))},
    {"/weir.node.v1.Witness/Testify", AndControllers(Clients(OnCluster<kClusterAction>))},

    // Between processes.
    {"/weir.raft.v1.Peers/Exchange",
     {.admits_controllers = true, .process_check = IsOwnRaftMessage, .checks_every_message = true}},
    {"/weir.raft.v1.Peers/ReadSnapshot", kControllers},
    {"/weir.raft.v1.Stops/AskToStop", {.admits_controllers = true, .process_check = IsOwnStop}},
    {"/weir.node.v1.Sessions/Open", {.admits_nodes = true, .process_check = IsOwnRegistration}},
    {kForwardMethod, kNodes},
    {"/weir.node.v1.HealthReports/Report", {.admits_nodes = true, .process_check = IsOwnReport}},
    {"/weir.node.v1.HealthReports/ReportSecurity", kProcesses},
    {"/weir.node.v1.DelegationTokens/CreateToken", kNodes},
    {"/weir.node.v1.DelegationTokens/RenewToken", kNodes},
    {"/weir.node.v1.DelegationTokens/ExpireToken", kNodes},
    {"/weir.node.v1.GroupBackup/ExportOffsets", kNodes},
    {"/weir.node.v1.GroupBackup/ImportOffsets", kNodes},
    {"/weir.node.v1.RemoteLogs/Claim", kNodes},
    {"/weir.node.v1.RemoteLogs/Commit", kNodes},
    {"/weir.node.v1.RemoteLogs/RegisterBackup", kNodes},
    {"/weir.node.v1.RemoteLogs/RestoreMetadata", kNodes},
    {"/weir.node.v1.RestorePoints/CollectCuts", kNodes},
    {"/weir.node.v1.RestorePoints/CutLogs", kNodes},
    {"/weir.node.v1.RestorePoints/PauseCommits", kNodes},
    {"/weir.node.v1.RestorePoints/ResumeCommits", kNodes},
    {"/weir.node.v1.RestorePoints/SnapshotGroups", kNodes},
    {"/weir.node.v1.ReplicaMoves/SwitchDirectory",
     {.admits_nodes = true, .process_check = IsOwnSwitch}},
    {"/weir.node.v1.RouteChanges/ChangeRoute", kNodes},
    {"/weir.node.v1.RouteChanges/GetMetadataIndex", kNodes},
    {"/weir.node.v1.Audit/Append", kProcesses},
    {"/weir.node.v1.Load/GetLoad", AndNodes(AndControllers(kDescribeCluster))},
    {"/weir.node.v1.NodeStatistics/GetSamples", kNodes},
    {"/weir.node.v1.NodeStatistics/FindConsumerGroups", kNodes},
    {"/weir.node.v1.NodeStatistics/FindTimestamps", kNodes},
    {"/weir.node.v1.NodeTiering/GetTopicTiering", kNodes},
    {"/weir.node.v1.NodeTiering/GetBucket", kNodes},
    {"/weir.node.v1.NodeTiering/CheckBucket", kNodes},
    {"/weir.node.v1.NodeTiering/StartScrub", kNodes},
    {"/weir.node.v1.NodeTiering/Repair", kNodes},
    {"/weir.node.v1.NodeTiering/GetReplica", kNodes},
    {"/weir.node.v1.NodeTiering/ReadReplica", kNodes},
    {"/weir.node.v1.Replication/Follow", {.admits_nodes = true, .process_check = IsOwnFollower}},
    {"/weir.node.v1.Replication/Copy", kNodes},
    {"/weir.node.v1.Replication/Watch", kNodes},
    {"/weir.node.v1.Coordination/Enlist", kNodes},
    {"/weir.node.v1.Coordination/WriteMarkers", kNodes},
    {"/weir.node.v1.Coordination/FindOffsets", kNodes},
    {"/weir.node.v1.Coordination/FindProducers", kNodes},
    {"/weir.node.v1.Routing/AppendRouted", kNodes},
    {"/weir.node.v1.Routing/SwapCheckpoint", kNodes},
    {"/weir.node.v1.Routing/GetRouteProgress", kNodes},
    {"/weir.node.v1.ShareState/LoadShareState", kNodes},
    {"/weir.node.v1.ShareState/WriteShareState", kNodes},
    {"/weir.node.v1.LeaderRecords/Offsets", kNodes},
    {"/weir.node.v1.LeaderRecords/Scan", kNodes},
    {"/weir.node.v1.LeaderRecords/Download", kNodes},
    {"/weir.node.v1.LeaderRecords/Append", kNodes},
    {"/weir.node.v1.LeaderRecords/Trim", kNodes},
    {"/weir.node.v1.NodeQueues/ListShareGroups", kNodes},
    {"/weir.node.v1.NodeQueues/MeasureQueues", kNodes},
    {"/weir.node.v1.NodeQueues/Redrive", kNodes},
    {"/weir.node.v1.NodeQueues/Acquire", kNodes},
    {"/weir.node.v1.NodeQueues/CancelAcquire", kNodes},
    {"/weir.node.v1.NodeQueues/ReturnRecords", kNodes},
    {"/weir.node.v1.NodeQueues/Acknowledge", kNodes},
    {"/weir.node.v1.NodeQueues/Purge", kNodes},
    {"/weir.node.v1.NodeQueues/GetLeaderViews", kNodes},
    {"/weir.node.v1.NodeQueues/WakeSharePartitions", kNodes},
    {"/weir.node.v1.NodeQueues/ReadDeadLetters", kNodes},
};

}  // namespace

const std::map<std::string_view, MethodRule>& MethodRules() {
  static const std::map<std::string_view, MethodRule> kByName(std::begin(kRules), std::end(kRules));
  return kByName;
}

}  // namespace weir::access
