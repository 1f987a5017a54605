// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/mirrored_schemas.h"

#include <algorithm>
#include <chrono>

#include "common/mirroring/sync_node.h"
#include "proto/node/mirroring.pb.h"

namespace weir::route {
namespace {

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
                                                           Duration age) {
  const metadata::Image image = peers->image();
  for (const auto& [name, mirror] : image.mirrors) {
    admin::v1::MirrorSpec spec;
    if (!spec.ParseFromString(mirror.spec) || spec.source().schema_registry_url().empty()) continue;
    const bool is_copying = std::ranges::any_of(image.mirrored_topics, [&](const auto& entry) {
      return entry.second.mirror == name && entry.second.is_copied();
    });
    if (is_copying && !co_await HasRoundWithin(peers, &mirror, age))
      co_return "weir mirror describe " + name + " tells why not all schemas are copied";
  }
  co_return std::nullopt;
}

}  // namespace weir::route
