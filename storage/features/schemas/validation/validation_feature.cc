// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/validation_feature.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/rule_kinds.h"
#include "common/edge/serve.h"
#include "storage/features/schemas/validation/core/usage_listing.h"
#include "storage/features/schemas/validation/list_usage.h"

namespace weir::registry {
namespace {

constexpr std::pair<std::string_view, access::MethodRule> kUsageRules[] = {
    {admin::v1::SchemaUsage::kListSchemaUsage, access::kCheckedPerItem},
    {node::v1::NodeSchemaUsage::kGetSchemaUsage, access::kNodes},
};

void WriteTally(const std::string& topic, bool only_counts, const UsageTable::Tally& tally,
                telemetry::Sheet& sheet) {
  sheet.Counter("weir_schema_invalid_records_total",
                "Records that failed schema validation: rejected in the mode enforce, and "
                "appended in the mode count.",
                tally.invalid_records, {{"topic", topic}, {"mode", ModeName(only_counts)}});
  sheet.Counter("weir_schema_unchecked_records_total",
                "Records that were appended without a full check, because their schema does not "
                "allow one, or the mode count had fallen behind or lost the registry.",
                tally.unchecked_records, {{"topic", topic}});
}

}  // namespace

host::Methods ValidationFeature::ClientMethods() {
  return {edge::Serve(admin::v1::SchemaUsage::kListSchemaUsage, &registry_, ListSchemaUsage)};
}

host::Methods ValidationFeature::InternalMethods() {
  return {edge::Serve(node::v1::NodeSchemaUsage::kGetSchemaUsage, this,
                      &ValidationFeature::ServeGetUsage)};
}

access::RuleTable ValidationFeature::AccessRules() const { return kUsageRules; }

host::Task<Answer<UsageReport>> ValidationFeature::ServeGetUsage(
    node::v1::GetSchemaUsageRequest request) {
  const UsageFilter filter{request.subject(), TopicId::FromBytes(request.topic_id())};
  const auto read = [filter](ValidationFeature& shard) {
    return ReportOf(shard.gate_.usage(), shard.registry_.state(), filter);
  };
  const std::vector<UsageReport> reports = co_await ReadShards(read);
  UsageReport all;
  for (const UsageReport& report : reports) all.MergeFrom(report);
  co_return all;
}

host::Task<telemetry::Reading> ValidationFeature::ReadMetrics(Duration /*patience*/) {
  std::vector<UsageTable::Tallies> shards =
      co_await ReadShards([](ValidationFeature& shard) { return shard.gate_.usage().tallies(); });
  co_return [shards = std::move(shards), topics = core_.image().topics](telemetry::Sheet& sheet,
                                                                        telemetry::Detail) {
    for (const UsageTable::Tallies& tallies : shards) {
      for (const auto& [key, tally] : tallies) {
        const metadata::Topic* topic = topics.Find(key.topic);
        if (topic != nullptr) WriteTally(topic->name, key.only_counts, tally, sheet);
      }
    }
  };
}

}  // namespace weir::registry
