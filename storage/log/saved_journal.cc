// SPDX-License-Identifier: Apache-2.0
#include "storage/log/saved_journal.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "storage/journal/tail.h"
#include "storage/log/files.h"
#include "storage/log/folder.h"
#include "storage/log/format/names.h"

namespace weir::log {
namespace {

using JournalPointer = std::unique_ptr<journal::Journal>;

// Closing the journal reports the outcome.
class IgnoredEvents final : public journal::StreamEvents {
 public:
  void OnCommitted(journal::Ticket /*last*/) override {}
  void OnSyncWanted() override {}
  void OnFailed(const Error& /*error*/) override {}
};

std::string PathIn(const std::string& folder) { return Concat(folder, "/", kSavedJournalName); }

host::Task<Result<JournalPointer>> OpenWithSize(host::Host host, std::string folder,
                                                uint64_t bytes) {
  co_return co_await host::Await<Result<JournalPointer>>([&](auto done) {
    journal::OpenJournal(host, PathIn(folder), {.bytes = bytes, .step_bytes = bytes},
                         std::move(done));
  });
}

constexpr uint64_t kBytesMin = 256 << 10;

// No batch may take more than a quarter of a journal, and the rest leaves room for the frames'
// heads.
uint64_t BytesFor(const std::vector<Bytes>& batches) {
  constexpr uint64_t kHeadBytes = 128;
  uint64_t total = 0;
  uint64_t largest = 0;
  for (const Bytes& batch : batches) {
    total += batch.size() + kHeadBytes;
    largest = std::max<uint64_t>(largest, batch.size());
  }
  return kBytesMin + (2 * total) + (4 * largest);
}

// There is one for each extent. It is empty if the journal has no intact copy.
host::Task<Result<std::vector<Bytes>>> ReadBatches(const JournalCopies* copies) {
  std::vector<Bytes> batches;
  for (const journal::Extent& extent : copies->tail) {
    CO_ASSIGN_OR_RETURN(Bytes batch, co_await copies->IntactCopyAt(extent.base));
    batches.push_back(std::move(batch));
  }
  co_return batches;
}

}  // namespace

host::Task<Result<void>> SaveJournal(host::Host host, std::string folder, JournalCopies copies) {
  // They are appended in one turn, so that they share frames.
  CO_ASSIGN_OR_RETURN(const std::vector<Bytes> batches, co_await ReadBatches(&copies));
  CO_RETURN_IF_ERROR(co_await RemoveSavedJournal(host, folder));
  CO_ASSIGN_OR_RETURN(const JournalPointer saved,
                      co_await OpenWithSize(host, folder, BytesFor(batches)));
  IgnoredEvents events;
  const auto stream = saved->Attach(copies.partition, &events);
  for (size_t i = 0; i < batches.size(); ++i) {
    const journal::Extent& extent = copies.tail[i];
    if (batches[i].empty()) {
      stream->AppendIdentifier(extent);
    } else if (!stream->Append(extent.base, extent.end, extent.epoch, {batches[i]})) {
      co_return Fail(Error::Kind::kUnavailable, PathIn(folder) + " is too small");
    }
  }
  CO_RETURN_IF_ERROR(
      co_await host::Await<Result<void>>([&](auto done) { saved->Close(std::move(done)); }));
  co_return co_await SyncFolderNames(host.disk, folder);
}

host::Task<Result<JournalPointer>> OpenSavedJournal(host::Host host, std::string folder) {
  return OpenWithSize(host, std::move(folder), kBytesMin);
}

// The journal goes last, because only its name shows that there is something to remove.
host::Task<Result<void>> RemoveSavedJournal(host::Host host, std::string folder) {
  CO_RETURN_IF_ERROR(co_await RemovePath(host.disk, PathIn(folder) + journal::kHeadCopySuffix));
  CO_RETURN_IF_ERROR(co_await RemovePath(host.disk, PathIn(folder)));
  co_return co_await SyncFolderNames(host.disk, folder);
}

host::Task<Result<void>> SaveAsSegment(host::Host host, std::string folder, JournalCopies copies) {
  CO_RETURN_IF_ERROR(co_await host::Await<Result<std::vector<std::string>>>(
      [&](auto done) { host.disk.List(folder, std::move(done)); }));
  CO_ASSIGN_OR_RETURN(const std::vector<Bytes> batches, co_await ReadBatches(&copies));
  if (SizeOf(batches) == 0) co_return Result<void>();
  const std::string inner = folder + "/from-journal";
  CO_RETURN_IF_ERROR(co_await MakeFolder(host.disk, inner));
  CO_RETURN_IF_ERROR(
      co_await WriteWholeFile(host.disk, Concat(inner, "/", RecordsName(copies.tail.front().base)),
                              Join(batches).ToString(), Durability::kSynced));
  CO_RETURN_IF_ERROR(co_await SyncFolderNames(host.disk, inner));
  co_return co_await SyncFolderNames(host.disk, folder);
}

}  // namespace weir::log
