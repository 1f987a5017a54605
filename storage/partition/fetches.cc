// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/fetches.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/partition/batch_end.h"
#include "storage/partition/client_batches.h"
#include "storage/partition/words.h"

namespace weir::partition {

Fetches::WaitId Fetches::Fetch(Offset offset, size_t max_bytes, Duration max_wait,
                               Callback<void(Answer<FetchOutcome>)> done,
                               std::shared_ptr<FetchRoom> room, ReadFrom from,
                               Isolation isolation) {
  const WaitId id = ++last_;
  auto answer = [&](Answer<FetchOutcome> a) {
    AnswerLater<Answer<FetchOutcome>>(replica_.host.strand, std::move(done), std::move(a));
    return id;
  };
  if (auto refusal = readable_.WhyNot(from, offset, isolation))
    return answer(std::unexpected(*refusal));
  const bool is_readable = readable_.Prepare(offset, isolation);
  if (!is_readable && max_wait <= Duration::zero()) return answer(EmptyOutcome(offset, isolation));
  const Instant deadline = replica_.Now() + max_wait;
  waits_.emplace(id,
                 Wait{offset, max_bytes, std::move(done), std::move(room), deadline, isolation});
  if (is_readable) {
    ReadFor(id);
  } else {
    Await(id);
  }
  return id;
}

void Fetches::Await(WaitId id) {
  Wait& wait = waits_.at(id);
  if (wait.room) wait.room->Release();
  wait.is_reading = false;
  wait.watch =
      watches_.Watch(wait.offset, lifetime_.Bind([this, id] { ReadFor(id); }), wait.isolation);
  replica_.look_at(wait.deadline);
}

void Fetches::Cancel(WaitId id) {
  auto wait = waits_.extract(id);
  if (!wait.empty()) watches_.Unwatch(wait.mapped().watch);
}

FetchOutcome Fetches::OutcomeOf(log::Batches read) const {
  return {.records = std::move(read.records),
          .next = read.end,
          .high_watermark = replica_.rules->high_watermark(),
          .log_start = replica_.log_start(),
          .nearest = std::nullopt,
          .stable_end = readable_.end(Isolation::kCommitted)};
}

FetchOutcome Fetches::EmptyOutcome(Offset offset, Isolation isolation) const {
  FetchOutcome outcome = OutcomeOf({{}, offset});
  outcome.is_downloading = readable_.IsRemote(offset) && offset < readable_.end(isolation);
  return outcome;
}

void Fetches::Review() {
  if (waits_.empty() || readable_.MayShow()) return;
  RefuseAll(*readable_.WhyNot(ReadFrom::kAnyInSync));
}

void Fetches::ReadFor(WaitId id, size_t least) {
  Wait& wait = waits_.at(id);
  if (least == 0) wait.passage.ready = replica_.Now();
  if (!wait.room) return ReadNow(id, wait.max_bytes);
  auto granted = wait.room->Ask(
      least, lifetime_.Bind([this, id](size_t max_bytes) { ReadNow(id, max_bytes); }));
  if (granted) return ReadNow(id, *granted);
  wait.is_reading = false;
  replica_.look_at(wait.deadline);
}

void Fetches::ReadNow(WaitId id, size_t max_bytes) {
  Wait& wait = waits_.at(id);
  wait.is_reading = true;
  wait.granted_bytes = max_bytes;
  wait.passage.begun = replica_.Now();
  if (readable_.IsRemote(wait.offset)) return ReadRemote(id);
  const Offset end = std::max(wait.offset, readable_.end(wait.isolation));
  wait.read_end = end;
  if (auto recent = replica_.log->ReadRecent(wait.offset, end, max_bytes)) {
    const size_t size = SizeOf(recent->records);
    if (wait.room && size > max_bytes) return ReadFor(id, size);
    return replica_.host.strand.Post(lifetime_.Bind(
        [this, id, read = std::move(*recent)]() mutable { Prepare(id, std::move(read)); }));
  }
  auto done = lifetime_.Bind([this, id](Result<Bytes> read) { HasRead(id, std::move(read)); });
  if (wait.room) {
    replica_.log->ReadWithin(wait.offset, end, max_bytes, std::move(done));
  } else {
    replica_.log->Read(wait.offset, end, max_bytes, std::move(done));
  }
}

void Fetches::ReadRemote(WaitId id) {
  Wait& wait = waits_.at(id);
  wait.read_end.reset();
  if (!readable_.Prepare(wait.offset, wait.isolation)) return Await(id);
  auto read = replica_.remote_reader()->Read(wait.offset, readable_.end(wait.isolation),
                                             wait.granted_bytes);
  const size_t size = read ? SizeOf(read->batches.records) : 0;
  if (wait.room && size > wait.granted_bytes) return ReadFor(id, size);
  replica_.host.strand.Post(lifetime_.Bind(
      [this, id, read = std::move(read)]() mutable { HasReadRemote(id, std::move(read)); }));
}

void Fetches::HasReadRemote(WaitId id, Result<RemoteBatches> read) {
  if (!waits_.contains(id)) return;
  if (!read) return Finish(id, std::unexpected(replica_.BucketUnavailable(&read.error())));
  Wait& wait = waits_.at(id);
  auto [batches, has_records, has_transactions] =
      WithoutEmptyBatches(std::move(read->batches), wait.isolation);
  // If what follows is not downloaded yet, an empty batch moves the client's position there.
  if (!has_records && batches.end > wait.offset && readable_.Prepare(batches.end, wait.isolation)) {
    wait.offset = batches.end;
    return ReadNow(id, wait.granted_bytes);
  }
  if (PLANTED_BUG("tier: remote reads omit aborted transactions")) read->aborted.clear();
  KeepThosePresent(batches.records, read->aborted);
  Finish(id, std::move(batches), std::move(read->aborted));
}

void Fetches::HasRead(WaitId id, Result<Bytes> read) {
  // Whoever waits when this ends to serve is answered then.
  if (!waits_.contains(id)) return;
  const Offset from = waits_.at(id).offset;
  // Deleted while it was read.
  if (!read && from < replica_.log->start()) {
    auto gone = readable_.WhyNot(ReadFrom::kAnyInSync, from, waits_.at(id).isolation);
    return gone ? Finish(id, std::unexpected(std::move(*gone))) : ReadRemote(id);
  }
  if (!read) {
    return Finish(id, Refuse(ErrorCode::kKafkaStorageError,
                             Text("reading ", replica_.id, " at ", from, ": ", read.error())));
  }
  if (read->empty()) return Finish(id, log::Batches{{}, from});
  // One batch may need more room than there was.
  const size_t first = SizeOfFirst(read->view());
  // A header is read in any case, and that is all of an empty batch.
  const bool lacks_room = waits_.at(id).room && first > waits_.at(id).granted_bytes;
  if (first > read->size() || lacks_room) return ReadFor(id, first);
  const Offset end = EndOfBatches(read->view()).value_or(from);
  Prepare(id, log::Batches{{std::move(*read)}, std::max(end, from)});
}

void Fetches::Prepare(WaitId id, log::Batches read) {
  if (!waits_.contains(id)) return;
  Wait& wait = waits_.at(id);
  auto [batches, has_records, has_transactions] =
      WithoutEmptyBatches(std::move(read), wait.isolation);
  const Offset end = batches.end;
  if (!has_records && end > wait.offset && end < readable_.end(wait.isolation)) {
    wait.offset = end;
    return ReadNow(id, wait.granted_bytes);
  }
  if (!has_transactions || wait.isolation != Isolation::kCommitted) {
    return Finish(id, std::move(batches));
  }
  replica_.log->FindAborted(
      wait.offset, end,
      lifetime_.Bind([this, id, read = std::move(batches)](
                         Result<std::vector<log::AbortedTransaction>> aborted) mutable {
        FoundAborted(id, std::move(read), std::move(aborted));
      }));
}

void Fetches::FoundAborted(WaitId id, log::Batches read,
                           Result<std::vector<log::AbortedTransaction>> aborted) {
  if (!waits_.contains(id)) return;
  // The local log forgets the aborted transactions of what it deletes.
  const bool has_left_disk = readable_.IsRemote(waits_.at(id).offset);
  if (has_left_disk || (!aborted && aborted.error().kind == Error::Kind::kUnavailable)) {
    return ReadNow(id, waits_.at(id).granted_bytes);
  }
  if (!aborted) return HasRead(id, std::unexpected(aborted.error()));
  KeepThosePresent(read.records, *aborted);
  Finish(id, std::move(read), std::move(*aborted));
}

void Fetches::Finish(WaitId id, Answer<log::Batches> read,
                     std::vector<log::AbortedTransaction> aborted) {
  auto wait = waits_.extract(id);
  if (wait.empty()) return;
  if (!read) return wait.mapped().done(std::unexpected(std::move(read.error())));
  FetchOutcome outcome = read->records.empty() ? EmptyOutcome(read->end, wait.mapped().isolation)
                                               : OutcomeOf(std::move(*read));
  if (outcome.records.empty() && wait.mapped().is_reading) outcome.gap_end = wait.mapped().read_end;
  outcome.passage = wait.mapped().passage;
  outcome.passage.stored = outcome.passage.done = replica_.Now();
  if (wait.mapped().isolation == Isolation::kCommitted) {
    // With records that were deleted while they were read, it is forgotten which were aborted.
    if (auto gone =
            readable_.WhyNot(ReadFrom::kAnyInSync, wait.mapped().offset, Isolation::kCommitted)) {
      return wait.mapped().done(std::unexpected(std::move(*gone)));
    }
    outcome.aborted = std::move(aborted);
  }
  wait.mapped().done(std::move(outcome));
}

void Fetches::RefuseAll(const Refusal& refusal) {
  for (auto& [id, wait] : std::exchange(waits_, {})) {
    watches_.Unwatch(wait.watch);
    wait.done(std::unexpected(refusal));
  }
}

Instant Fetches::Expire(Instant now) {
  Instant next = Instant::Never();
  std::vector<WaitId> due;
  for (const auto& [id, wait] : waits_) {
    if (wait.is_reading) continue;
    if (wait.deadline <= now) {
      due.push_back(id);
    } else {
      next = std::min(next, wait.deadline);
    }
  }
  for (WaitId id : due) {
    auto wait = waits_.find(id);
    if (wait == waits_.end()) continue;
    watches_.Unwatch(wait->second.watch);
    Finish(id, log::Batches{{}, wait->second.offset});
  }
  return next;
}

}  // namespace weir::partition
