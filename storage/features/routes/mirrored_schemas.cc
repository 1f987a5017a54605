// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/mirrored_schemas.h"

#include <chrono>

#include "common/mirroring/sync_node.h"
#include "proto/node/mirroring.pb.h"

namespace weir::route {

host::Task<bool> HasSchemasAsOf(coordinator::Peers* peers, TopicId topic, Duration age) {
  const metadata::Image image = peers->image();
  const metadata::MirroredTopic* copy = image.mirrored_topics.Find(topic);
  if (copy == nullptr || !copy->is_copied()) co_return true;
  const metadata::Mirror& mirror = *image.mirrors.Find(copy->mirror);
  admin::v1::MirrorSpec spec;
  spec.ParseFromString(mirror.spec);
  if (spec.source().schema_registry_url().empty()) co_return true;

  const NodeId sync_node = mirror::SyncNodeOf(image, mirror);
  if (sync_node == kNoNode) co_return false;
  node::v1::ReadSyncRequest request;
  request.set_mirror(mirror.name);
  const auto status = co_await peers->Ask(sync_node, node::v1::MirrorStatus::kReadSync, request,
                                          coordinator::Peers::kPollPatience);
  const int64_t round_age_ms = status && status->has_sync() ? status->sync().schemas_age_ms() : -1;
  co_return round_age_ms >= 0 && std::chrono::milliseconds(round_age_ms + 1) <= age;
}

}  // namespace weir::route
