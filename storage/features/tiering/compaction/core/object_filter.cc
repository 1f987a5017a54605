// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/compaction/core/object_filter.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"

namespace weir::tier {
namespace {

std::optional<WallTime> EarlierDeadline(std::optional<WallTime> a, std::optional<WallTime> b) {
  if (a && b) return std::min(a, b);
  return a ? a : b;
}

bool IsLeftAlone(const Remainder& remainder, int64_t object_bytes_max) {
  return !remainder.is_changed && remainder.bytes >= object_bytes_max / 2;
}

// The offsets of each producer's transactional batches that have records.
using TransactionalBatches = std::map<ProducerId, std::vector<Offset>>;

// An entry must not outlive its marker, or a consumer would drop the producer's later transactions.
// The marker stays for longer than the records, so the entry goes with those.
void KeepAbortedWithRecords(const TransactionalBatches& remaining,
                            std::vector<log::AbortedTransaction>& aborted) {
  if (PLANTED_BUG("tiering: an aborted transaction outlives its marker")) return;
  std::erase_if(aborted, [&](const log::AbortedTransaction& transaction) {
    const auto offsets = remaining.find(transaction.producer);
    if (offsets == remaining.end()) return true;
    const auto first = std::ranges::lower_bound(offsets->second, transaction.first);
    return first == offsets->second.end() || *first > transaction.marker;
  });
}

}  // namespace

bool Remainder::CanAbsorb(const Remainder& next, int64_t object_bytes_max) const {
  if (IsLeftAlone(*this, object_bytes_max) || IsLeftAlone(next, object_bytes_max)) return false;
  return bytes + next.bytes <= object_bytes_max && sources.size() < kSourcesMax;
}

void Remainder::Absorb(Remainder next) {
  CHECK(!sources.empty());
  CHECK_LE(sources.back().end, next.sources.front().base);
  if (PLANTED_BUG("tiering: a replacement drops its neighbour")) next.batches.clear();
  std::ranges::move(next.sources, std::back_inserter(sources));
  std::ranges::move(next.batches, std::back_inserter(batches));
  std::ranges::move(next.aborted, std::back_inserter(aborted));
  is_changed = true;
  bytes += next.bytes;
  producers = std::move(next.producers);
  tombstone_deadline = EarlierDeadline(tombstone_deadline, next.tombstone_deadline);
}

Result<BuiltObject> Remainder::Build() const {
  ObjectBuilder builder(sources.front().base);
  for (const Bytes& piece : batches) {
    RETURN_IF_ERROR(builder.Add(piece));
  }
  std::vector<log::AbortedTransaction> distinct = aborted;
  auto order = [](const log::AbortedTransaction& each) {
    return std::pair(each.marker, each.producer);
  };
  std::ranges::sort(distinct, {}, order);
  const auto repeated = std::ranges::unique(distinct, {}, order);
  distinct.erase(repeated.begin(), repeated.end());
  // Records without timestamps expire by this time, so compaction must not renew it.
  const auto time_of = [this](const ManifestEntry& source) {
    return bytes == 0 ? source.retention_time() : source.created_at;
  };
  const WallTime created_at = time_of(std::ranges::max(sources, {}, time_of));
  BuiltObject built =
      std::move(builder).Finish(sources.back().end, std::move(distinct), producers, created_at);
  built.entry.tombstone_deadline = tombstone_deadline;
  return built;
}

ObjectFilter::ObjectFilter(compaction::FilterScope scope)
    : now_(scope.now), tombstone_limit_(scope.clean_everywhere), filter_(std::move(scope)) {}

Result<Remainder> ObjectFilter::Filter(const ManifestEntry& entry, DataObject object,
                                       bool ends_log) {
  using Check = records::BatchRun::Check;
  Remainder remainder;
  std::string kept;
  kept.reserve(object.batches.size());
  TransactionalBatches transactional;
  records::BatchRun batches(std::move(object.batches));
  while (true) {
    auto batch = batches.Next();
    if (!batch) return Fail(Error::Kind::kCorrupt, batch.error().message);
    if (!*batch) break;
    // The log's last batch keeps its header, so that a consumer's position reaches the end.
    const bool is_last = ends_log && (*batch)->header.end_offset() == entry.end;
    const auto verdict = filter_.Judge((*batch)->header, (*batch)->bytes, is_last,
                                       std::numeric_limits<int32_t>::max());
    remainder.is_changed |= verdict.fate != compaction::BatchFilter::Fate::kKept;
    if (verdict.batch.empty()) continue;
    const auto result = records::BatchRun(verdict.batch, Check::kHeaders).Next();
    CHECK(result) << result.error().message;
    const records::BatchHeader& header = (*result)->header;
    NoteDeadline(header, remainder);
    // The run that gives it a horizon is due as soon as every copy is clean up to here.
    if (verdict.awaits_horizon) remainder.tombstone_deadline = WallTime{0};
    if (header.is_transactional() && !header.is_control() && header.count > 0) {
      transactional[header.producer_id].push_back(header.base_offset);
    }
    kept.append(verdict.batch.view());
  }
  remainder.aborted = object.index.aborted;
  KeepAbortedWithRecords(transactional, remainder.aborted);
  remainder.is_changed |= remainder.aborted != object.index.aborted ||
                          remainder.tombstone_deadline != entry.tombstone_deadline;
  remainder.sources = {entry};
  remainder.bytes = static_cast<int64_t>(kept.size());
  kept.shrink_to_fit();
  if (!kept.empty()) remainder.batches = {Bytes::FromString(std::move(kept))};
  remainder.producers = std::move(object.producers);
  return remainder;
}

// A batch that remains although nothing held its tombstones back has no more to lose.
void ObjectFilter::NoteDeadline(const records::BatchHeader& header, Remainder& remainder) const {
  if (!header.has_delete_horizon()) return;
  if (now_ >= header.base_timestamp && header.end_offset() <= tombstone_limit_) return;
  remainder.tombstone_deadline =
      EarlierDeadline(remainder.tombstone_deadline, header.base_timestamp);
}

}  // namespace weir::tier
