// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/access_rules.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/statistics.pb.h"
#include "proto/node/statistics.pb.h"

namespace weir::statistics {
namespace {

using access::Requirement;
using access::Requirements;
using security::Identity;
using security::Operation;
using security::Resource;
using security::ResourceType;

template <class Request>
Answer<Requirements> DescribeTopicIfNamed(const Bytes& bytes) {
  return access::rules::Parsed<Request>(bytes, [](const Request& request) {
    if (request.topic().empty()) return Requirements();
    return Requirements{Requirement::On(Resource::Topic(request.topic()), Operation::kDescribe)};
  });
}

Answer<Requirements> ListTopicStatistics(const Bytes& bytes, const Identity&) {
  return DescribeTopicIfNamed<admin::v1::ListTopicStatisticsRequest>(bytes);
}

Answer<Requirements> ListGroupStatistics(const Bytes& bytes, const Identity&) {
  return DescribeTopicIfNamed<admin::v1::ListGroupStatisticsRequest>(bytes);
}

Answer<Requirements> GetGroupLag(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::GetGroupLagRequest>(bytes, ResourceType::kGroup,
                                                              Operation::kDescribe);
}

// The lists also leave out what the caller may not describe.
constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
    {admin::v1::Statistics::kGetHistory, access::kDescribeCluster},
    {admin::v1::Statistics::kListTopicStatistics, access::Clients(ListTopicStatistics)},
    {admin::v1::Statistics::kListGroupStatistics, access::Clients(ListGroupStatistics)},
    {admin::v1::Statistics::kGetGroupLag, access::Clients(GetGroupLag)},
    {node::v1::NodeStatistics::kGetSamples, access::kNodes},
    {node::v1::NodeStatistics::kFindConsumerGroups, access::kNodes},
};

}  // namespace

access::RuleTable AccessRules() { return kRules; }

}  // namespace weir::statistics
