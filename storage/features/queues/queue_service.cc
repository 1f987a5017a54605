// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_service.h"

#include <algorithm>
#include <utility>

#include "common/api/selection.h"
#include "common/edge/serve.h"
#include "common/host/relay.h"
#include "proto/node/node_queues.pb.h"
#include "storage/features/queues/calls.h"
#include "storage/features/queues/receivers.h"

namespace weir::queues {
namespace {

constexpr int kReceivesPerNode = 1024;
// One client's calls share a connection, and so a shard.
constexpr int kReceivesPerShardMin = 256;

storage::ConcurrencyLimit ReceiveLimit(size_t shards) {
  return storage::ConcurrencyLimit(
      std::max(kReceivesPerShardMin, kReceivesPerNode / static_cast<int>(shards)));
}

}  // namespace

QueueService::QueueService(const storage::ShardCore& core, share::SharePartitions* share_partitions)
    : core_(core),
      client_(core.client.With(ReceiveLimit(core_.shards.size()))),
      leader_(core_.peers, share_partitions, core.records),
      waker_(core_.peers, core.coordinators),
      redriver_(client_, core_.peers, core.coordinators),
      redrive_(std::get<host::UnaryMethod>(
          edge::Serve(node::v1::NodeQueues::kRedrive, &redriver_, &Redriver::Redrive).second)) {}

host::Methods QueueService::ClientMethods() {
  host::Methods methods = api::WithSelection(admin_.Methods());
  methods.merge(ReceiverMethods(client_));
  return methods;
}

host::Methods QueueService::InternalMethods(const std::vector<QueueService*>& shards) {
  std::vector<QueueLeader*> leaders;
  leaders.reserve(shards.size());
  for (QueueService* shard : shards) leaders.push_back(&shard->leader_);
  host::Methods methods = leader_.Methods(std::move(leaders));
  methods.merge(meter_.Methods());
  const QueueService& first = *shards.front();
  methods[node::v1::NodeQueues::kRedrive] =
      &first == this ? redrive_
                     : host::ServedOn(first.core_.host.strand, core_.host.strand, &first.redrive_);
  return methods;
}

}  // namespace weir::queues
