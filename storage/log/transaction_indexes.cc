// SPDX-License-Identifier: Apache-2.0
#include "storage/log/transaction_indexes.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "storage/log/files.h"
#include "storage/log/format/names.h"

namespace weir::log {

TransactionIndexes::TransactionIndexes(host::Disk& disk, std::string folder)
    : disk_(&disk), folder_(std::move(folder)) {}

std::string TransactionIndexes::PathOf(Offset base) const {
  return folder_ + "/" + TransactionIndexName(base);
}

Offset TransactionIndexes::LimitOf(const std::vector<SegmentPointer>& segments, size_t i,
                                   Offset end) {
  return i + 1 < segments.size() ? std::min(end, segments[i + 1]->base()) : end;
}

host::Task<Result<std::optional<Offset>>> TransactionIndexes::Load(
    std::vector<SegmentPointer> segments, Offset from, Offset end) {
  std::map<Offset, TransactionIndex> loaded;
  for (size_t i = 0; i < segments.size() && segments[i]->base() < end; ++i) {
    const Offset base = segments[i]->base();
    const Offset limit = LimitOf(segments, i, end);
    const Offset required = std::min(limit, segments[i]->end());
    if (limit <= from) continue;
    const auto known = by_base_.find(base);
    if (known != by_base_.end() && known->second.end() == limit) {
      loaded.insert(*known);
      continue;
    }
    const auto file = co_await ReadWholeFile(*disk_, PathOf(base));
    if (!file && file.error().kind != Error::Kind::kNotFound) {
      co_return std::unexpected(file.error());
    }
    auto index =
        file ? TransactionIndex::Decode(file->view(), required, limit, SaltOf(folder_, base))
             : std::nullopt;
    if (!index) co_return std::optional(base);
    loaded.emplace(base, std::move(*index));
  }
  by_base_ = std::move(loaded);
  from_ = from;
  end_ = end;
  ++generation_;
  co_return std::optional<Offset>();
}

host::Task<Result<void>> TransactionIndexes::Extend(std::vector<SegmentPointer> segments,
                                                    Entries entries, Offset end) {
  const Offset from = entries.empty() ? from_ : std::min(from_, entries.front().marker);
  // Lookups see none of it until all is written.
  std::map<Offset, TransactionIndex> extended;
  for (size_t i = 0; i < segments.size() && segments[i]->base() < end; ++i) {
    const Offset base = segments[i]->base();
    const Offset limit = LimitOf(segments, i, end);
    const auto known = by_base_.find(base);
    const bool is_known = known != by_base_.end();
    if (limit <= from || (is_known && known->second.end() >= limit)) continue;
    TransactionIndex& index = extended[base];
    if (is_known) index = known->second;
    const uint64_t position = index.entry_bytes();
    const auto first = std::ranges::lower_bound(entries, base, {}, &AbortedTransaction::marker);
    std::string bytes = index.Extend(std::span(first, entries.end()), limit, SaltOf(folder_, base));
    CO_RETURN_IF_ERROR(co_await Write(base, position, std::move(bytes)));
  }
  for (auto& [base, index] : extended) by_base_[base] = std::move(index);
  from_ = from;
  end_ = end;
  co_return Result<void>();
}

host::Task<Result<void>> TransactionIndexes::Write(Offset base, uint64_t position,
                                                   std::string bytes) {
  const std::string path = PathOf(base);
  const uint64_t size = position + bytes.size();
  auto file = co_await OpenFile(*disk_, path, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  Pieces pieces = {Bytes::FromString(std::move(bytes))};
  auto wrote = co_await WriteFile(*file, position, std::move(pieces));
  if (wrote) wrote = co_await TruncateFile(*file, size);
  if (wrote) wrote = co_await SyncFile(*file);
  if (!wrote) co_return std::unexpected(wrote.error().While("writing " + path));
  co_return Result<void>();
}

host::Task<Result<TransactionIndexes::Entries>> TransactionIndexes::Find(Offset from,
                                                                         Offset to) const {
  std::vector<Wanted> wanted;
  auto index = by_base_.upper_bound(from);
  if (index != by_base_.begin()) --index;
  for (; index != by_base_.end(); ++index) {
    const auto& blocks = index->second.blocks();
    auto block = std::ranges::lower_bound(blocks, from, {}, &TransactionIndex::Block::marker_max);
    for (; block != blocks.end(); ++block) {
      if (block->first_min < to) wanted.push_back({index->first, *block});
    }
  }
  auto found = co_await Read(std::move(wanted));
  if (found) std::erase_if(*found, [&](const auto& entry) { return !entry.Overlaps(from, to); });
  co_return found;
}

host::Task<Result<TransactionIndexes::Entries>> TransactionIndexes::Read(
    std::vector<Wanted> blocks) const {
  Entries found;
  FilePointer file;
  for (size_t i = 0; i < blocks.size(); ++i) {
    const Wanted& wanted = blocks[i];
    const std::string path = PathOf(wanted.base);
    if (i == 0 || wanted.base != blocks[i - 1].base) {
      auto opened = co_await OpenFile(*disk_, path, host::OpenMode::kRead);
      if (!opened) co_return std::unexpected(opened.error());
      file = std::move(*opened);
    }
    const auto bytes = co_await ReadFile(file, wanted.block.position, wanted.block.bytes);
    if (!bytes) co_return std::unexpected(bytes.error().While("reading " + path));
    const auto entries = wanted.block.Decode(bytes->view());
    if (!entries) co_return Fail(Error::Kind::kCorrupt, path + " does not match its checksum");
    found.insert(found.end(), entries->begin(), entries->end());
  }
  co_return std::move(found);
}

host::Task<Result<TransactionIndexes::Entries>> TransactionIndexes::BeginReplace(Offset base,
                                                                                 Offset end) {
  std::vector<Wanted> wanted;
  for (auto at = by_base_.lower_bound(base); at != by_base_.lower_bound(end); ++at) {
    for (const auto& block : at->second.blocks()) wanted.push_back({at->first, block});
  }
  auto entries = co_await Read(std::move(wanted));
  if (!entries) co_return entries;
  const auto removed = co_await RemovePath(*disk_, PathOf(base));
  if (!removed) co_return std::unexpected(removed.error());
  co_return entries;
}

host::Task<Result<void>> TransactionIndexes::FinishReplace(Offset base, Offset end,
                                                           Entries entries) {
  const auto first = by_base_.lower_bound(base);
  const auto behind = by_base_.lower_bound(end);
  if (first == behind) co_return Result<void>();
  TransactionIndex index;
  std::string bytes = index.Extend(entries, std::prev(behind)->second.end(), SaltOf(folder_, base));
  CO_RETURN_IF_ERROR(co_await Write(base, 0, std::move(bytes)));
  by_base_.erase(first, behind);
  by_base_.emplace(base, std::move(index));
  ++generation_;
  co_return Result<void>();
}

host::Task<Result<void>> TransactionIndexes::Merge(std::vector<SegmentPointer> segments,
                                                   Entries entries, Offset end) {
  for (size_t i = 0; i < segments.size() && segments[i]->base() < end; ++i) {
    const Offset base = segments[i]->base();
    const Offset limit = LimitOf(segments, i, end);
    Entries own(std::ranges::lower_bound(entries, base, {}, &AbortedTransaction::marker),
                std::ranges::lower_bound(entries, limit, {}, &AbortedTransaction::marker));
    const auto known = by_base_.find(base);
    if (own.empty() && known != by_base_.end() && known->second.end() >= limit) continue;
    auto wrote = co_await Rewrite(base, limit, base, base, std::move(own));
    if (!wrote) co_return wrote;
  }
  from_ = Offset(0);
  end_ = end;
  co_return Result<void>();
}

host::Task<Result<void>> TransactionIndexes::AddFront(const Segment& segment, Offset join,
                                                      std::optional<Offset> replaced,
                                                      Entries entries) {
  const auto next = by_base_.lower_bound(segment.end());
  const Offset limit = std::max(segment.end(), next != by_base_.end() ? next->first : end_);
  auto wrote = co_await Rewrite(segment.base(), limit, replaced, join, std::move(entries));
  if (wrote && replaced && replaced != segment.base()) by_base_.erase(*replaced);
  co_return wrote;
}

host::Task<Result<void>> TransactionIndexes::Rewrite(Offset base, Offset limit,
                                                     std::optional<Offset> source, Offset kept_from,
                                                     Entries entries) {
  std::vector<Wanted> wanted;
  if (const auto known = source ? by_base_.find(*source) : by_base_.end();
      known != by_base_.end()) {
    for (const auto& block : known->second.blocks()) wanted.push_back({known->first, block});
  }
  const auto kept = co_await Read(std::move(wanted));
  if (!kept) co_return std::unexpected(kept.error());
  for (const AbortedTransaction& entry : *kept) {
    if (entry.marker >= kept_from) entries.push_back(entry);
  }
  std::ranges::sort(entries, {},
                    [](const auto& each) { return std::pair(each.marker, each.first); });
  const auto repeated = std::ranges::unique(entries, {}, &AbortedTransaction::marker);
  entries.erase(repeated.begin(), repeated.end());
  TransactionIndex index;
  const std::string fresh =
      folder_ + "/" + FileName{base, FileKind::kTransactionIndex, FileStage::kCleaned}.ToString();
  auto wrote = co_await WriteWholeFile(
      *disk_, fresh, index.Extend(entries, limit, SaltOf(folder_, base)), Durability::kSynced);
  if (wrote) wrote = co_await RenamePath(*disk_, fresh, PathOf(base));
  if (!wrote) co_return wrote;
  by_base_[base] = std::move(index);
  ++generation_;
  co_return wrote;
}

void TransactionIndexes::DropBefore(Offset base) {
  by_base_.erase(by_base_.begin(), by_base_.lower_bound(base));
  ++generation_;
}

void TransactionIndexes::Clear() {
  by_base_.clear();
  from_ = Offset::Max();
  end_ = Offset(0);
  ++generation_;
}

}  // namespace weir::log
