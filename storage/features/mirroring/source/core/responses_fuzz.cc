// SPDX-License-Identifier: Apache-2.0
// Any bytes as a source's responses about its settings, offsets and ACLs.
#include "storage/features/mirroring/source/core/responses.h"

#include <glog/logging.h>

#include <string>
#include <string_view>

#include "common/metadata/topic_config.h"
#include "storage/kafka/wire/codec.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void CheckSettings(const Bytes& bytes) {
  const auto response = kafka::Decode<kafka::DescribeConfigsResponse>(bytes, 4);
  if (!response) return;
  const auto settings = mirror::SettingsIn(*response, {"t"}).at("t");
  if (!settings) return;
  for (const auto& [name, value] : mirror::PlanSettings({}, {}, {}, "", *settings).changes) {
    CHECK(metadata::ValidateTopicConfig(name, value));
  }
}

void CheckOffsets(const Answer<mirror::SourceOffsets>& offsets) {
  if (!offsets) return;
  for (const auto& each : *offsets)
    CHECK(each.offset >= Offset(0) || each.error != ErrorCode::kNone);
}

void CheckAcls(const Bytes& bytes) {
  const auto response = kafka::Decode<kafka::DescribeAclsResponse>(bytes, 3);
  if (!response) return;
  const auto acls = mirror::AclsIn(*response);
  if (!acls) return;
  for (const security::Acl& acl : acls->copied) {
    CHECK(security::Validate(acl));
    CHECK(acl.resource_type != security::ResourceType::kCluster);
  }
}

void Feed(std::string_view input) {
  const Bytes bytes = Bytes::FromString(std::string(input));
  CheckSettings(bytes);
  CheckAcls(bytes);
  for (const int version : {7, 9}) {
    const auto response = kafka::Decode<kafka::OffsetFetchResponse>(bytes, version);
    if (response) CheckOffsets(mirror::OffsetsIn(*response, version, {"g"}).at("g"));
  }
  const auto starts = kafka::Decode<kafka::DescribeShareGroupOffsetsResponse>(bytes, 1);
  if (starts) CheckOffsets(mirror::OffsetsIn(*starts, {"g"}).at("g"));
}

template <class Response>
std::string SeedOf(const Response& response, int version) {
  return Join(kafka::Encode(response, version).value()).ToString();
}

}  // namespace

Target MakeTarget() {
  kafka::DescribeConfigsResponse settings;
  settings.results.push_back(
      {.resource_name = "t",
       .configs = {{.name = "retention.ms", .value = "1000", .config_source = 1},
                   {.name = "message.timestamp.difference.max.ms", .value = "7"}}});
  kafka::DescribeAclsResponse acls;
  acls.resources.push_back({2, "orders", 3, {{"User:a", "10.0.0.0/8", 3, 3}}});
  kafka::OffsetFetchResponse one;
  one.topics.push_back({"t", {{0, 7, 3, "note"}}});
  kafka::OffsetFetchResponse many;
  many.groups.push_back({"g", {{.name = "t", .partitions = {{0, 7, 3, "note"}}}}});
  kafka::DescribeShareGroupOffsetsResponse starts;
  starts.groups.push_back({"g", {{.topic_name = "t", .partitions = {{1, 12}}}}});
  return {.seeds = {SeedOf(settings, 4), SeedOf(acls, 3), SeedOf(one, 7), SeedOf(many, 9),
                    SeedOf(starts, 1)},
          .feed = Feed,
          .inputs = 5000};
}

}  // namespace weir::fuzz
