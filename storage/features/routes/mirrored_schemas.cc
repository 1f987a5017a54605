// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/mirrored_schemas.h"

#include <chrono>

#include "common/mirroring/sync_node.h"
#include "proto/node/mirroring.pb.h"

namespace weir::route {
namespace {

bool MayBeLostInFailover(const metadata::Image& image, const TopicId& topic,
                         const metadata::MirroredTopic& copy, const UnknownId& id) {
  if (!copy.is_failover || id.has_invalid_target) return false;
  if (topic != id.partition.topic) return copy.phase_since >= id.seen_at;
  const metadata::MirroredPartition* partition = image.mirrored_partitions.Find(id.partition);
  return copy.is_read_only() || (partition != nullptr && id.offset < partition->copied_end);
}

host::Task<bool> HasRoundWithin(coordinator::Peers* peers, const metadata::Mirror* mirror,
                                Duration age) {
  const NodeId sync_node = mirror::SyncNodeOf(peers->image(), *mirror);
  if (sync_node == kNoNode) co_return false;
  node::v1::ReadSyncRequest request;
  request.set_mirror(mirror->name);
  const auto status = co_await peers->Ask(sync_node, node::v1::MirrorStatus::kReadSync, request,
                                          coordinator::Peers::kPollPatience);
  const int64_t round_age_ms = status && status->has_sync() ? status->sync().schemas_age_ms() : -1;
  co_return round_age_ms >= 0 && std::chrono::milliseconds(round_age_ms + 1) <= age;
}

}  // namespace

host::Task<std::optional<std::string>> WhySchemasMayFollow(coordinator::Peers* peers,
                                                           UnknownId id) {
  const metadata::Image image = peers->image();
  for (const auto& [name, mirror] : image.mirrors) {
    admin::v1::MirrorSpec spec;
    if (!spec.ParseFromString(mirror.spec) || spec.source().schema_registry_url().empty()) continue;
    bool is_copying = false;
    for (const auto& [topic, copy] : image.mirrored_topics) {
      if (copy.mirror != name) continue;
      if (MayBeLostInFailover(image, topic, copy, id))
        co_return "the failover of mirror " + name + " may have left the schema behind";
      is_copying |= copy.is_copied();
    }
    if (is_copying && !co_await HasRoundWithin(peers, &mirror, id.age))
      co_return "weir mirror describe " + name + " tells why not all schemas are copied";
  }
  co_return std::nullopt;
}

}  // namespace weir::route
