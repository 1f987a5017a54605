// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/metrics/metrics_feature.h"

#include <string>
#include <utility>
#include <vector>

#include "common/mirroring/sync_node.h"
#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/metrics/mirror_series.h"

namespace weir::mirror {
namespace {

using node::v1::MirrorStatus;

host::Task<MirrorReading> ReadMirror(coordinator::Peers* peers, std::string name, bool is_sync_node,
                                     Duration patience) {
  MirrorReading reading{.name = name, .is_sync_node = is_sync_node};
  node::v1::ReadCopiesRequest for_copies;
  for_copies.set_mirror(name);
  auto copies = co_await peers->Ask(peers->self(), MirrorStatus::kReadCopies, for_copies, patience);
  if (copies) reading.copies = *std::move(copies);
  if (!is_sync_node) co_return reading;

  node::v1::ReadSyncRequest for_sync;
  for_sync.set_mirror(name);
  const auto sync = co_await peers->Ask(peers->self(), MirrorStatus::kReadSync, for_sync, patience);
  if (sync && sync->has_sync()) reading.groups_age_ms = sync->sync().groups_age_ms();
  co_return reading;
}

}  // namespace

host::Task<telemetry::Reading> MetricsFeature::ReadMetrics(Duration patience) {
  const metadata::Image image = core_.image();
  if (image.mirrors.empty()) co_return nullptr;
  std::vector<MirrorReading> mirrors;
  for (const auto& [name, mirror] : image.mirrors) {
    const bool is_sync_node = SyncNodeOf(image, mirror) == core_.peers->self();
    mirrors.push_back(co_await ReadMirror(core_.peers, name, is_sync_node, patience));
  }
  co_return [mirrors = std::move(mirrors), image, now = core_.host.clock.WallNow()](
                telemetry::Sheet& sheet, telemetry::Detail detail) {
    PutMirrors(sheet, mirrors, image, now, detail);
  };
}

}  // namespace weir::mirror
