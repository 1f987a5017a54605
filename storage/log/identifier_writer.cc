// SPDX-License-Identifier: Apache-2.0
#include "storage/log/identifier_writer.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"

namespace weir::log {

IdentifierWriter::IdentifierWriter(host::Disk& disk, std::string path, IdentifierCodec codec,
                                   uint64_t slot)
    : disk_(&disk), path_(std::move(path)), codec_(codec), buffer_slot_(slot) {}

uint64_t IdentifierWriter::next_slot() const {
  return buffer_slot_ + (buffer_.size() / IdentifierCodec::kSlotBytes);
}

void IdentifierWriter::Add(const Identifier& identifier, bool is_essential) {
  const uint64_t slot = next_slot();
  last_ = {.slot = slot, .identifier = identifier};
  codec_.Encode(identifier, slot, &buffer_);
  if (is_essential) essential_end_ = slot + 1;
}

void IdentifierWriter::ContinueFrom(const SlottedIdentifier& stored) {
  buffer_.clear();
  buffer_slot_ = stored.slot + 1;
  last_ = stored;
  essential_end_ = 0;
}

bool IdentifierWriter::is_full() const {
  constexpr size_t kBufferBytes = 3584;
  return buffer_.size() >= kBufferBytes;
}

host::Task<Result<void>> IdentifierWriter::Write() { return RunInTurn(Step::kWrite, {}); }

host::Task<Result<void>> IdentifierWriter::Sync(std::optional<SlottedIdentifier> synced) {
  return RunInTurn(Step::kSync, synced);
}

host::Task<Result<void>> IdentifierWriter::SyncAndTrim() {
  BatchesWritten();
  return RunInTurn(Step::kTrim, last_);
}

host::Task<Result<void>> IdentifierWriter::RunInTurn(Step step,
                                                     std::optional<SlottedIdentifier> synced) {
  while (waiters_ != nullptr) {
    co_await host::AwaitDone([this](auto done) { waiters_->push_back(std::move(done)); });
  }
  if (synced && synced->slot < marked_end_) synced.reset();
  const bool has_work =
      step == Step::kTrim || synced || !buffer_.empty() || has_unsynced_essential();
  if (!has_work) co_return Result<void>();
  std::vector<Callback<void()>> waiters;
  waiters_ = &waiters;
  auto done = co_await Run(step, synced);
  waiters_ = nullptr;
  if (!done) done = std::unexpected(done.error().While("writing " + path_));
  for (auto& waiter : waiters) waiter();
  co_return done;
}

host::Task<Result<void>> IdentifierWriter::Run(Step step, std::optional<SlottedIdentifier> synced) {
  auto file = co_await OpenFile(*disk_, path_, host::OpenMode::kCreate);
  Result<void> wrote;
  if (!file) wrote = std::unexpected(file.error());
  if (wrote && step == Step::kTrim) {
    wrote = co_await TruncateFile(*file, buffer_slot_ * IdentifierCodec::kSlotBytes);
    // A slot that outlived its batch would condemn the next one that is written there.
    if (!wrote) co_return wrote;
  }
  if (wrote) wrote = co_await WriteSlots(*file, synced);
  if (step == Step::kWrite) co_return wrote;
  if (!wrote && (wrote.error().kind != Error::Kind::kFull || has_unwritten_essential())) {
    co_return wrote;
  }
  if (!file) co_return Result<void>();
  const uint64_t written_end = buffer_slot_;
  CO_RETURN_IF_ERROR(co_await SyncFile(*file));
  synced_end_ = written_end;
  if (wrote && synced) marked_end_ = synced->slot + 1;
  co_return Result<void>();
}

host::Task<Result<void>> IdentifierWriter::WriteSlots(FilePointer file,
                                                      std::optional<SlottedIdentifier> synced) {
  constexpr size_t kSlotBytes = IdentifierCodec::kSlotBytes;
  if (const size_t size = buffer_.size(); size > 0) {
    CO_RETURN_IF_ERROR(
        co_await WriteFile(file, buffer_slot_ * kSlotBytes, Pieces(1, Bytes::FromString(buffer_))));
    // More may have been added meanwhile. A new string gives the memory back.
    std::string(buffer_, size).swap(buffer_);
    buffer_slot_ += size / kSlotBytes;
  }
  if (!synced) co_return Result<void>();
  synced->identifier.is_synced = true;
  std::string marked;
  codec_.Encode(synced->identifier, synced->slot, &marked);
  co_return co_await WriteFile(file, synced->slot * kSlotBytes,
                               Pieces(1, Bytes::FromString(std::move(marked))));
}

}  // namespace weir::log
