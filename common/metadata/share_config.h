// SPDX-License-Identifier: Apache-2.0
// The settings that apply to one share group (KIP-932): its own, else the cluster's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/metadata/group_config.h"
#include "common/metadata/image.h"

namespace weir::metadata {

// Where a group begins in a partition that it has not read before.
struct OffsetReset {
  enum class Kind : uint8_t { kLatest, kEarliest, kByDuration };
  Kind kind = Kind::kLatest;
  // With kByDuration.
  Duration age{};
  bool operator==(const OffsetReset&) const = default;
};

// How long a released or timed-out record waits before its next delivery.
struct RetryBackoff {
  // After the first delivery. Zero turns the backoff off.
  Duration first{};
  double factor = 2;
  Duration max{};
  bool operator==(const RetryBackoff&) const = default;
};

// The user who has named a group's dead-letter topic, with whose rights and quotas it is written.
struct DeadLetterOwner {
  std::string principal;
  std::string host;
  std::vector<std::string> groups;
};

// The value of kDeadLetterOwnerKey: one line for each name.
std::string TextOf(const DeadLetterOwner& owner);

struct ShareGroupConfig : GroupConfig {
  size_t members_max = 0;
  Duration lock_duration{};
  int16_t delivery_limit = 0;
  // Of each partition.
  int32_t locks_max = 0;
  // Of each partition: records that wait for a delay, a backoff or an earlier record of their key.
  int64_t waiting_max = 0;
  OffsetReset offset_reset;
  bool reads_committed = false;
  bool allows_renewal = true;
  RetryBackoff backoff;
  bool orders_by_key = false;
  // Empty: records are archived without a dead letter.
  std::string dead_letter_topic;
  bool copies_to_dead_letter = true;
  // None: the node itself writes them.
  std::optional<DeadLetterOwner> dead_letter_owner = {};
};

// Costs about thirty lookups, so callers cache the result until the image's configs change.
ShareGroupConfig ShareGroupConfigOf(const Image& image, const std::string& group);

// Of one node.
int64_t ShareSessionsMaxOf(const Image& image);

// Refuses with INVALID_CONFIG.
Answer<void> ValidateDeadLetterTopicName(const Image& image, std::string_view name);
// Dead letters may have no owner, so a topic must opt in. Refuses with
// UNKNOWN_TOPIC_OR_PARTITION if only its creation is missing, and otherwise with INVALID_CONFIG.
Answer<TopicId> FindDeadLetterTopic(const Image& image, const std::string& name);
bool CreatesDeadLetterTopics(const Image& image);
inline constexpr char kDeadLetterTopicKey[] = "errors.deadletterqueue.topic.name";
// It is stored with a group's settings, and no user can set or see it.
inline constexpr char kDeadLetterOwnerKey[] = "weir.errors.deadletterqueue.owner";
inline constexpr char kAcceptsDeadLetters[] = "errors.deadletterqueue.group.enable";

}  // namespace weir::metadata
