// SPDX-License-Identifier: Apache-2.0
// What consumers say within the classic protocol, whose bytes are otherwise their own. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "storage/coordinator/group/state.h"

namespace weir::coordinator::group {

inline constexpr char kConsumerType[] = "consumer";

struct ClassicSubscription {
  std::set<std::string> topics;
  std::set<TopicPartition> owned;
  std::string rack;
};
std::optional<ClassicSubscription> ReadSubscription(std::string_view metadata);
std::string WriteSubscription(const std::set<std::string>& topics);

struct ClassicAssignment {
  std::set<TopicPartition> partitions;
  // The assignor tells its members more, as that of Kafka Streams does.
  bool has_more = false;
};
std::optional<ClassicAssignment> ReadAssignment(std::string_view assignment);
std::string WriteAssignment(const std::set<TopicPartition>& partitions);

// Without those that the image does not have.
Partitions IdsOf(const metadata::Image& image, const std::set<TopicPartition>& partitions);
std::set<TopicPartition> NamesOf(const metadata::Image& image, const Partitions& partitions);

}  // namespace weir::coordinator::group
