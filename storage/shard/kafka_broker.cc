// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/kafka_broker.h"

#include <functional>
#include <utility>

#include "common/access/security_services.h"
#include "common/host/homebound.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {
namespace {

using Folders = std::vector<broker::FolderContents>;

host::Task<Folders> FoldersOfNode(const Shard* here, std::vector<Shard*> shards) {
  Folders all(here->directories().size());
  for (Shard* shard : shards) {
    Folders some = co_await host::Await<Folders>([&](auto done) {
      host::CallOn(
          shard->strand(), here->strand(), shard->replicas(),
          [done = host::Homebound(here->strand(), Callback<void(Folders)>(std::move(done)))](
              const ShardReplicas& there) mutable { done(there.Contents()); });
    });
    for (size_t i = 0; i < all.size(); ++i) all[i].Add(std::move(some[i]));
  }
  co_return all;
}

void MoveReplica(const Shard* here, const std::vector<Shard*>& shards, PartitionId id,
                 DirectoryId target, Callback<void(Answer<void>)> done) {
  const Shard& owner = *shards[here->core().KeeperOf(id)];
  host::CallOn(owner.strand(), here->strand(), owner.replicas(),
               [id, target, done = host::Homebound(here->strand(), std::move(done))](
                   ShardReplicas& there) mutable { done(there.Move(id, target)); });
}

}  // namespace

kafka::Broker BrokerFor(const Shard& shard, const std::vector<Shard*>& shards,
                        kafka::MissingTopics& missing_topics, const FeaturePorts& ports) {
  const ShardCore& core = shard.core();
  access::SecurityServices& security = shard.security();
  auto look_into_folders = [&shard, shards](Callback<void(Folders)> done) {
    host::Spawn(FoldersOfNode(&shard, shards), std::move(done));
  };
  kafka::Broker broker{
      .host = core.host,
      .self = core.node->node_id(),
      .records = core.records,
      .catalog = core.catalog,
      .coordinators = core.coordinators,
      .internal_topics = core.internal_topics,
      .missing_topics = &missing_topics,
      .security = &security.settings,
      .authenticator = &security.authenticator,
      .access = &security.access,
      .quotas = &security.quotas,
      .audit = &security.audit,
      .next_producer_id = std::bind_front(&NodeLink::NextProducerId, core.node),
      .look_into_folders = look_into_folders,
      .ask_controllers = std::bind_front(&NodeLink::ForwardToController, core.node),
      .ask_controllers_as_node = core.node->AsNode()};
  broker.share_partitions = ports.share_partitions;
  broker.shard_count = shards.size();
  broker.await_leaders = std::bind_front(&NodeLink::AwaitLeaders, core.node);
  broker.move_replica = std::bind_front(MoveReplica, &shard, shards);
  return broker;
}

}  // namespace weir::storage
