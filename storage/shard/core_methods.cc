// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/core_methods.h"

#include <utility>

#include "common/access/security_services.h"
#include "storage/failover/watch_service.h"
#include "storage/grpc/audit_service.h"
#include "storage/grpc/coordination_service.h"
#include "storage/grpc/hanging_transaction_service.h"
#include "storage/grpc/log_service.h"
#include "storage/internal_client/leader_service.h"
#include "storage/internal_client/record_counter.h"
#include "storage/shard/corrupt_range_service.h"
#include "storage/shard/scrape.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {

host::Methods CoreClientMethods(const Shard& shard, const std::vector<Shard*>& shards) {
  const ShardCore& core = shard.core();
  host::Methods methods = grpc_edge::LogMethods(
      {core.records, core.catalog, core.access, &shard.security().quotas, &core.host});
  methods.merge(
      grpc_edge::CoordinatorForwardMethods(core.peers, core.internal_topics, core.access));
  methods.merge(LoadMethods(core.host, core.node->node_id(), shards));
  return methods;
}

host::Methods CorePeerMethods(const Shard& shard, const std::vector<Shard*>& shards) {
  const ShardCore& core = shard.core();
  std::vector<grpc_edge::ShardMonitor> monitors;
  for (const Shard* each : shards) monitors.push_back({&each->strand(), &each->stable_offsets()});
  const grpc_edge::Coordination with{core.coordinators, core.peers, core.records};
  host::Methods methods = grpc_edge::CoordinationMethods(with);
  methods.merge(grpc_edge::HangingTransactionMethods(with, std::move(monitors)));
  methods.merge(LoadMethods(core.host, core.node->node_id(), shards));
  methods.merge(CorruptRangeMethods(&shard, shards));
  methods.merge(InternalClientMethods({core.host.strand, *core.records}));
  methods.merge(RecordCounterMethods(core.host, core.records));
  return methods;
}

host::Methods CoreRemoteMethods(const Shard& shard, const std::vector<Shard*>& shards) {
  const ShardCore& core = shard.core();
  std::vector<ShardReplicas*> replicas;
  for (const Shard* each : shards) replicas.push_back(&each->replicas());
  host::Methods methods = shard.replicas().Methods(replicas);
  methods.merge(failover::WatchMethods(core.node->node_id()));
  methods.merge(
      grpc_edge::AuditMethods(core.records, core.catalog, core.node->security().audit_topic));
  return methods;
}

}  // namespace weir::storage
