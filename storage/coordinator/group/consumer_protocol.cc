// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/consumer_protocol.h"

#include "storage/coordinator/core/record.h"
#include "storage/kafka/schema/consumer_protocol.h"

namespace weir::coordinator::group {

using kafka::ConsumerProtocolAssignment;
using kafka::ConsumerProtocolSubscription;

// Empty, because some clients cannot read a null there. @platformatic/kafka ends its process.
constexpr std::string_view kNoUserData = "";

std::optional<ClassicSubscription> ReadSubscription(std::string_view metadata) {
  auto read = ValueIn<ConsumerProtocolSubscription>(metadata);
  // Some clients name a later version, and write the first.
  if (!read) read = KeyIn<ConsumerProtocolSubscription>(metadata);
  if (!read) return std::nullopt;
  return ClassicSubscription{.topics = {read->topics.begin(), read->topics.end()},
                             .owned = OfTopics(read->owned_partitions),
                             .rack = std::string(read->rack_id.value_or(""))};
}

std::string WriteSubscription(const std::set<std::string>& topics) {
  return ValueBytes(0, ConsumerProtocolSubscription{.topics = {topics.begin(), topics.end()},
                                                    .user_data = kNoUserData});
}

std::optional<ClassicAssignment> ReadAssignment(std::string_view assignment) {
  if (assignment.empty()) return ClassicAssignment{};
  const auto read = ValueIn<ConsumerProtocolAssignment>(assignment);
  if (!read) return std::nullopt;
  return ClassicAssignment{OfTopics(read->assigned_partitions),
                           !read->user_data.value_or("").empty()};
}

std::string WriteAssignment(const std::set<TopicPartition>& partitions) {
  return ValueBytes(0, ConsumerProtocolAssignment{
                           ByTopic<ConsumerProtocolAssignment::Topic>(partitions), kNoUserData});
}

Partitions IdsOf(const metadata::Image& image, const std::set<TopicPartition>& partitions) {
  Partitions ids;
  for (const TopicPartition& each : partitions) {
    if (const auto id = each.IdIn(image)) ids.insert(*id);
  }
  return ids;
}

std::set<TopicPartition> NamesOf(const metadata::Image& image, const Partitions& partitions) {
  std::set<TopicPartition> names;
  for (const auto& [id, index] : partitions) {
    if (const auto* topic = image.topics.Find(id)) names.insert({topic->name, index.value()});
  }
  return names;
}

}  // namespace weir::coordinator::group
