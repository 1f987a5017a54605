// SPDX-License-Identifier: Apache-2.0
// What holds for the whole cluster, or for one of its nodes (cluster_config_table.h). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/time.h"
#include "common/metadata/image.h"
#include "common/metadata/topic_config.h"

namespace weir::metadata {

// Of the cluster; `key` is known (CHECK), a topic's own word or one of the cluster's.
EffectiveConfig EffectiveClusterConfig(const Image& image, std::string_view key);

// Of a topic whose creator does not say how it is to be.
struct NewTopicConfig {
  int32_t partition_count = 1;
  // Or as many as there are nodes, if fewer.
  int32_t replication_factor = 3;
};
NewTopicConfig NewTopicConfigOf(const Image& image);

// Whether a topic that is not there is made when a client first asks for it.
bool CreatesTopicsOnFirstUse(const Image& image);

// Whether consumers that say their rack are sent to the replica there.
bool SendsReadersToTheirRack(const Image& image);

// What a node may send to, and take in for, throttled replicas; bytes a second. During a rebalance,
// no more than its pace.
struct ReplicationRates {
  int64_t as_leader = 0;
  int64_t as_follower = 0;
};
ReplicationRates ReplicationRatesOf(const Image& image, NodeId node);

// Whether a rebalance is copying it: then all its replicas are throttled ones.
bool IsRebalancing(const Image& image, const PartitionId& id);

// How much Kafka's clients may take of a node.
struct ClientBounds {
  int64_t request_bytes_max = 0;
  Duration idle_max{};
  int64_t connections_max = 0;
  int64_t per_address_max = 0;
};
ClientBounds ClientBoundsOf(const Image& image, NodeId node);

// What groups and transactions are held to.
struct CoordinatorConfig {
  Duration session_min{};
  Duration session_max{};
  Duration initial_delay{};
  size_t classic_members_max = 0;
  Duration consumer_session{};
  Duration consumer_heartbeat{};
  Duration consumer_assignment_interval{};
  size_t consumer_members_max = 0;
  size_t offset_metadata_max = 0;
  int64_t offsets_retention_ms = 0;
  Duration offsets_checked_every{};
  Duration transaction_timeout_max{};
  Duration transactional_id_expiry{};
};
CoordinatorConfig CoordinatorConfigOf(const Image& image);

// How one of internal_topics.h is made.
struct InternalTopicConfig : NewTopicConfig {
  int64_t segment_bytes = 0;
};
InternalTopicConfig InternalTopicConfigOf(const Image& image, std::string_view topic);

// Refuses with UNSUPPORTED_VERSION below a level of features.h. `what` is a plural.
Answer<void> RequireLevel(const Image& image, int32_t needed, std::string_view what);

bool ReturnsToPreferredLeaders(const Image& image);

// When other replicas take over from a half-failed node.
struct SelfHealingConfig {
  bool is_enabled = true;
  Duration after{};
  Duration disk_latency{};
  int64_t disk_latency_factor = 1;
  int64_t disk_bytes_per_second = 1;
  int64_t nodes_percent_max = 0;
  int64_t marks_per_hour_max = 0;
};
SelfHealingConfig SelfHealingConfigOf(const Image& image);

// weir.acks.follower.wait.ms.
Duration FollowerWaitOf(const Image& image);

// How long a data folder that has failed is waited for; nothing: for ever.
std::optional<Duration> FailedDirectoryGraceOf(const Image& image);

}  // namespace weir::metadata
