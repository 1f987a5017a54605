// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/kept_fetch.h"

#include <algorithm>
#include <utility>

#include "common/base/gathered.h"
#include "common/base/planted_bug.h"
#include "storage/broker/epoch_check.h"
#include "storage/broker/replicas/partitions.h"

namespace weir::broker {
namespace {

using log::LeaderEpochs;
using partition::FetchOutcome;
using partition::Isolation;
using partition::Partition;

FetchOutcome NothingFrom(const Partition& here, Offset offset,
                         std::optional<LeaderEpochs::EpochEnd> parted = std::nullopt) {
  return {.records = {},
          .next = offset,
          .high_watermark = here.high_watermark(),
          .log_start = here.log_start(),
          .nearest = std::nullopt,
          .parted = parted,
          .stable_end = here.readable().end(Isolation::kCommitted)};
}

// Where the leader's log parts from what the client has read; nothing where it does not.
Answer<std::optional<LeaderEpochs::EpochEnd>> PartedAt(Partition& here, const FetchPart& part) {
  if (part.last_epoch == kNoLeaderEpoch || !here.leads() || part.offset < here.log_start()) {
    return std::nullopt;
  }
  auto end = here.offsets().EndOf(part.last_epoch);
  if (!end) return end;
  if (!*end) {
    return Refuse(ErrorCode::kOffsetOutOfRange, "the leader epoch " +
                                                    std::to_string(part.last_epoch.value()) +
                                                    " of the last record is not known here");
  }
  const bool is_cut = (*end)->epoch < part.last_epoch || (*end)->end < part.offset;
  return is_cut ? *end : std::nullopt;
}

// The end of the client's last epoch is being looked up in the bucket.
bool IsPending(const Answer<std::optional<LeaderEpochs::EpochEnd>>& parted) {
  return !parted && parted.error().code == ErrorCode::kOffsetNotAvailable;
}

FetchOutcome Downloading(const Partition& here, Offset offset) {
  FetchOutcome outcome = NothingFrom(here, offset);
  outcome.is_downloading = true;
  return outcome;
}

}  // namespace

bool IsUrgent(const Answer<FetchOutcome>& answer) {
  return !answer || answer->nearest || answer->parted;
}

KeptFetch::KeptFetch(KeptRecords& records, std::shared_ptr<const WideFetch> fetch,
                     std::vector<uint32_t> places)
    : records_(records), fetch_(std::move(fetch)), places_(std::move(places)) {}

FetchCommand KeptFetch::CommandOf(const FetchPart& part) const {
  return {.partition = part.partition,
          .offset = part.offset,
          .max_wait = {},
          .rack = fetch_->rack,
          .isolation = fetch_->isolation};
}

// Who answers for it here.
Answer<Partition*> KeptFetch::Serving(const FetchPart& part) const {
  const Partitions& partitions = records_.partitions();
  Partition* here = partitions.Find(part.partition);
  if (here == nullptr) return std::unexpected(partitions.WhyNotHere(part.partition));
  if (part.leader_epoch != kNoLeaderEpoch) {
    const auto fits = CheckEpoch(here->state().assignment.leader_epoch, part.leader_epoch);
    if (!fits) return std::unexpected(fits.error());
  }
  if (here->leads() || !fetch_->rack.empty()) return here;
  return std::unexpected(partitions.WhyNotLed(part.partition));
}

Answer<FetchOutcome> KeptFetch::Inspect(const FetchPart& part) const {
  const auto serving = Serving(part);
  if (!serving) return std::unexpected(serving.error());
  Partition& here = **serving;
  const auto parted = PartedAt(here, part);
  if (IsPending(parted)) return Downloading(here, part.offset);
  if (!parted) return std::unexpected(parted.error());
  if (*parted) return NothingFrom(here, part.offset, *parted);
  const bool any = !fetch_->rack.empty();
  const auto from = any ? partition::ReadFrom::kAnyInSync : partition::ReadFrom::kLeader;
  if (auto why = here.readable().WhyNot(from, part.offset, fetch_->isolation)) {
    return std::unexpected(std::move(*why));
  }
  if (auto elsewhere = records_.SentElsewhere(CommandOf(part), here)) return *elsewhere;
  // This starts the downloads of all the request's partitions before any of them is read.
  const partition::Readable readable = here.readable();
  if (PLANTED_BUG("tier: a fetch downloads one partition") && readable.IsRemote(part.offset) &&
      &part != &fetch_->parts.front()) {
    return Downloading(here, part.offset);
  }
  if (readable.IsRemote(part.offset) && part.offset < readable.end(fetch_->isolation) &&
      !readable.Prepare(part.offset, fetch_->isolation)) {
    return Downloading(here, part.offset);
  }
  return NothingFrom(here, part.offset);
}

FetchAnswers KeptFetch::Inspect() const {
  FetchAnswers answers;
  answers.reserve(places_.size());
  for (uint32_t place : places_) answers.push_back(Inspect(fetch_->parts[place]));
  return answers;
}

void KeptFetch::Read(const std::vector<ReadOrder>& orders, Callback<void(FetchAnswers)> done,
                     const std::function<void()>& let_go) {
  auto all = std::make_shared<Gathered<Answer<FetchOutcome>>>(orders.size(), std::move(done));
  for (size_t i = 0; i < orders.size(); ++i) {
    const FetchPart& part = fetch_->parts[orders[i].place];
    // Its leader or its log may have changed since it was inspected.
    if (auto now = Inspect(part); IsUrgent(now) || now->is_downloading) {
      all->Put(i, std::move(now));
      continue;
    }
    FetchCommand command = CommandOf(part);
    command.max_bytes = orders[i].max_bytes;
    command.max_wait = orders[i].memory_wait.value_or(Duration::zero());
    command.only_what_fits = !orders[i].memory_wait;
    auto put = [all, i](Answer<FetchOutcome> read) { all->Put(i, std::move(read)); };
    records_.Read(**Serving(part), command, std::move(put), let_go);
  }
}

void KeptFetch::Watch(std::vector<Counted> counted, std::function<void(size_t)> arrived) {
  counted_ = std::move(counted);
  arrived_ = std::move(arrived);
  watches_.emplace(places_.size(), fetch_->isolation, [this](size_t index) { Changed(index); });
  for (size_t index = 0; index < places_.size() && arrived_; ++index) {
    if (!WatchAt(index)) Changed(index);
  }
}

// False: it has changed already.
bool KeptFetch::WatchAt(size_t index) {
  const auto serving = Serving(PartAt(index));
  if (!serving) return false;
  Partition& here = **serving;
  if (here.remote_log() != nullptr && IsPending(PartedAt(here, PartAt(index)))) {
    AwaitEpochEnd(index, here);
    return true;
  }
  const Offset from = counted_.empty() ? PartAt(index).offset : counted_[index].end;
  return here.watches().Watch(from, *watches_, index);
}

void KeptFetch::AwaitEpochEnd(size_t index, Partition& here) {
  if (!epoch_searches_) epoch_searches_.emplace();
  here.offsets().FindEndOf(PartAt(index).last_epoch, epoch_searches_->Bind([this](const auto&) {
    if (arrived_) InspectAgain();
  }));
}

void KeptFetch::Changed(size_t index) {
  const std::optional<size_t> bytes = CountNewBytes(index);
  if (bytes && WatchAt(index)) return arrived_(*bytes);
  InspectAgain();
}

void KeptFetch::InspectAgain() {
  watches_->Clear();
  std::exchange(arrived_, nullptr)(std::max<size_t>(fetch_->min_bytes, 1));
}

// Nothing if it cannot tell without the disk, or need not count.
std::optional<size_t> KeptFetch::CountNewBytes(size_t index) {
  const FetchPart& part = PartAt(index);
  if (counted_.empty() || IsUrgent(Inspect(part))) return std::nullopt;
  const Partition& here = **Serving(part);
  const Offset end = here.readable().end(fetch_->isolation);
  Counted& counted = counted_[index];
  if (counted.end < here.log()->start()) return std::nullopt;
  const size_t before = counted.bytes;
  while (counted.end < end) {
    const auto recent = here.log()->ReadRecent(counted.end, end, part.max_bytes);
    if (!recent) return std::nullopt;
    // As in Kafka, a partition counts with no more than its own limit.
    const size_t limit = std::max<size_t>(before, part.max_bytes);
    counted.bytes = std::min(counted.bytes + SizeOf(recent->records), limit);
    counted.end = counted.bytes == limit ? Offset::Max() : recent->end;
  }
  return counted.bytes - before;
}

void KeptFetch::Stop() {
  watches_.reset();
  epoch_searches_.reset();
  counted_ = std::vector<Counted>();
  arrived_ = nullptr;
}

}  // namespace weir::broker
