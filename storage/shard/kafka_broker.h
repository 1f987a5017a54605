// SPDX-License-Identifier: Apache-2.0
// Gives the Kafka protocol of one shard what it needs of that shard, the others and the node.
#pragma once

#include <vector>

#include "storage/kafka/requests/broker.h"
#include "storage/shard/feature_ports.h"
#include "storage/shard/shard.h"

namespace weir::storage {

// `shards` are all of the node, and are open. They and `missing_topics` outlive the result.
kafka::Broker BrokerFor(const Shard& shard, const std::vector<Shard*>& shards,
                        kafka::MissingTopics& missing_topics, const FeaturePorts& ports);

// Ends what the broker's connections hold of the features, which are about to be destroyed.
inline void EndSessions(kafka::Broker& broker) { broker.share_sessions.reset(); }

}  // namespace weir::storage
