// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/root.h"

#include "proto/tiering/tier.pb.h"
#include "storage/features/tiering/core/envelope.h"

namespace weir::tier {

std::string EncodeRoot(const Root& root) {
  v1::Root out;
  if (root.manifest) ToProto(*root.manifest, *out.mutable_manifest());
  out.set_floor_leader_epoch(root.floor.epoch.value());
  out.set_floor_sequence(root.floor.sequence);
  out.set_object_count(root.object_count);
  out.mutable_oldest()->set_end(root.oldest.end.value());
  out.mutable_oldest()->set_bytes(root.oldest.bytes);
  out.mutable_oldest()->set_retention_time(root.oldest.retention_time.ms);
  out.set_largest_timestamp(root.largest_timestamp.ms);
  if (root.retention_time) out.set_retention_time(root.retention_time->ms);
  out.set_activated_at(root.activated_at.ms);
  out.set_complete_until(root.complete_until.ms);
  out.set_dirty_bytes(root.dirty_bytes);
  out.set_dirty_since(root.dirty_since.ms);
  if (root.tombstone_deadline) out.set_tombstone_deadline(root.tombstone_deadline->ms);
  out.set_discard_count(root.discard_count);
  for (const OffsetRange& range : root.damaged) {
    v1::Root::OffsetRange& damaged = *out.add_damaged();
    damaged.set_start(range.start.value());
    damaged.set_end(range.end.value());
  }
  out.set_draining(root.is_draining);
  for (const AbandonedHistory& history : root.abandoned) {
    v1::Root::AbandonedHistory& abandoned = *out.add_abandoned();
    abandoned.set_after_leader_epoch(history.after.epoch.value());
    abandoned.set_after_sequence(history.after.sequence);
    abandoned.set_end(history.end.value());
    abandoned.set_until_leader_epoch(history.until.value());
  }
  return Seal(EnvelopeKind::kRoot, out.SerializeAsString());
}

Result<Root> DecodeRoot(std::string_view bytes) {
  Root root;
  if (bytes.empty()) return root;
  v1::Root in;
  RETURN_IF_ERROR(UnsealMessage(EnvelopeKind::kRoot, bytes, in));
  if (in.object_count() < 0 || in.has_manifest() != (in.object_count() > 0)) {
    return Malformed(EnvelopeKind::kRoot, "its object count does not fit its manifest");
  }
  if (in.has_manifest()) root.manifest = FromProto(in.manifest());
  root.floor = {LeaderEpoch(in.floor_leader_epoch()), in.floor_sequence()};
  root.object_count = in.object_count();
  root.oldest = {Offset(in.oldest().end()), in.oldest().bytes(), {in.oldest().retention_time()}};
  root.largest_timestamp = {in.largest_timestamp()};
  if (in.has_retention_time()) root.retention_time = WallTime{in.retention_time()};
  root.activated_at = {in.activated_at()};
  root.complete_until = {in.complete_until()};
  root.dirty_bytes = in.dirty_bytes();
  root.dirty_since = {in.dirty_since()};
  if (in.has_tombstone_deadline()) root.tombstone_deadline = WallTime{in.tombstone_deadline()};
  root.discard_count = in.discard_count();
  for (const auto& range : in.damaged()) {
    if (range.start() >= 0) AddRange(root.damaged, {Offset(range.start()), Offset(range.end())});
  }
  root.is_draining = in.draining();
  for (const auto& history : in.abandoned()) {
    root.abandoned.push_back({{LeaderEpoch(history.after_leader_epoch()), history.after_sequence()},
                              Offset(history.end()),
                              LeaderEpoch(history.until_leader_epoch())});
  }
  return root;
}

}  // namespace weir::tier
