// SPDX-License-Identifier: Apache-2.0
// What the core of one shard offers its features. All of it outlives them, and belongs to the
// shard's strand. Only `host.strand` and the pointers themselves may be read from another one.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/access/security_services.h"
#include "common/host/agreed_clock.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/tiering/backup.pb.h"
#include "storage/broker/catalog.h"
#include "storage/broker/records.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/coordinator/coordinators.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/internal_client/internal_client.h"
#include "storage/shard/node_link.h"
#include "storage/shard/read_shard.h"
#include "storage/shard/schema_archive.h"
#include "storage/shard/shard_config.h"
#include "storage/sharding/shard_slot.h"

namespace weir::storage {

class RecordSchemas;

// The fields of a stored backup that features fill in.
using BackupPart = tier::v1::Backup;

struct ShardCore {
  // Its clock is the one that the cluster agrees on.
  host::Host host;
  const host::AgreedClock* clock = nullptr;
  const NodeLink* node = nullptr;
  const KeepingConfig* config = nullptr;

  broker::Catalog* catalog = nullptr;
  access::AccessControl* access = nullptr;
  // For a feature with a listener of its own, which logs its callers in and audits their changes.
  access::SecurityServices* security = nullptr;
  // False with the default settings, under which callers are not told apart.
  bool is_secured = false;
  const std::vector<std::unique_ptr<broker::Directory>>* directories = nullptr;
  // The replicas of this shard, and their records.
  broker::Partitions* partitions = nullptr;
  broker::KeptRecords* kept_records = nullptr;
  // The records of all shards of this node, as a protocol adapter serves them.
  broker::Records* records = nullptr;
  coordinator::Coordinators* coordinators = nullptr;
  coordinator::InternalTopics* internal_topics = nullptr;
  coordinator::Peers* peers = nullptr;
  // The records of the whole cluster. It acts as the node until As names a principal.
  InternalClient client;

  // Calls a unary method of this node's client port, which is how one feature uses another. The
  // guard is left out, so the feature has authorized the caller. The reply may come within the
  // call.
  std::function<void(const host::Caller&, const std::string& method, Bytes request, host::Reply)>
      call_own;
  // Collects Feature::BackUp from all features.
  std::function<host::Task<Result<BackupPart>>(metadata::Image)> back_up_features;
  // It is null until all features have started.
  SchemaArchive* schema_archive = nullptr;
  // All of the node, in their order. It is empty before Feature::Start.
  std::vector<const ShardCore*> shards = {};
  // From FeaturePorts (record_schemas.h). It is null until all features have started.
  RecordSchemas* record_schemas = nullptr;

  const metadata::Image& image() const { return catalog->image(); }

  // The number of the shard that has the replica. Any shard can say that the node has none.
  size_t KeeperOf(const PartitionId& id) const {
    if (node->shard_count() == 1) return node->shard();
    const metadata::Partition* record = image().partitions.Find(id);
    const bool is_here = record != nullptr && record->ReplicaOn(node->node_id());
    return is_here ? sharding::ShardOf(id, node->shard_count()) : node->shard();
  }

  // Runs `read(core)` on each shard's strand in turn.
  template <class Read, class T = std::invoke_result_t<Read, const ShardCore&>>
  host::Task<std::vector<T>> ReadShards(Read read) const {
    std::vector<T> results;
    for (const ShardCore* shard : shards) {
      results.push_back(co_await ReadShard(&host.strand, &shard->host.strand, shard, read));
    }
    co_return results;
  }
};

}  // namespace weir::storage
