// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/plan/commit_plan.h"

#include <glog/logging.h>

#include <algorithm>

namespace weir::tier {
namespace {

Root WithoutObjects(const Root& root) {
  return {.floor = root.floor,
          .activated_at = root.activated_at,
          .complete_until = root.complete_until,
          .discard_count = root.discard_count,
          .abandoned = root.abandoned};
}

void SetManifest(const WrittenManifest& manifest, metadata::RemoteLog& log, Root& root) {
  log.start = std::max(log.start, manifest.id ? manifest.start : log.end);
  if (!manifest.id) return;
  const ManifestEntry& oldest = manifest.content->entries.front();
  CHECK(!oldest.is_page());
  const ManifestEntry totals = Summarize(*manifest.id, manifest.content->entries);
  CHECK_EQ(totals.end, log.end);
  log.bytes = totals.bytes;
  root.manifest = manifest.id;
  root.object_count = totals.object_count;
  root.oldest = {oldest.end, oldest.bytes, oldest.retention_time()};
  root.largest_timestamp = totals.largest_timestamp;
  root.retention_time = totals.retention_time();
  root.dirty_bytes = manifest.dirty_bytes;
  root.dirty_since = manifest.dirty_since;
  root.tombstone_deadline = totals.tombstone_deadline;
}

}  // namespace

metadata::RemoteLog ChangedLog(const metadata::RemoteLog& current, const Root& root,
                               const RemoteLogChange& change) {
  CHECK(current.is_active);
  metadata::RemoteLog log = current;
  Root next = root;
  ++log.generation;
  if (change.end > log.end) {
    CHECK(change.manifest);
    log.end = change.end;
    log.last_epoch = change.last_epoch;
  }
  if (change.manifest) SetManifest(*change.manifest, log, next);
  log.start = std::max(log.start, change.start);
  if (log.start >= log.end) {
    log.end = log.start;
    log.last_epoch = kNoLeaderEpoch;
    log.bytes = 0;
    next = WithoutObjects(next);
  }
  log.clean_end = std::min({log.end, change.dirty_from, std::max(log.clean_end, change.clean_end)});
  next.damaged = Overlapping(change.damaged.value_or(root.damaged), {log.start, log.end});
  next.is_draining = change.is_draining.value_or(root.is_draining);
  next.floor = std::max(next.floor, change.floor);
  next.complete_until = std::max(next.complete_until, change.complete_until);
  if (change.leaves_garbage) ++next.discard_count;
  log.root = EncodeRoot(next);
  return log;
}

metadata::RemoteLog ActivatedLog(const metadata::RemoteLog& current, const Root& root,
                                 const RemoteLogChange& change, WallTime now) {
  CHECK(!current.is_active);
  const Root first{.floor = root.floor,
                   .activated_at = now,
                   .discard_count = root.discard_count,
                   .abandoned = root.abandoned};
  return ChangedLog({.generation = current.generation, .is_active = true}, first, change);
}

metadata::RemoteLog DeactivatedLog(const metadata::RemoteLog& current, const Root& root,
                                   Serial floor) {
  return {.generation = current.generation + 1,
          .root = EncodeRoot({.floor = std::max(root.floor, floor),
                              .discard_count = root.discard_count + 1,
                              .abandoned = root.abandoned})};
}

}  // namespace weir::tier
