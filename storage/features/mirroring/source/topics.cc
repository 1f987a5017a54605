// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/topics.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/source/core/responses.h"
#include "storage/kafka/schema/describe_configs.h"

namespace weir::mirror {
namespace {

kafka::DescribeConfigsRequest SettingsRequestFor(const std::vector<std::string>& names,
                                                 ConfigResource type) {
  kafka::DescribeConfigsRequest request;
  for (const std::string& name : names) {
    request.resources.push_back({.resource_type = std::to_underlying(type),
                                 .resource_name = name,
                                 .configuration_keys = std::nullopt});
  }
  return request;
}

}  // namespace

std::vector<std::string> MatchingTopics(const admin::v1::MirrorSpec& spec,
                                        const kafka::client::ClusterMetadata& source) {
  std::vector<std::string> names;
  for (const auto& [name, topic] : source.topics) {
    if (topic.is_internal || topic.partitions.empty()) continue;
    if (CopiesTopic(spec, name) && metadata::ValidateTopicName(name)) names.push_back(name);
  }
  return names;
}

bool LeavesOutOwnRegistry(const admin::v1::MirrorSpec& spec,
                          const kafka::client::ClusterMetadata& source) {
  return spec.source().schema_registry_url().empty() &&
         source.topics.contains(metadata::kSchemasTopic);
}

std::set<std::string> UnseenTopics(const Link& link, const kafka::client::ClusterMetadata& source) {
  const metadata::Image& image = link.core->image();
  std::set<std::string> names(link.spec.topics().begin(), link.spec.topics().end());
  for (const auto& [id, topic] : image.mirrored_topics) {
    if (topic.mirror == link.name) names.insert(image.topics.Find(id)->name);
  }
  std::erase_if(names, [&](const std::string& name) {
    if (!name.contains('*')) return source.topics.contains(name);
    return std::ranges::any_of(source.topics,
                               [&](const auto& each) { return Matches(name, each.first); });
  });
  return names;
}

Answer<const kafka::client::TopicMetadata*> FindSourceTopic(
    const kafka::client::ClusterMetadata& source, const std::string& name, const Uuid& source_id) {
  const auto found = source.topics.find(name);
  if (found == source.topics.end() || found->second.error == ErrorCode::kUnknownTopicOrPartition) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "the source has no topic " + name);
  }
  const kafka::client::TopicMetadata& topic = found->second;
  if (topic.error != ErrorCode::kNone) {
    return std::unexpected(SourceRefusal(topic.error, "Metadata for topic " + name));
  }
  if (!source_id.is_nil() && !topic.id.is_nil() && topic.id != source_id) {
    return Refuse(ErrorCode::kInconsistentTopicId,
                  "the source's topic " + name + " was deleted and created again");
  }
  return &topic;
}

host::Task<Answer<std::map<std::string, Answer<SourceSettings>>>> ReadSettings(
    kafka::client::Client client, std::vector<std::string> names, ConfigResource type) {
  const auto connection = co_await client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  std::map<std::string, Answer<SourceSettings>> settings;
  for (auto first = names.begin(); first != names.end();) {
    const auto last = first + std::min<ptrdiff_t>(names.end() - first, kSettingsPageTopics);
    const std::vector<std::string> page(first, last);
    const auto response =
        co_await (*connection)->Call<kafka::DescribeConfigsApi>(SettingsRequestFor(page, type));
    if (!response) co_return std::unexpected(response.error());
    settings.merge(SettingsIn(response->message, page));
    first = last;
  }
  co_return settings;
}

}  // namespace weir::mirror
