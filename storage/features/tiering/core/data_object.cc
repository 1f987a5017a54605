// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/data_object.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/records/batch.h"
#include "proto/tiering/tier.pb.h"
#include "storage/features/tiering/core/envelope.h"
#include "storage/log/producer_snapshot.h"

namespace weir::tier {
namespace {

std::string EncodeIndex(const ObjectIndex& index) {
  v1::ObjectIndex out;
  out.set_base(index.base.value());
  out.set_end(index.end.value());
  for (const Block& block : index.blocks) {
    v1::ObjectIndex::Block& stored = *out.add_blocks();
    stored.set_first_offset(block.first.value());
    stored.set_bytes(block.bytes);
    stored.set_largest_timestamp(block.largest_timestamp.ms);
    stored.set_checksum(block.checksum);
  }
  for (const log::AbortedTransaction& aborted : index.aborted) {
    v1::ObjectIndex::AbortedTransaction& stored = *out.add_aborted();
    stored.set_producer_id(aborted.producer.value());
    stored.set_first_offset(aborted.first.value());
    stored.set_marker_offset(aborted.marker.value());
    stored.set_last_stable_offset(aborted.stable_end.value());
  }
  for (const auto& run : index.epochs.runs()) {
    v1::ObjectIndex::Epoch& stored = *out.add_epochs();
    stored.set_leader_epoch(run.epoch.value());
    stored.set_first_offset(run.start.value());
  }
  return Seal(EnvelopeKind::kIndex, out.SerializeAsString());
}

bool ReadBlocks(const v1::ObjectIndex& in, int64_t bytes, ObjectIndex& index) {
  uint64_t position = 0;
  Offset first_min = index.base;
  for (const v1::ObjectIndex::Block& stored : in.blocks()) {
    const Offset first(stored.first_offset());
    if (first < first_min || first >= index.end || stored.bytes() == 0) return false;
    index.blocks.push_back(
        {first, position, stored.bytes(), {stored.largest_timestamp()}, stored.checksum()});
    position += stored.bytes();
    first_min = first + 1;
  }
  return position == static_cast<uint64_t>(bytes);
}

bool ReadEpochs(const v1::ObjectIndex& in, ObjectIndex& index) {
  for (const v1::ObjectIndex::Epoch& stored : in.epochs()) {
    const LeaderEpoch epoch(stored.leader_epoch());
    const Offset start(stored.first_offset());
    const auto& runs = index.epochs.runs();
    if (!runs.empty() && (epoch <= runs.back().epoch || start <= runs.back().start)) return false;
    index.epochs.Assign(epoch, start);
  }
  return true;
}

}  // namespace

Result<void> Block::Verify(std::string_view content) const {
  if (content.size() == bytes && codec::Crc32c(content) == checksum) return {};
  return Fail(Error::Kind::kCorrupt, "the block at position " + std::to_string(position) +
                                         " (offset " + std::to_string(first.value()) +
                                         ") does not match its checksum");
}

size_t ObjectIndex::BlockOf(Offset offset) const {
  const auto after = std::ranges::upper_bound(blocks, offset, {}, &Block::first);
  return after == blocks.begin() ? 0 : static_cast<size_t>(after - blocks.begin()) - 1;
}

ObjectBuilder::ObjectBuilder(Offset base, size_t block_bytes) : block_bytes_(block_bytes) {
  entry_.base = entry_.end = base;
}

Result<void> ObjectBuilder::Add(const Bytes& batches, log::Producers* producers) {
  for (std::string_view rest = batches.view(); !rest.empty();) {
    const auto header = records::ParseHeader(rest);
    if (!header || header->size() > rest.size() || header->end_offset() <= entry_.end ||
        (entry_.bytes > 0 && header->base_offset < entry_.end)) {
      return Fail(Error::Kind::kCorrupt, "the batch after offset " +
                                             std::to_string(entry_.end.value()) +
                                             " is malformed or out of order");
    }
    AddBatch(*header);
    Block& block = index_.blocks.back();
    block.checksum = codec::Crc32c(rest.substr(0, header->size()), block.checksum);
    if (producers != nullptr) producers->Apply(*header);
    rest.remove_prefix(header->size());
  }
  if (!batches.empty()) content_.push_back(batches);
  return {};
}

void ObjectBuilder::AddBatch(const records::BatchHeader& header) {
  const Offset first = std::max(header.base_offset, entry_.base);
  if (index_.blocks.empty()) entry_.first_timestamp = header.max_timestamp;
  if (index_.blocks.empty() || index_.blocks.back().bytes + header.size() > block_bytes_) {
    index_.blocks.push_back({.first = first, .position = static_cast<uint64_t>(entry_.bytes)});
  }
  Block& block = index_.blocks.back();
  block.bytes += static_cast<uint32_t>(header.size());
  block.largest_timestamp = std::max(block.largest_timestamp, header.max_timestamp);
  if (header.leader_epoch > index_.epochs.latest().value_or(kNoLeaderEpoch)) {
    index_.epochs.Assign(header.leader_epoch, first);
  }
  entry_.bytes += static_cast<int64_t>(header.size());
  entry_.end = header.end_offset();
  entry_.largest_timestamp = std::max(entry_.largest_timestamp, header.max_timestamp);
}

BuiltObject ObjectBuilder::Finish(Offset end, std::vector<log::AbortedTransaction> aborted,
                                  const log::Producers& producers, WallTime now) && {
  CHECK_GE(end, entry_.end);
  CHECK_GT(end, entry_.base);
  index_.base = entry_.base;
  index_.end = entry_.end = end;
  index_.aborted = std::move(aborted);
  std::string index = EncodeIndex(index_);
  std::string state = Seal(EnvelopeKind::kProducers, log::EncodeProducerSnapshot(producers, {}));
  entry_.created_at = now;
  entry_.index_bytes = static_cast<uint32_t>(index.size());
  entry_.producers_bytes = static_cast<uint32_t>(state.size());
  content_.push_back(Bytes::FromString(std::move(index)));
  content_.push_back(Bytes::FromString(std::move(state)));
  return {entry_, std::move(content_), index_.epochs.latest().value_or(kNoLeaderEpoch)};
}

Result<ObjectIndex> DecodeIndex(const ManifestEntry& entry, std::string_view section) {
  v1::ObjectIndex in;
  RETURN_IF_ERROR(UnsealMessage(EnvelopeKind::kIndex, section, in));
  ObjectIndex index;
  index.base = Offset(in.base());
  index.end = Offset(in.end());
  if (index.base != entry.base || index.end != entry.end) {
    return Malformed(EnvelopeKind::kIndex, "it has other offsets than the manifest says");
  }
  if (!ReadBlocks(in, entry.bytes, index) || !ReadEpochs(in, index)) {
    return Malformed(EnvelopeKind::kIndex, "its blocks or leader epochs do not fit the object");
  }
  for (const v1::ObjectIndex::AbortedTransaction& stored : in.aborted()) {
    index.aborted.push_back({ProducerId(stored.producer_id()), Offset(stored.first_offset()),
                             Offset(stored.marker_offset()), Offset(stored.last_stable_offset())});
  }
  return index;
}

Result<log::Producers> DecodeProducers(const ManifestEntry& entry, std::string_view section) {
  const auto body = Unseal(EnvelopeKind::kProducers, section);
  if (!body) return std::unexpected(body.error());
  auto snapshot = log::DecodeProducerSnapshot(*body, entry.end);
  if (!snapshot) return Malformed(EnvelopeKind::kProducers, "it is no state at the object's end");
  return std::move(snapshot->producers);
}

Result<BuiltObject> SliceObject(const DataObject& object, Offset start, Offset end,
                                const log::Producers& producers, WallTime created_at) {
  ObjectBuilder builder(start);
  records::BatchRun batches(object.batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = batches.Next().value_or(std::nullopt)) {
    if (batch->header.end_offset() <= start || batch->header.end_offset() > end) continue;
    RETURN_IF_ERROR(builder.Add(batch->bytes));
  }
  std::vector<log::AbortedTransaction> aborted = object.index.aborted;
  std::erase_if(aborted, [&](const log::AbortedTransaction& each) {
    return each.marker < start || each.first >= end;
  });
  return std::move(builder).Finish(end, std::move(aborted), producers, created_at);
}

std::vector<records::Marker> MarkersBeyond(const ObjectIndex& index,
                                           const log::Producers& producers) {
  std::vector<records::Marker> markers;
  auto unmarked = producers.by_id();
  for (const log::AbortedTransaction& aborted : index.aborted) {
    if (aborted.marker < index.end) continue;
    const auto known = unmarked.extract(aborted.producer);
    const ProducerEpoch epoch = known.empty() ? ProducerEpoch(0) : known.mapped().epoch;
    markers.push_back({{aborted.producer, epoch}, /*commits=*/false, LeaderEpoch(0)});
  }
  for (const auto& [id, producer] : unmarked) {
    if (!producer.is_in_transaction) continue;
    markers.push_back({{id, producer.epoch}, /*commits=*/true, LeaderEpoch(0)});
  }
  return markers;
}

Result<DataObject> DecodeObject(const ManifestEntry& entry, const Bytes& content) {
  if (content.size() != entry.object_bytes()) {
    return Fail(Error::Kind::kCorrupt, "the object has " + std::to_string(content.size()) +
                                           " bytes, and the manifest says " +
                                           std::to_string(entry.object_bytes()));
  }
  const auto batch_bytes = static_cast<size_t>(entry.bytes);
  auto index = DecodeIndex(entry, content.view().substr(batch_bytes, entry.index_bytes));
  if (!index) return std::unexpected(index.error());
  auto producers = DecodeProducers(entry, content.view().substr(batch_bytes + entry.index_bytes));
  if (!producers) return std::unexpected(producers.error());
  for (const Block& block : index->blocks) {
    const auto verified = block.Verify(content.view().substr(block.position, block.bytes));
    if (!verified) return std::unexpected(verified.error());
  }
  return DataObject{content.Slice(0, batch_bytes), std::move(*index), std::move(*producers)};
}

std::vector<DataObject> IntactParts(const ManifestEntry& entry, const Bytes& content) {
  const size_t batch_bytes = std::min(static_cast<size_t>(entry.bytes), content.size());
  const auto index = DecodeIndex(entry, content.view().substr(batch_bytes, entry.index_bytes));
  if (!index) return {};
  const auto is_intact = [&](const Block& block) {
    return block.Verify(content.view().substr(block.position, block.bytes)).has_value();
  };
  const std::vector<Block>& blocks = index->blocks;
  std::vector<DataObject> parts;
  for (auto first = std::ranges::find_if(blocks, is_intact); first != blocks.end();) {
    const auto corrupt = std::find_if_not(first + 1, blocks.end(), is_intact);
    const bool is_last = corrupt == blocks.end();
    DataObject& part = parts.emplace_back();
    part.batches = content.Slice(first->position,
                                 (is_last ? batch_bytes : corrupt->position) - first->position);
    part.index.base = first == blocks.begin() ? entry.base : first->first;
    part.index.end = is_last ? entry.end : corrupt->first;
    part.index.aborted = index->aborted;
    first = std::find_if(corrupt, blocks.end(), is_intact);
  }
  return parts;
}

Result<ManifestEntry> EntryOfObject(const Bytes& content, WallTime now) {
  std::string_view rest = content.view();
  while (const auto header = records::ParseBatch(rest)) rest.remove_prefix(header->size());
  // An envelope has no length, so the producer state begins where its checksum fits.
  size_t index_bytes = 1;
  while (index_bytes < rest.size() &&
         !IsSealed(EnvelopeKind::kProducers, rest.substr(index_bytes))) {
    ++index_bytes;
  }
  v1::ObjectIndex index;
  RETURN_IF_ERROR(UnsealMessage(EnvelopeKind::kIndex, rest.substr(0, index_bytes), index));
  ObjectBuilder builder((Offset(index.base())));
  RETURN_IF_ERROR(builder.Add(content.Slice(0, content.size() - rest.size())));
  const Offset end(index.end());
  if (index.base() < 0 || end <= Offset(index.base()) || end < builder.end() ||
      index_bytes >= rest.size()) {
    return Malformed(EnvelopeKind::kIndex, "it does not fit the object");
  }
  ManifestEntry entry = std::move(builder).Finish(end, {}, {}, now).entry;
  entry.index_bytes = static_cast<uint32_t>(index_bytes);
  entry.producers_bytes = static_cast<uint32_t>(rest.size() - index_bytes);
  return entry;
}

ManifestEntry MissingEntry(Offset base, Offset end, WallTime now) {
  // Readers pass over an object without batches, and never ask for it.
  return {.id = {},
          .base = base,
          .end = end,
          .bytes = 1,
          .created_at = now,
          .index_bytes = 1,
          .producers_bytes = 1};
}

}  // namespace weir::tier
