// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/kept_fetch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "storage/broker/epoch_check.h"
#include "storage/broker/partitions.h"

namespace weir::broker {
namespace {

using log::LeaderEpochs;
using partition::FetchOutcome;
using partition::Isolation;
using partition::Partition;

// So long it stands in line for memory, whatever time its client gives it: who gets nothing comes
// again, and stands last.
constexpr Duration kMemoryPatience = std::chrono::seconds(1);
// Who was woken for too little looks again no sooner.
constexpr Duration kPause = std::chrono::milliseconds(5);

FetchOutcome NothingFrom(const Partition& here, Offset offset,
                         std::optional<LeaderEpochs::EpochEnd> parted = std::nullopt) {
  return {.records = {},
          .next = offset,
          .high_watermark = here.high_watermark(),
          .log_start = here.log()->start(),
          .nearest = std::nullopt,
          .parted = parted,
          .stable_end = here.readable().end(Isolation::kCommitted)};
}

// Where the leader's log parts from what the client has read; nothing where it does not.
Answer<std::optional<LeaderEpochs::EpochEnd>> PartedAt(Partition& here, const FetchPart& part) {
  if (!part.last_epoch || !here.leads() || part.offset < here.log()->start()) return std::nullopt;
  auto end = here.offsets().EndOf(*part.last_epoch);
  if (!end) return end;
  if (!*end) {
    return Refuse(ErrorCode::kOffsetOutOfRange, "the leader epoch " +
                                                    std::to_string(part.last_epoch->value()) +
                                                    " of the last record is not known here");
  }
  const bool is_cut = (*end)->epoch < *part.last_epoch || (*end)->end < part.offset;
  return is_cut ? *end : std::nullopt;
}

bool IsUrgent(const Answer<FetchOutcome>& answer) {
  return !answer || answer->nearest || answer->parted;
}

}  // namespace

KeptFetch::KeptFetch(KeptRecords& records, Parts parts, Terms terms,
                     std::function<void(Report)> tell, std::function<void()> let_go)
    : records_(records),
      parts_(std::move(parts)),
      terms_(std::move(terms)),
      tell_(std::move(tell)),
      let_go_(std::move(let_go)) {}

FetchCommand KeptFetch::CommandOf(const FetchPart& part) const {
  return {.partition = part.partition,
          .offset = part.offset,
          .max_wait = {},
          .rack = terms_.rack,
          .isolation = terms_.isolation};
}

Partition* KeptFetch::Find(const FetchPart& part) const {
  return records_.partitions().Find(part.partition);
}

// Who answers for it here.
Answer<Partition*> KeptFetch::Serving(const FetchPart& part) const {
  Partition* here = Find(part);
  const Partitions& partitions = records_.partitions();
  if (here == nullptr) return std::unexpected(partitions.WhyNotHere(part.partition));
  const auto fits = CheckEpoch(here->state().assignment.leader_epoch, part.leader_epoch);
  if (!fits) return std::unexpected(fits.error());
  if (here->leads() || !terms_.rack.empty()) return here;
  return std::unexpected(partitions.WhyNotLed(part.partition));
}

// The answer, as far as no records are needed for it.
std::optional<Answer<FetchOutcome>> KeptFetch::Known(const FetchPart& part) const {
  auto refused = [](Refusal why) { return Answer<FetchOutcome>(std::unexpected(std::move(why))); };
  const auto serving = Serving(part);
  if (!serving) return refused(serving.error());
  Partition& here = **serving;
  const auto parted = PartedAt(here, part);
  if (!parted) return refused(parted.error());
  if (*parted) return NothingFrom(here, part.offset, *parted);
  const bool any = !terms_.rack.empty();
  const auto from = any ? partition::ReadFrom::kAnyInSync : partition::ReadFrom::kLeader;
  if (auto why = here.readable().WhyNot(from, part.offset)) return refused(std::move(*why));
  if (auto elsewhere = records_.SentElsewhere(CommandOf(part), here)) return *elsewhere;
  if (part.offset >= here.readable().end(terms_.isolation)) return NothingFrom(here, part.offset);
  return std::nullopt;
}

void KeptFetch::Look() {
  phase_ = Phase::kReads;
  if (!terms_.is_last && !HasEnough()) return Tell();
  report_.answers.resize(parts_->size());
  next_ = 0;
  ReadOn();
}

bool KeptFetch::HasEnough() {
  if (terms_.min_bytes <= 1) return true;
  seen_.resize(parts_->size());
  size_t bytes = 0;
  for (size_t place = 0; place < parts_->size(); ++place) {
    const FetchPart& part = (*parts_)[place];
    const auto known = Known(part);
    if (known && IsUrgent(*known)) return true;
    if (!known) bytes += Count(part, seen_[place]);
    if (bytes >= terms_.min_bytes) return true;
  }
  return false;
}

// Each batch is counted once.
size_t KeptFetch::Count(const FetchPart& part, Seen& seen) const {
  const Partition& here = *Find(part);
  const Offset end = here.readable().end(terms_.isolation);
  seen.to = std::max(seen.to, part.offset);
  while (seen.to < end && seen.bytes < terms_.min_bytes) {
    const auto recent = here.log()->ReadRecent(seen.to, end, terms_.min_bytes);
    // What is in memory no more has waited long enough.
    if (!recent) return terms_.min_bytes;
    seen.bytes += SizeOf(recent->records);
    seen.to = recent->end;
  }
  return seen.bytes;
}

void KeptFetch::ReadOn() {
  while (next_ < parts_->size() && phase_ == Phase::kReads) {
    const bool is_first = terms_.goes_first && report_.bytes == 0 && !report_.has_more;
    // The others share what it leaves.
    if (is_first && reading_ > 0) return;
    const size_t place = next_++;
    const FetchPart& part = (*parts_)[place];
    auto known = Known(part);
    const bool has_room = is_first || (Left() > 0 && !report_.has_more);
    if (!known && !has_room) known = NothingFrom(*Find(part), part.offset);
    if (known) {
      Put(place, std::move(*known));
    } else {
      Read(place, is_first);
    }
  }
  if (reading_ == 0 && phase_ == Phase::kReads) Tell();
}

void KeptFetch::Read(size_t place, bool is_first) {
  const FetchPart& part = (*parts_)[place];
  FetchCommand command = CommandOf(part);
  command.max_bytes = std::min(part.max_bytes, Left());
  command.max_wait = is_first ? kMemoryPatience : Duration::zero();
  command.only_what_fits = !is_first;
  ++reading_;
  reserved_ += command.max_bytes;
  auto done = [self = shared_from_this(), place,
               reserved = command.max_bytes](Answer<FetchOutcome> read) {
    --self->reading_;
    self->reserved_ -= reserved;
    self->Put(place, std::move(read));
    self->ReadOn();
  };
  records_.Read(*Find(part), command, std::move(done), let_go_);
}

size_t KeptFetch::Left() const {
  const size_t taken = report_.bytes + reserved_;
  return terms_.max_bytes > taken ? terms_.max_bytes - taken : 0;
}

void KeptFetch::Put(size_t place, Answer<FetchOutcome> answer) {
  if (IsUrgent(answer)) {
    is_urgent_ = true;
  } else {
    const size_t bytes = SizeOf(answer->records);
    report_.bytes += bytes;
    const bool is_committed = terms_.isolation == Isolation::kCommitted;
    const Offset end = is_committed ? answer->stable_end : answer->high_watermark;
    report_.has_more |= bytes == 0 && answer->next < end;
  }
  report_.answers[place] = std::move(answer);
}

void KeptFetch::Tell() {
  const bool has_news = is_urgent_ || report_.bytes > 0 || report_.has_more;
  report_.waits = !has_news && !terms_.is_last;
  phase_ = report_.waits ? Phase::kWaits : Phase::kOver;
  tell_(std::exchange(report_, {}));
  // Perhaps it has been stopped.
  if (phase_ == Phase::kWaits) Wait();
}

void KeptFetch::Wait() {
  if (!std::exchange(was_woken_, false)) return Watch();
  const host::Host& host = records_.host();
  host.strand.RunAt(host.clock.Now() + kPause, [self = shared_from_this()] {
    if (self->phase_ == Phase::kWaits) self->Watch();
  });
}

void KeptFetch::Watch() {
  watches_.assign(parts_->size(), 0);
  for (size_t place = 0; place < parts_->size(); ++place) {
    const FetchPart& part = (*parts_)[place];
    Partition* here = Find(part);
    // It has gone since.
    if (here == nullptr) {
      return records_.host().strand.Post([self = shared_from_this()] { self->Wake(); });
    }
    const Offset from = seen_.empty() ? part.offset : std::max(part.offset, seen_[place].to);
    auto changed = [self = shared_from_this(), place] {
      self->watches_[place] = 0;
      self->Wake();
    };
    watches_[place] = here->watches().Watch(from, std::move(changed), terms_.isolation);
  }
}

// Who closes a partition wakes all who watch it: what is found here is still the one that was
// watched.
void KeptFetch::Unwatch() {
  for (size_t place = 0; place < watches_.size(); ++place) {
    if (watches_[place] == 0) continue;
    if (Partition* here = Find((*parts_)[place])) here->watches().Unwatch(watches_[place]);
  }
  watches_.clear();
}

void KeptFetch::Wake() {
  if (phase_ != Phase::kWaits) return;
  Unwatch();
  was_woken_ = true;
  Look();
}

void KeptFetch::Stop() {
  phase_ = Phase::kOver;
  Unwatch();
}

}  // namespace weir::broker
