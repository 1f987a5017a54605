// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/replica_work.h"

#include <optional>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "proto/node/node_tiering.pb.h"
#include "storage/features/tiering/replicas/replica_reads.h"
#include "storage/features/tiering/status/shard_monitor.h"
#include "storage/partition/proto_ids.h"
#include "storage/sharding/shard_slot.h"

namespace weir::tier {
namespace {

Marks MarksOf(const metadata::RemoteLog* remote) {
  if (remote == nullptr) return {};
  const Root root = DecodeRoot(remote->root).value_or(Root());
  return {root.damaged, root.is_draining};
}

// Serves each request on the shard of its partition.
template <class Request, class Response>
host::UnaryMethod OnOwningShard(host::Strand& home, const std::vector<ReplicaShard>& shards,
                                void (ReplicaWork::*serve)(Request, ReplicaWork::Done<Response>)) {
  return edge::Unary<Request, Response>([&home, shards, serve](const host::Caller&, Request request,
                                                               edge::Respond<Response> respond) {
    ReplicaWork::Done<Response> done =
        host::Homebound(home, ReplicaWork::Done<Response>(
                                  [respond = std::move(respond)](Answer<Response> answer) mutable {
                                    edge::RespondWith(respond, std::move(answer));
                                  }));
    const std::optional<PartitionId> id = partition::IdOf(request);
    if (!id) return done(Refuse(ErrorCode::kInvalidRequest, "topic_id must be 16 bytes"));
    const ReplicaShard& shard = shards[sharding::ShardOf(*id, shards.size())];
    shard.strand->Post(
        [shard, serve, request = std::move(request), done = std::move(done)]() mutable {
          ReplicaWork* work = shard.work();
          if (work != nullptr) return (work->*serve)(std::move(request), std::move(done));
          done(Refuse(ErrorCode::kBrokerNotAvailable, "the node is starting"));
        });
  });
}

}  // namespace

ReplicaWork::ReplicaWork(ReplicaEnvironment environment)
    : services_(std::move(environment)),
      repairer_(services_),
      reporter_(services_),
      downloader_(services_, reporter_),
      monitor_(services_) {
  Publish(metadata::Image(), services_.image());
}

void ReplicaWork::Publish(const metadata::Image& before, const metadata::Image& after) {
  bool has_changed = false;
  decltype(after.remote_logs)::Diff(
      before.remote_logs, after.remote_logs,
      [&](const PartitionId& id, const metadata::RemoteLog*, const metadata::RemoteLog* remote) {
        const Marks marks = MarksOf(remote);
        if (marks == Marks()) {
          has_changed |= services_.marks.erase(id) > 0;
        } else {
          has_changed |= std::exchange(services_.marks[id], marks) != marks;
        }
      });
  if (!has_changed) return;
  repairer_.MarksChanged();
  downloader_.MarksChanged();
  monitor_.MarksChanged();
}

void ReplicaWork::Repair(node::v1::RepairRequest request, Done<node::v1::RepairResponse> done) {
  repairer_.Serve(request, std::move(done));
}

void ReplicaWork::GetReplica(node::v1::GetReplicaRequest request,
                             Done<node::v1::ReplicaExtent> done) {
  const PartitionId id = partition::IdOf(request).value();
  host::Spawn<Answer<node::v1::ReplicaExtent>>(
      ServeExtent(services_, std::move(request)),
      [this, id, done = std::move(done)](Answer<node::v1::ReplicaExtent> extent) mutable {
        if (!extent) return done(std::move(extent));
        if (downloader_.IsDownloading(id)) extent->set_has_downloaded(false);
        extent->set_download_error(PrintableMessage(downloader_.ErrorOf(id)));
        done(std::move(extent));
      });
}

void ReplicaWork::ReadReplica(node::v1::ReadReplicaRequest request,
                              Done<node::v1::ReadReplicaResponse> done) {
  host::Spawn(ServeRecords(services_, std::move(request)), std::move(done));
}

host::Methods ReplicaMethods(host::Strand& home, const std::vector<ReplicaShard>& shards) {
  return {
      {node::v1::NodeTiering::kRepair, OnOwningShard(home, shards, &ReplicaWork::Repair)},
      {node::v1::NodeTiering::kGetReplica, OnOwningShard(home, shards, &ReplicaWork::GetReplica)},
      {node::v1::NodeTiering::kReadReplica,
       OnOwningShard(home, shards, &ReplicaWork::ReadReplica)}};
}

}  // namespace weir::tier
