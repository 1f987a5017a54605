// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/wide_fetch.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/host/deadline_timer.h"

namespace weir::broker {
namespace {

// What one shard has to do with it.
struct Share {
  Keeper keeper;
  std::shared_ptr<std::vector<FetchPart>> parts = std::make_shared<std::vector<FetchPart>>();
  // Where these parts stand among all.
  std::vector<size_t> places = {};
  KeptFetch::Terms terms = {};
  // Touched on the keeper's strand alone.
  std::weak_ptr<KeptFetch> fetch = {};
  // What it told last.
  KeptFetch::Report report = {};
  bool is_asked = false;
};

// Held by whoever is to tell it something.
class Gathering : public std::enable_shared_from_this<Gathering> {
 public:
  Gathering(host::Host host, Callback<void(FetchAnswers)> done, std::function<void()> let_go)
      : host_(host), done_(std::move(done)), let_go_(std::move(let_go)), time_(host.strand, [this] {
          is_over_ = true;
          Decide();
        }) {}

  void Begin(const Records& records, const WideFetch& fetch);
  void Abandon();

 private:
  Share& ShareOf(const Keeper& keeper);
  void Ask(const std::vector<size_t>& whom);
  void Send(size_t number);
  void Heard(size_t number, KeptFetch::Report report);
  void Decide();
  std::vector<size_t> WhoIsToRead();
  void Answer();
  void Stop(const Share& share);

  host::Host host_;
  Callback<void(FetchAnswers)> done_;
  const std::function<void()> let_go_;
  std::vector<Share> shares_;
  size_t parts_ = 0;
  bool is_over_ = false;
  host::DeadlineTimer time_;
};

void Gathering::Begin(const Records& records, const WideFetch& fetch) {
  parts_ = fetch.parts.size();
  for (size_t place = 0; place < parts_; ++place) {
    Share& share = ShareOf(records.KeeperFor(fetch.parts[place].partition));
    share.parts->push_back(fetch.parts[place]);
    share.places.push_back(place);
  }
  is_over_ = fetch.max_wait <= Duration::zero();
  if (!is_over_) time_.Set(host_.clock.Now() + fetch.max_wait);
  std::vector<size_t> all;
  for (Share& share : shares_) {
    // One of them has its part of min_bytes as soon as all together have the whole.
    share.terms = {.rack = fetch.rack,
                   .isolation = fetch.isolation,
                   .min_bytes = fetch.min_bytes / shares_.size(),
                   .max_bytes = fetch.max_bytes * share.places.size() / parts_,
                   .goes_first = all.empty(),
                   .is_last = is_over_};
    all.push_back(all.size());
  }
  Ask(all);
}

Share& Gathering::ShareOf(const Keeper& keeper) {
  auto share = std::ranges::find(shares_, keeper.records,
                                 [](const Share& each) { return each.keeper.records; });
  return share == shares_.end() ? shares_.emplace_back(Share{.keeper = keeper}) : *share;
}

// Those who are here tell at once, and the last of them may bring the answer.
void Gathering::Ask(const std::vector<size_t>& whom) {
  for (size_t number : whom) shares_[number].is_asked = true;
  for (size_t number : whom) Send(number);
}

void Gathering::Send(size_t number) {
  Share& share = shares_[number];
  auto tell = [self = shared_from_this(), number,
               there = share.keeper.strand](KeptFetch::Report report) {
    host::CallOn(self->host_.strand, *there, *self,
                 [self, number, report = std::move(report)](Gathering& all) mutable {
                   all.Heard(number, std::move(report));
                 });
  };
  auto let_go = [home = &host_.strand, let_go = let_go_] { home->Post(let_go); };
  auto fetch = std::make_shared<KeptFetch>(*share.keeper.records, share.parts, share.terms,
                                           std::move(tell), std::move(let_go));
  auto before = std::exchange(share.fetch, fetch);
  host::CallOn(*share.keeper.strand, host_.strand, *share.keeper.records,
               [before = std::move(before), fetch = std::move(fetch)](KeptRecords&) {
                 if (auto waiting = before.lock()) waiting->Stop();
                 fetch->Begin();
               });
}

void Gathering::Heard(size_t number, KeptFetch::Report report) {
  Share& share = shares_[number];
  // It had yet to hear that it is to wait no more.
  if (!done_ || (report.waits && share.terms.is_last)) return;
  share.report = std::move(report);
  share.is_asked = false;
  Decide();
}

void Gathering::Decide() {
  if (!done_ || std::ranges::any_of(shares_, &Share::is_asked)) return;
  const bool all_wait =
      std::ranges::all_of(shares_, [](const Share& each) { return each.report.waits; });
  if (all_wait && !is_over_) return;
  const std::vector<size_t> more = WhoIsToRead();
  if (more.empty()) return Answer();
  for (size_t number : more) shares_[number].terms.is_last = true;
  Ask(more);
}

std::vector<size_t> Gathering::WhoIsToRead() {
  std::vector<size_t> unread;
  size_t bytes = 0;
  for (size_t number = 0; number < shares_.size(); ++number) {
    bytes += shares_[number].report.bytes;
    if (shares_[number].report.answers.empty()) unread.push_back(number);
  }
  if (!unread.empty() || bytes > 0) return unread;
  // What there is came to nothing only because others went first, who had nothing.
  auto next = std::ranges::find_if(
      shares_, [](const Share& each) { return each.report.has_more && !each.terms.goes_first; });
  if (next == shares_.end()) return {};
  next->terms.goes_first = true;
  return {static_cast<size_t>(next - shares_.begin())};
}

void Gathering::Answer() {
  time_.Set(Instant::Never());
  FetchAnswers answers(parts_);
  for (Share& share : shares_) {
    for (size_t i = 0; i < share.places.size(); ++i) {
      answers[share.places[i]] = std::move(share.report.answers[i]);
    }
    if (share.report.waits) Stop(share);
  }
  std::exchange(done_, nullptr)(std::move(answers));
}

void Gathering::Abandon() {
  if (!std::exchange(done_, nullptr)) return;
  time_.Set(Instant::Never());
  for (const Share& share : shares_) Stop(share);
}

void Gathering::Stop(const Share& share) {
  host::CallOn(*share.keeper.strand, host_.strand, *share.keeper.records,
               [fetch = share.fetch](KeptRecords&) {
                 if (auto waiting = fetch.lock()) waiting->Stop();
               });
}

}  // namespace

std::function<void()> FetchTogether(host::Host host, const Records& records, const Caller&,
                                    WideFetch fetch, Callback<void(FetchAnswers)> done,
                                    std::function<void()> let_go) {
  if (fetch.parts.empty()) {
    done({});
    return [] {};
  }
  // The last to hold it may be another shard.
  auto leave = [&strand = host.strand](Gathering* gone) {
    strand.Post([gone = std::unique_ptr<Gathering>(gone)] {});
  };
  std::shared_ptr<Gathering> all(new Gathering(host, std::move(done), std::move(let_go)), leave);
  all->Begin(records, fetch);
  return [weak = std::weak_ptr(all)] {
    if (auto waiting = weak.lock()) waiting->Abandon();
  };
}

}  // namespace weir::broker
