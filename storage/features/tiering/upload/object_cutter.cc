// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/object_cutter.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "storage/features/tiering/objects/object_sections.h"
#include "storage/features/tiering/upload/gap_object.h"
#include "storage/partition/batch_end.h"

namespace weir::tier {
namespace {

using AbortedList = std::vector<log::AbortedTransaction>;

// Local retention can delete a segment during a read, which then has to be repeated.
constexpr int kReadAttempts = 3;

struct ReadBatches {
  Pieces pieces;
  int64_t bytes = 0;
  Offset end;
  // By the offset of the marker.
  std::map<Offset, log::AbortedTransaction> aborted;
};

std::unexpected<Error> NotLeading() {
  return Fail(Error::Kind::kUnavailable, "this node no longer leads the partition");
}

// About a block of batches that fit into `space`, which the first batch of an object may exceed.
// Without a whole batch if the next one does not fit.
host::Task<Result<Bytes>> ReadBlock(TaskScope& scope, const CutRequest& request, Offset from,
                                    size_t space) {
  size_t wanted = std::min(space, kBlockBytes);
  while (true) {
    log::Log* log = request.log();
    if (log == nullptr) co_return NotLeading();
    auto batches = co_await scope.Await<Result<Bytes>>(
        [&](auto done) { log->ReadWithin(from, request.limit, wanted, std::move(done)); });
    if (!batches) co_return batches;
    const auto first = records::ParseHeader(batches->view());
    if (!first || first->size() <= wanted) co_return batches;
    if (first->size() > space && from != request.from) co_return batches;
    wanted = first->size();
  }
}

// False if no further batch exists or fits. Aborted transactions are looked up right after their
// batches are read, as for a fetch, because compaction can remove both.
host::Task<Result<bool>> AddBlock(TaskScope& scope, const CutRequest& request, ReadBatches& read) {
  const auto space = static_cast<size_t>(request.bytes_max - read.bytes);
  auto batches = co_await ReadBlock(scope, request, read.end, space);
  if (!batches) co_return std::unexpected(batches.error());
  const std::optional<Offset> end = partition::EndOfBatches(batches->view());
  if (!end) co_return false;
  log::Log* log = request.log();
  if (log == nullptr) co_return NotLeading();
  if (log->transactions().has_any() && !PLANTED_BUG("tier: aborted transactions are not indexed")) {
    const auto aborted = co_await scope.Await<Result<AbortedList>>(
        [&](auto done) { log->FindAborted(read.end, *end, std::move(done)); });
    if (!aborted) co_return std::unexpected(aborted.error());
    for (const log::AbortedTransaction& each : *aborted) read.aborted.emplace(each.marker, each);
  }
  read.bytes += static_cast<int64_t>(batches->size());
  read.end = *end;
  read.pieces.push_back(std::move(*batches));
  co_return true;
}

host::Task<Result<ReadBatches>> ReadObject(TaskScope& scope, const CutRequest& request) {
  ReadBatches read{.pieces = {}, .end = request.from, .aborted = {}};
  int failures = 0;
  while (read.end < request.limit && read.bytes < request.bytes_max) {
    const auto added = co_await AddBlock(scope, request, read);
    if (added) {
      if (!*added) break;
    } else if (added.error().kind != Error::Kind::kUnavailable || ++failures == kReadAttempts) {
      // What precedes a damaged batch is uploaded, and the next object waits for its repair.
      if (!read.pieces.empty()) break;
      co_return std::unexpected(
          added.error().While("reading offset " + std::to_string(read.end.value())));
    }
  }
  co_return read;
}

host::Task<Result<log::Producers>> ProducersAtStart(UploadServices& services,
                                                    const CutRequest& request) {
  if (!request.remote.is_empty()) {
    auto loaded = co_await LoadProducers(services.scope.host(), services.KeysOf(request.partition),
                                         request.remote);
    if (loaded) co_return loaded;
    if (!host::IsDamage(loaded.error())) {
      services.BucketAnswered(std::unexpected(loaded.error()));
      co_return loaded;
    }
    // One damaged object must not stop all later uploads.
    LOG(ERROR) << "the producer state of " << services.NameOf(request.partition)
               << " in the bucket is lost, so later objects know only the producers that write "
               << "again: " << loaded.error();
    if (const auto& report = services.env.status.damage_found) {
      // Earlier objects may be damaged too, and can be repaired while their records are on disk.
      const log::Log* local = request.log();
      const Offset start = std::clamp(local != nullptr ? local->start() : Offset::Max(),
                                      request.remote.start, request.remote.end - 1);
      report({request.partition, start, request.remote.end, loaded.error()});
    }
  }
  const log::Log* log = request.log();
  if (log == nullptr) co_return NotLeading();
  co_return log->producers().Before(request.from);
}

// The log decides when a producer expires, and when a route is deleted.
log::Producers WithoutExpired(const log::Producers& producers, const log::Producers& live) {
  auto kept = producers.by_id();
  std::erase_if(kept, [&](const auto& producer) { return !live.by_id().contains(producer.first); });
  auto restored =
      log::Producers::Restored(std::move(kept), producers.changed_end(), live.evicted());
  CHECK(restored);
  return std::move(*restored);
}

Result<CutObject> BuildObject(Offset base, const ReadBatches& read, const AbortedList& open,
                              log::Producers producers, WallTime now) {
  ObjectBuilder builder(base);
  for (const Bytes& piece : read.pieces) {
    const auto added = builder.Add(piece, &producers);
    if (!added) return std::unexpected(added.error());
  }
  AbortedList aborted;
  for (const auto& [marker, transaction] : read.aborted) aborted.push_back(transaction);
  for (const log::AbortedTransaction& transaction : open) {
    if (transaction.first < read.end) aborted.push_back(transaction);
  }
  CutObject cut;
  cut.object = std::move(builder).Finish(read.end, std::move(aborted), producers, now);
  cut.producers = std::make_shared<const log::Producers>(std::move(producers));
  return cut;
}

}  // namespace

host::Task<Result<CutObject>> CutNextObject(UploadServices& services, CutRequest request) {
  auto memory = co_await services.scope.Await<UploadBudget::Granted>(
      [&](auto done) { services.memory.Acquire(request.bytes, std::move(done)); });
  if (request.log() == nullptr) co_return NotLeading();
  if (request.limit <= request.log()->start()) {
    auto gap = co_await CutGapObject(services.scope.host(), services.KeysOf(request.partition),
                                     request.remote, {request.from, request.limit},
                                     request.log()->producers().Before(request.limit));
    if (gap) gap->memory = std::move(memory);
    co_return gap;
  }
  request.bytes_max = std::min(request.bytes_max, memory->bytes());
  if (request.producers == nullptr) {
    auto producers = co_await ProducersAtStart(services, request);
    if (!producers) co_return std::unexpected(producers.error());
    request.producers = std::make_shared<const log::Producers>(std::move(*producers));
  }
  auto read = co_await ReadObject(services.scope, request);
  if (!read) co_return std::unexpected(read.error());
  const log::Log* log = request.log();
  if (log == nullptr) co_return NotLeading();
  if (read->pieces.empty()) co_return CutObject{std::nullopt, request.producers, nullptr};
  memory->GrowTo(read->bytes);
  auto build = [base = request.from, batches = std::move(*read), open = std::move(request.open),
                producers = WithoutExpired(*request.producers, log->producers()),
                now = services.env.host.clock.WallNow()]() mutable {
    return BuildObject(base, batches, open, std::move(producers), now);
  };
  auto cut = co_await host::Computed(services.scope.host().work, std::move(build));
  if (cut) cut->memory = std::move(memory);
  co_return cut;
}

}  // namespace weir::tier
