// SPDX-License-Identifier: Apache-2.0
#include "common/access/quota/partition_mutations.h"

#include <chrono>
#include <string>
#include <string_view>

#include "common/metadata/cluster_config.h"

namespace weir::access {
namespace {

const metadata::Topic* TopicOfResource(const metadata::Image& image, std::string_view name) {
  constexpr std::string_view kPrefix = "topics/";
  if (!name.starts_with(kPrefix)) return nullptr;
  return image.TopicNamed(std::string(name.substr(kPrefix.size())));
}

}  // namespace

int32_t MutationsOf(const metadata::Image& image, const admin::v1::CreateTopicRequest& request) {
  if (request.validate_only() || image.TopicNamed(request.topic()) != nullptr) return 0;
  if (request.assignments_size() > 0) return request.assignments_size();
  if (request.partition_count() > 0) return request.partition_count();
  return metadata::NewTopicConfigOf(image).partition_count;
}

int32_t MutationsOf(const metadata::Image& image, const admin::v1::AddPartitionsRequest& request) {
  const metadata::Topic* topic = TopicOfResource(image, request.name());
  if (request.validate_only() || topic == nullptr) return 0;
  const int32_t present = image.PartitionCount(topic->id);
  return request.partition_count() > present ? request.partition_count() - present : 0;
}

int32_t MutationsOf(const metadata::Image& image, const admin::v1::DeleteTopicRequest& request) {
  const auto id = TopicId::FromBytes(request.topic_id());
  const metadata::Topic* topic =
      id ? image.topics.Find(*id) : TopicOfResource(image, request.name());
  if (request.validate_only() || topic == nullptr) return 0;
  return image.PartitionCount(topic->id);
}

Refusal TooManyMutations(Duration delay) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(delay).count();
  return {ErrorCode::kThrottlingQuotaExceeded,
          "this client has created or deleted more partitions than its controller_mutation_rate "
          "allows; try again in " +
              std::to_string(seconds) + " s"};
}

}  // namespace weir::access
