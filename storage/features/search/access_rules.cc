// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/access_rules.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/records.pb.h"
#include "proto/node/leader_records.pb.h"

namespace weir::record_service {
namespace {

using access::Requirements;
using security::Identity;
using security::Operation;
using security::ResourceType;

Answer<Requirements> ListOffsets(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::ListOffsetsRequest>(bytes, ResourceType::kTopic,
                                                              Operation::kDescribe);
}

Answer<Requirements> SearchRecords(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::SearchRecordsRequest>(bytes, ResourceType::kTopic,
                                                                Operation::kRead);
}

Answer<Requirements> DownloadRecord(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::DownloadRecordRequest>(bytes, ResourceType::kTopic,
                                                                 Operation::kRead);
}

Answer<Requirements> ProduceRecord(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::ProduceRecordRequest>(bytes, ResourceType::kTopic,
                                                                Operation::kWrite);
}

Answer<Requirements> TrimRecords(const Bytes& bytes, const Identity&) {
  return access::rules::ByName<admin::v1::TrimRecordsRequest>(bytes, ResourceType::kTopic,
                                                              Operation::kDelete);
}

constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
    {admin::v1::Records::kListOffsets, access::Clients(ListOffsets)},
    {admin::v1::Records::kSearchRecords, {.clients = SearchRecords, .is_long_poll = true}},
    {admin::v1::Records::kDownloadRecord, access::Clients(DownloadRecord)},
    {admin::v1::Records::kProduceRecord, access::Clients(ProduceRecord)},
    {admin::v1::Records::kTrimRecords, access::Clients(TrimRecords)},
    {node::v1::LeaderRecords::kScan, access::kNodes},
    {node::v1::LeaderRecords::kDownload, access::kNodes},
};

}  // namespace

access::RuleTable AccessRules() { return kRules; }

}  // namespace weir::record_service
