// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/wide_fetch.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/broker/fetch_pacer.h"
#include "storage/broker/fetch_plan.h"

namespace weir::broker {
namespace {

// How long the first read of a response waits for memory: briefly while other partitions have
// records to return instead. The long wait may exceed max_wait, for a client that gets nothing
// comes back and queues again.
constexpr Duration kMemoryWaitBrief = std::chrono::milliseconds(5);
constexpr Duration kMemoryWaitLong = std::chrono::seconds(1);
// A shard that is slow to reply keeps the pacer from other fetches for no longer than this.
constexpr Duration kSlotHeldMax = std::chrono::milliseconds(5);

// Inspects all partitions, reads those that have records, and answers if that is enough. Otherwise
// it drops what it has read, waits until enough has arrived or its time is over, and starts again.
// Held by its timer, the pacer, or the replies that it waits for; always released on its strand.
class DelayedFetch : public std::enable_shared_from_this<DelayedFetch> {
 public:
  DelayedFetch(host::Host host, Records& records, std::shared_ptr<const WideFetch> fetch,
               Callback<void(FetchAnswers)> done, std::function<void()> let_go,
               std::function<void(bool)> waits);
  ~DelayedFetch() { StopWatching(); }

  void Inspect(FetchPacer::Slot slot = nullptr);
  void Abandon();

 private:
  struct Share {
    host::Strand* strand;
    std::shared_ptr<KeptFetch> kept;
  };
  // One attempt to fill the response.
  struct Attempt {
    FetchPlan plan;
    FetchAnswers answers;
    // For each partition, its index in shares_.
    std::vector<size_t> share_of;
    size_t replies_missing = 0;
    FetchPacer::Slot slot = nullptr;
    // The first read that got no memory.
    std::optional<FetchPlan::Read> starved = {};
    bool has_waited_long = false;
  };
  using Reply = Callback<void(FetchAnswers)>;

  // Runs call(KeptFetch&) on the share's strand.
  template <class Call>
  void At(const Share& share, Call call) {
    host::CallOn(*share.strand, host_.strand, *share.kept,
                 [kept = share.kept, call = std::move(call)](KeptFetch& it) mutable { call(it); });
  }
  Reply Back(const Share& share, Reply reply) const {
    if (share.strand == &host_.strand) return reply;
    return host::Homebound(host_.strand, std::move(reply));
  }

  void Inspected(size_t share, FetchAnswers answers);
  void InspectedAll();
  void ReleaseSlot();
  void ReadOn();
  void Read(const std::vector<FetchPlan::Read>& reads, Duration memory_wait);
  void HasRead(const std::vector<FetchPlan::Read>& reads, FetchAnswers answers);
  bool HasMore(size_t place) const;
  KeptFetch::Counted CountedOf(size_t place) const;
  void AnswerOrWait();

  void Wait(size_t bytes, Instant until);
  void Arrived(uint64_t wait, size_t bytes);
  void Wake(FetchPacer::Cause cause);
  void StopWatching();

  host::Host host_;
  FetchPacer& pacer_;
  const std::shared_ptr<const WideFetch> fetch_;
  const Instant started_;
  Callback<void(FetchAnswers)> done_;
  const std::function<void()> let_go_;
  const std::function<void(bool)> waits_;
  std::vector<Share> shares_;
  // Nothing while it waits.
  std::optional<Attempt> attempt_;

  bool is_watching_ = false;
  // Counts the waits, so that news for an earlier one is ignored.
  uint64_t wait_ = 0;
  // What it waits for, and how much of that there is.
  size_t awaited_ = 0;
  size_t available_ = 0;
  host::Strand::TimerId timer_ = 0;
};

DelayedFetch::DelayedFetch(host::Host host, Records& records,
                           std::shared_ptr<const WideFetch> fetch,
                           Callback<void(FetchAnswers)> done, std::function<void()> let_go,
                           std::function<void(bool)> waits)
    : host_(host),
      pacer_(records.fetch_pacer()),
      fetch_(std::move(fetch)),
      started_(host.clock.Now()),
      done_(std::move(done)),
      let_go_([home = &host.strand, let_go = std::move(let_go)] { home->Post(let_go); }),
      waits_(std::move(waits)) {
  std::vector<std::pair<Keeper, std::vector<uint32_t>>> owned;
  for (uint32_t place = 0; place < fetch_->parts.size(); ++place) {
    const Keeper keeper = records.KeeperFor(fetch_->parts[place].partition);
    auto share = std::ranges::find(owned, keeper.records,
                                   [](const auto& each) { return each.first.records; });
    if (share == owned.end()) share = owned.insert(share, {keeper, {}});
    share->second.push_back(place);
  }
  for (const auto& [keeper, places] : owned) {
    shares_.push_back(
        {keeper.strand, std::make_shared<KeptFetch>(*keeper.records, fetch_, places)});
  }
}

// The slot ends with the inspection, so that a slow disk holds up no other fetch.
void DelayedFetch::Inspect(FetchPacer::Slot slot) {
  is_watching_ = false;
  if (waits_) waits_(false);
  host_.strand.Cancel(std::exchange(timer_, 0));
  attempt_.emplace(Attempt{.plan = FetchPlan(fetch_->max_bytes),
                           .answers = FetchAnswers(fetch_->parts.size()),
                           .share_of = std::vector<size_t>(fetch_->parts.size()),
                           .replies_missing = shares_.size(),
                           .slot = std::move(slot)});
  if (shares_.empty()) return InspectedAll();
  if (attempt_->slot) {
    timer_ = host_.strand.RunAt(host_.clock.Now() + kSlotHeldMax,
                                [self = shared_from_this()] { self->ReleaseSlot(); });
  }
  for (size_t share = 0; share < shares_.size(); ++share) {
    auto inspected = [self = shared_from_this(), share](FetchAnswers answers) {
      self->Inspected(share, std::move(answers));
    };
    At(shares_[share], [reply = Back(shares_[share], inspected)](KeptFetch& kept) mutable {
      kept.Stop();
      reply(kept.Inspect());
    });
  }
}

void DelayedFetch::Inspected(size_t share, FetchAnswers answers) {
  const std::vector<uint32_t>& places = shares_[share].kept->places();
  for (size_t i = 0; i < places.size(); ++i) {
    attempt_->answers[places[i]] = std::move(answers[i]);
    attempt_->share_of[places[i]] = share;
  }
  if (--attempt_->replies_missing == 0) InspectedAll();
}

void DelayedFetch::InspectedAll() {
  ReleaseSlot();
  for (size_t place = 0; place < fetch_->parts.size(); ++place) {
    if (HasMore(place)) attempt_->plan.Add(place, fetch_->parts[place].max_bytes);
  }
  ReadOn();
}

void DelayedFetch::ReleaseSlot() {
  attempt_->slot = nullptr;
  host_.strand.Cancel(std::exchange(timer_, 0));
}

void DelayedFetch::ReadOn() {
  if (!done_) return;
  Attempt& attempt = *attempt_;
  if (const auto reads = attempt.plan.NextReads(); !reads.empty()) {
    if (PLANTED_BUG("isolation: a fetch waits for its first partition")) {
      return Read(reads, kMemoryWaitLong);
    }
    return Read(reads, attempt.starved ? Duration::zero() : kMemoryWaitBrief);
  }
  if (attempt.starved && attempt.plan.bytes() == 0 && !attempt.has_waited_long) {
    attempt.has_waited_long = true;
    return Read({*attempt.starved}, kMemoryWaitLong);
  }
  AnswerOrWait();
}

void DelayedFetch::Read(const std::vector<FetchPlan::Read>& reads, Duration memory_wait) {
  std::vector<std::vector<FetchPlan::Read>> by_share(shares_.size());
  for (const FetchPlan::Read& read : reads) {
    std::vector<FetchPlan::Read>& its = by_share[attempt_->share_of[read.place]];
    if (its.empty()) ++attempt_->replies_missing;
    its.push_back(read);
  }
  for (size_t share = 0; share < shares_.size(); ++share) {
    if (by_share[share].empty()) continue;
    std::vector<KeptFetch::ReadOrder> orders;
    for (const FetchPlan::Read& read : by_share[share]) {
      orders.push_back({read.place, read.max_bytes});
      if (read.is_first) orders.back().memory_wait = memory_wait;
    }
    // Always posted: reads that fail at once would nest as deep as the request is long.
    Reply reply = host::Homebound(
        host_.strand, Reply([self = shared_from_this(), its = std::move(by_share[share])](
                                FetchAnswers answers) { self->HasRead(its, std::move(answers)); }));
    At(shares_[share],
       [orders = std::move(orders), reply = std::move(reply), let_go = let_go_](
           KeptFetch& kept) mutable { kept.Read(orders, std::move(reply), let_go); });
  }
}

void DelayedFetch::HasRead(const std::vector<FetchPlan::Read>& reads, FetchAnswers answers) {
  for (size_t i = 0; i < reads.size(); ++i) {
    const FetchPlan::Read& read = reads[i];
    const size_t bytes = answers[i] ? SizeOf(answers[i]->records) : 0;
    attempt_->answers[read.place] = std::move(answers[i]);
    attempt_->plan.Finished(read, bytes, HasMore(read.place));
    const bool is_starved = read.is_first && bytes == 0 && HasMore(read.place);
    if (is_starved && !attempt_->starved) attempt_->starved = read;
  }
  if (--attempt_->replies_missing == 0) ReadOn();
}

// Whether the partition has records that are not in its answer, and need no download.
bool DelayedFetch::HasMore(size_t place) const {
  const Answer<partition::FetchOutcome>& answer = attempt_->answers[place];
  if (IsUrgent(answer) || answer->is_downloading) return false;
  const bool is_committed = fetch_->isolation == partition::Isolation::kCommitted;
  return answer->next < (is_committed ? answer->stable_end : answer->high_watermark);
}

// As in Kafka, a partition with more than the response can take counts with its whole limit.
KeptFetch::Counted DelayedFetch::CountedOf(size_t place) const {
  const partition::FetchOutcome& outcome = *attempt_->answers[place];
  const FetchPart& part = fetch_->parts[place];
  const size_t bytes = SizeOf(outcome.records);
  if (HasMore(place)) return {Offset::Max(), std::max<size_t>({bytes, part.max_bytes, 1})};
  // Offsets without records count too: a watch on them would be due at once, again and again.
  return {outcome.next, std::max<size_t>(bytes, outcome.next > part.offset ? 1 : 0)};
}

void DelayedFetch::AnswerOrWait() {
  const Instant now = host_.clock.Now();
  const Instant deadline = started_ + fetch_->max_wait;
  const bool awaits_bucket =
      now < started_ + kDownloadWait &&
      std::ranges::any_of(
          attempt_->answers, [](const auto& each) { return each && each->is_downloading; });
  if ((now < deadline || awaits_bucket) && std::ranges::none_of(attempt_->answers, IsUrgent)) {
    available_ = 0;
    for (size_t place = 0; place < fetch_->parts.size(); ++place) {
      available_ += CountedOf(place).bytes;
    }
    if (now < deadline && available_ < fetch_->min_bytes) return Wait(fetch_->min_bytes, deadline);
    // An empty response would make the client poll until the download ends.
    if (awaits_bucket && available_ == 0) return Wait(1, started_ + kDownloadWait);
    if (awaits_bucket && PLANTED_BUG("tier: local partitions wait for the bucket")) {
      return Wait(fetch_->max_bytes, started_ + kDownloadWait);
    }
  }
  std::exchange(done_, nullptr)(std::move(attempt_->answers));
}

void DelayedFetch::Wait(size_t bytes, Instant until) {
  awaited_ = bytes;
  is_watching_ = true;
  auto arrived = [home = &host_.strand, weak = weak_from_this(), wait = ++wait_](size_t more) {
    home->Post([weak, wait, more] {
      if (auto self = weak.lock()) self->Arrived(wait, more);
    });
  };
  for (const Share& share : shares_) {
    std::vector<KeptFetch::Counted> counted;
    if (awaited_ > 1) {
      counted.reserve(share.kept->places().size());
      for (uint32_t place : share.kept->places()) counted.push_back(CountedOf(place));
    }
    At(share, [counted = std::move(counted), arrived](KeptFetch& kept) mutable {
      kept.Watch(std::move(counted), arrived);
    });
  }
  attempt_.reset();
  timer_ = host_.strand.RunAt(
      until, [self = shared_from_this()] { self->Wake(FetchPacer::Cause::kTimeout); });
  if (waits_) waits_(true);
}

void DelayedFetch::Arrived(uint64_t wait, size_t bytes) {
  if (!is_watching_ || wait != wait_ || available_ >= awaited_) return;
  available_ += bytes;
  if (available_ >= awaited_) Wake(FetchPacer::Cause::kRecords);
}

// It goes on watching until its turn, so records that arrive after a timeout still speed it up.
void DelayedFetch::Wake(FetchPacer::Cause cause) {
  pacer_.Run(cause, fetch_->parts.size(),
             [self = shared_from_this(), wait = wait_](FetchPacer::Slot slot) {
               if (self->is_watching_ && wait == self->wait_) self->Inspect(std::move(slot));
             });
}

void DelayedFetch::StopWatching() {
  if (!std::exchange(is_watching_, false)) return;
  for (const Share& share : shares_) At(share, [](KeptFetch& kept) { kept.Stop(); });
}

void DelayedFetch::Abandon() {
  done_ = nullptr;
  if (attempt_) ReleaseSlot();
  StopWatching();
  host_.strand.Cancel(std::exchange(timer_, 0));
}

}  // namespace

size_t WaitingBytesOf(const WideFetch& fetch) {
  // The objects of the request and of a few shards, with their callbacks.
  constexpr size_t kOverheadBytes = 2 << 10;
  const size_t per_part = sizeof(FetchPart) + sizeof(uint32_t) + sizeof(partition::WatchLink) +
                          (fetch.min_bytes > 1 ? sizeof(KeptFetch::Counted) : 0);
  return kOverheadBytes + fetch.rack.size() + fetch.parts.size() * per_part;
}

std::function<void()> FetchTogether(host::Host host, Records& records, const Caller&,
                                    std::shared_ptr<const WideFetch> fetch,
                                    Callback<void(FetchAnswers)> done, std::function<void()> let_go,
                                    std::function<void(bool)> waits) {
  if (fetch->parts.empty() && !waits) {
    done({});
    return [] {};
  }
  auto delayed = std::make_shared<DelayedFetch>(host, records, std::move(fetch), std::move(done),
                                                std::move(let_go), std::move(waits));
  delayed->Inspect();
  return [weak = std::weak_ptr(delayed)] {
    if (auto waiting = weak.lock()) waiting->Abandon();
  };
}

}  // namespace weir::broker
