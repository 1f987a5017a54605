// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/access_rules.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/tiering.pb.h"
#include "proto/node/node_tiering.pb.h"

namespace weir::tier {
namespace {

using access::Requirements;
using security::Identity;
using security::Operation;
using security::ResourceType;

Answer<Requirements> GetTopicTiering(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::GetTopicTieringRequest>(bytes, ResourceType::kTopic,
                                                                  Operation::kDescribe);
}

Answer<Requirements> DiscardLostRecords(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::DiscardLostRecordsRequest>(bytes, ResourceType::kTopic,
                                                                     Operation::kDelete);
}

// A check and a scrub send requests to the bucket, which cost money.
constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
    {admin::v1::Tiering::kGetTopicTiering, access::Clients(GetTopicTiering)},
    {admin::v1::Tiering::kGetBucket, access::kDescribeCluster},
    {admin::v1::Tiering::kCheckBucket, access::kAlterCluster},
    {admin::v1::Tiering::kStartScrub, access::kAlterCluster},
    {admin::v1::Tiering::kDiscardLostRecords, access::Clients(DiscardLostRecords)},
    {node::v1::NodeTiering::kGetTopicTiering, access::kNodes},
    {node::v1::NodeTiering::kGetBucket, access::kNodes},
    {node::v1::NodeTiering::kCheckBucket, access::kNodes},
    {node::v1::NodeTiering::kStartScrub, access::kNodes},
    {node::v1::NodeTiering::kRepair, access::kNodes},
    {node::v1::NodeTiering::kGetReplica, access::kNodes},
    {node::v1::NodeTiering::kReadReplica, access::kNodes},
};

}  // namespace

access::RuleTable AccessRules() { return kRules; }

}  // namespace weir::tier
