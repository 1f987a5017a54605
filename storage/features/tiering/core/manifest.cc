// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/manifest.h"

#include <glog/logging.h>

#include <algorithm>

#include "proto/tiering/tier.pb.h"
#include "storage/features/tiering/core/envelope.h"

namespace weir::tier {
namespace {

// Far above anything that is written. They bound the depth of a walk, and keep sums from
// overflowing.
constexpr int32_t kLevelMax = 64;
constexpr int64_t kTotalMax = int64_t{1} << 60;

void WriteEntry(const ManifestEntry& entry, v1::Manifest::Entry& out) {
  ToProto(entry.id, *out.mutable_id());
  out.set_level(entry.level);
  out.set_base(entry.base.value());
  out.set_end(entry.end.value());
  out.set_bytes(entry.bytes);
  out.set_object_count(entry.object_count);
  out.set_first_timestamp(entry.first_timestamp.ms);
  out.set_largest_timestamp(entry.largest_timestamp.ms);
  if (entry.tombstone_deadline) out.set_tombstone_deadline(entry.tombstone_deadline->ms);
  out.set_created_at(entry.created_at.ms);
  out.set_index_bytes(entry.index_bytes);
  out.set_producers_bytes(entry.producers_bytes);
}

ManifestEntry ReadEntry(const v1::Manifest::Entry& in) {
  ManifestEntry entry{.id = FromProto(in.id()),
                      .level = in.level(),
                      .base = Offset(in.base()),
                      .end = Offset(in.end()),
                      .bytes = in.bytes(),
                      .object_count = in.object_count(),
                      .first_timestamp = {in.first_timestamp()},
                      .largest_timestamp = {in.largest_timestamp()},
                      .created_at = {in.created_at()},
                      .index_bytes = in.index_bytes(),
                      .producers_bytes = in.producers_bytes()};
  if (in.has_tombstone_deadline()) entry.tombstone_deadline = WallTime{in.tombstone_deadline()};
  return entry;
}

// `before` has the totals of the entries before it.
bool CanFollow(const ManifestEntry& before, const ManifestEntry& entry) {
  return entry.level >= 0 && entry.level <= kLevelMax && entry.base >= before.end &&
         entry.end > entry.base && entry.bytes >= 0 && entry.bytes <= kTotalMax - before.bytes &&
         entry.object_count >= 1 &&
         entry.object_count <= (entry.is_page() ? kTotalMax - before.object_count : 1);
}

}  // namespace

std::string KeyOf(const PartitionKeys& keys, const ManifestEntry& entry) {
  return entry.is_page() ? keys.ManifestKey(entry.id) : keys.DataKey(entry.base, entry.id);
}

ManifestEntry Summarize(const ObjectId& id, std::span<const ManifestEntry> entries) {
  CHECK(!entries.empty());
  ManifestEntry page{.id = id,
                     .base = entries.front().base,
                     .end = entries.back().end,
                     .object_count = 0,
                     .first_timestamp = entries.front().first_timestamp};
  for (const ManifestEntry& entry : entries) {
    page.level = std::max(page.level, entry.level + 1);
    page.bytes += entry.bytes;
    page.object_count += entry.object_count;
    page.largest_timestamp = std::max(page.largest_timestamp, entry.largest_timestamp);
    if (entry.is_page() || entry.largest_timestamp.ms < 0) {
      page.created_at = std::max(page.created_at, entry.created_at);
    }
    if (const auto& deadline = entry.tombstone_deadline) {
      page.tombstone_deadline = std::min(page.tombstone_deadline.value_or(*deadline), *deadline);
    }
  }
  return page;
}

Result<void> CheckPage(const ManifestEntry& page, const Manifest& content) {
  if (Summarize(page.id, content.entries) == page) return {};
  return Malformed(EnvelopeKind::kManifest, "the page at offset " +
                                                std::to_string(page.base.value()) +
                                                " differs from its parent's summary of it");
}

std::string EncodeManifest(const Manifest& manifest) {
  v1::Manifest out;
  for (const ManifestEntry& entry : manifest.entries) WriteEntry(entry, *out.add_entries());
  return Seal(EnvelopeKind::kManifest, out.SerializeAsString());
}

Result<Manifest> DecodeManifest(std::string_view bytes) {
  v1::Manifest in;
  RETURN_IF_ERROR(UnsealMessage(EnvelopeKind::kManifest, bytes, in));
  if (in.entries().empty()) return Malformed(EnvelopeKind::kManifest, "it has no entries");
  Manifest manifest;
  manifest.entries.reserve(static_cast<size_t>(in.entries_size()));
  ManifestEntry totals;
  for (const v1::Manifest::Entry& stored : in.entries()) {
    const ManifestEntry entry = ReadEntry(stored);
    if (!CanFollow(totals, entry)) {
      return Malformed(EnvelopeKind::kManifest, "entry " + std::to_string(manifest.entries.size()) +
                                                    " is out of order or out of range");
    }
    totals.end = entry.end;
    totals.bytes += entry.bytes;
    totals.object_count += entry.object_count;
    manifest.entries.push_back(entry);
  }
  return manifest;
}

}  // namespace weir::tier
