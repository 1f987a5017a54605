// SPDX-License-Identifier: Apache-2.0
#include "storage/log/tail_index.h"

#include <algorithm>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::log {
namespace {

constexpr std::string_view kMagic = "weirtail";

}  // namespace

bool TailIndex::Contradicts(Offset end, const records::BatchHeader& header) const {
  const Offset base = header.base_offset;
  // Earlier gaps are not stored, but no batch behind one of them reaches into the last.
  const bool is_in_place = base == last_gap.to || (base <= end && end != last_gap.from) ||
                           header.end_offset() <= last_gap.from;
  return !is_in_place || epochs.EpochAt(base).value_or(header.leader_epoch) != header.leader_epoch;
}

std::string TailIndex::Encode() const {
  std::string body;
  codec::Writer(&body).Fixed(last_gap.from.value());
  codec::Writer(&body).Fixed(last_gap.to.value());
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
  const Gap gap{Offset(fields.Fixed<int64_t>()), Offset(fields.Fixed<int64_t>())};
  auto epochs = DecodeEpochCheckpoint(fields.rest());
  if (fields.failed() || !epochs) return std::nullopt;
  return TailIndex{gap, *std::move(epochs)};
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
  co_return TailIndex::Decode(bytes->view());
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
