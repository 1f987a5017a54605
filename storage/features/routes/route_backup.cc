// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/route_backup.h"

#include <chrono>
#include <string>
#include <vector>

#include "common/codec/message.h"
#include "proto/node/routing.pb.h"
#include "storage/features/routes/core/checkpoint.h"
#include "storage/features/routes/core/plan.h"
#include "storage/features/routes/methods.h"
#include "storage/partition/proto_ids.h"

namespace weir::route {
namespace {

constexpr Duration kBackupPatience = std::chrono::seconds(5);

host::Task<Result<void>> AddPositions(const storage::InternalClient& client,
                                      const metadata::Image& image, const metadata::Route& route,
                                      storage::BackupPart& part) {
  const metadata::Topic* source = image.TopicNamed(route.source);
  if (source == nullptr) co_return Result<void>();
  const std::vector<Target> targets = FindTargets(image, TargetNames(route));
  // Without a proposal it only reads.
  node::v1::SwapCheckpointRequest request;
  request.set_route(route.name);
  request.set_route_created_in(route.created_in.value());
  for (int32_t i = 0; i < image.PartitionCount(source->id); ++i) {
    const PartitionIndex index(i);
    partition::PutId({source->id, index}, &request);
    const PartitionId stored_in =
        CheckpointPartition(image, route.name, index).value_or(PartitionId());
    const auto stored = co_await client.AskWithRetries(
        stored_in, node::v1::Routing::kSwapCheckpoint, request, kBackupPatience);
    if (!stored) {
      co_return Fail(Error::Kind::kUnavailable,
                     "reading partition " + std::to_string(stored_in.index.value()) + " of " +
                         metadata::kOffsetsTopic + ": " + stored.error().message);
    }
    node::v1::RouteCheckpoint checkpoint;
    if (stored->version() <= 0 || !codec::ParseMessage(stored->progress(), &checkpoint)) continue;
    storage::BackupPart::RoutePosition& added = *part.add_route_positions();
    added.set_route(route.name);
    added.set_partition(i);
    added.set_position(checkpoint.position());
    // An earlier leader's producer may have copied records that the source has lost since.
    const PartitionId id{source->id, index};
    if (LeaderEpoch(checkpoint.leader_epoch()) == image.partitions.Find(id)->leader_epoch &&
        CanBeInherited(checkpoint, route, targets)) {
      added.set_producer(ProducerOf(route.created_in, id, checkpoint).value());
    }
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<storage::BackupPart>> BackUpPositions(storage::InternalClient client,
                                                        metadata::Image image) {
  storage::BackupPart part;
  if (image.TopicNamed(metadata::kOffsetsTopic) == nullptr) co_return part;
  for (const auto& [name, route] : image.routes) {
    const auto added = co_await AddPositions(client, image, route, part);
    if (!added) co_return std::unexpected(added.error().While("backing up the routes' positions"));
  }
  co_return part;
}

}  // namespace weir::route
