// SPDX-License-Identifier: Apache-2.0
#include "storage/log/tail_index.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::log {
namespace {

constexpr std::string_view kMagic = "weirtail";

}  // namespace

std::optional<Offset> OffsetGaps::BaseAfter(Offset end) const {
  if (end < known_from_) return std::nullopt;
  const auto gap = std::ranges::upper_bound(gaps_, end, {}, &Gap::to);
  return gap != gaps_.end() && gap->from <= end ? gap->to : end;
}

void OffsetGaps::Add(Offset from, Offset to) {
  if (from >= to) return;
  for (; !gaps_.empty() && gaps_.back().to >= from; gaps_.pop_back()) {
    from = std::min(from, gaps_.back().from);
  }
  gaps_.push_back({from, to});
}

void OffsetGaps::TruncateTo(Offset end) {
  known_from_ = std::min(known_from_, end);
  while (!gaps_.empty() && gaps_.back().from >= end) gaps_.pop_back();
  if (!gaps_.empty()) gaps_.back().to = std::min(gaps_.back().to, end);
}

void OffsetGaps::DropBefore(Offset start) {
  if (start <= known_from_) return;
  known_from_ = start;
  // A new vector releases the memory of a follower that has caught up.
  gaps_ = std::vector<Gap>(std::ranges::upper_bound(gaps_, start, {}, &Gap::to), gaps_.end());
}

bool TailIndex::Contradicts(Offset end, const records::BatchHeader& header) const {
  return gaps.BaseAfter(end).value_or(header.base_offset) != header.base_offset ||
         HasOtherEpoch(header);
}

bool TailIndex::HasOtherEpoch(const records::BatchHeader& header) const {
  // The epochs begin at the log start, which may divide the first batch.
  return epochs.EpochAt(header.last_offset()).value_or(header.leader_epoch) != header.leader_epoch;
}

void TailIndex::CopyEpochs(Offset from, Offset to, LeaderEpochs& history) const {
  for (const auto& [epoch, start] : epochs.runs()) {
    if (start < from || start >= to || epoch < history.EpochAt(start - int64_t{1})) continue;
    history.TruncateTo(start);
    history.Assign(epoch, start);
  }
}

std::string TailIndex::Encode() const {
  std::string body;
  codec::Writer fields(&body);
  fields.Fixed(gaps.known_from().value());
  fields.Fixed(static_cast<uint32_t>(gaps.all().size()));
  for (const OffsetGaps::Gap& gap : gaps.all()) {
    fields.Fixed(gap.from.value());
    fields.Fixed(gap.to.value());
  }
  body += EncodeEpochCheckpoint(epochs);
  std::string bytes(kMagic);
  codec::Writer out(&bytes);
  out.Fixed(codec::Crc32c(body));
  out.NullableRun(body);
  return bytes;
}

std::optional<TailIndex> TailIndex::Decode(std::string_view bytes) {
  codec::Reader in(bytes);
  if (in.Run(kMagic.size()) != kMagic) return std::nullopt;
  const auto checksum = in.Fixed<uint32_t>();
  const auto body = in.NullableRun();
  if (in.failed() || !body || codec::Crc32c(*body) != checksum) return std::nullopt;
  codec::Reader fields(*body);
  OffsetGaps gaps(Offset(fields.Fixed<int64_t>()));
  for (auto left = fields.Fixed<uint32_t>(); left > 0 && !fields.failed(); --left) {
    const Offset from(fields.Fixed<int64_t>());
    gaps.Add(from, Offset(fields.Fixed<int64_t>()));
  }
  auto epochs = DecodeEpochCheckpoint(fields.rest());
  if (fields.failed() || !epochs) return std::nullopt;
  return TailIndex{std::move(gaps), *std::move(epochs)};
}

host::Task<Result<std::optional<TailIndex>>> TailIndexFile::Recover() {
  auto bytes = co_await ReadWholeFile(disk_, path_);
  if (!bytes && bytes.error().kind == Error::Kind::kNotFound) co_return std::nullopt;
  if (!bytes) co_return std::unexpected(bytes.error());
  const auto file = co_await OpenFile(disk_, path_, host::OpenMode::kWrite);
  if (!file) co_return std::unexpected(file.error());
  // After a failed sync, only what is written again reaches the disk.
  auto synced = co_await WriteFile(*file, 0, Pieces(1, *bytes));
  if (synced) synced = co_await SyncFile(*file);
  if (!synced) co_return std::unexpected(synced.error().While("syncing " + path_));
  std::optional<TailIndex> index = TailIndex::Decode(bytes->view());
  LOG_IF(WARNING, !index) << path_ << " is incomplete or corrupt; recovering without it";
  co_return index;
}

host::Task<Result<void>> TailIndexFile::Write(TailIndex index) {
  const auto file = co_await OpenFile(disk_, path_, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  const auto wrote = co_await WriteFile(*file, 0, Pieces(1, Bytes::FromString(index.Encode())));
  if (!wrote) co_return std::unexpected(wrote.error().While("writing " + path_));
  ++writes_;
  co_return Result<void>();
}

host::Task<Result<void>> TailIndexFile::Sync() {
  const uint64_t writes = writes_;
  if (writes == synced_writes_) co_return Result<void>();
  // A file that somebody has deleted contradicts nothing, and need not fail the log.
  const auto file = co_await OpenFile(disk_, path_, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  const auto synced = co_await SyncFile(*file);
  if (!synced) co_return std::unexpected(synced.error().While("syncing " + path_));
  synced_writes_ = std::max(synced_writes_, writes);
  co_return Result<void>();
}

}  // namespace weir::log
