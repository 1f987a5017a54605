// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/partition_reader.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "storage/partition/words.h"

namespace weir::tier {
namespace {

// An idle stream is dropped when another needs its place, or after the longer of these times.
constexpr Duration kStreamIdleMin = std::chrono::milliseconds(10);
constexpr Duration kStreamIdleMax = std::chrono::seconds(10);
// A consumer sends the same last epoch with every fetch, for as long as it reads that epoch.
constexpr Duration kEpochEndLife = std::chrono::minutes(1);
constexpr Duration kEpochFailureLife = std::chrono::milliseconds(100);

}  // namespace

PartitionReader::PartitionReader(host::Host host, CachedObjects& objects, ReadAheadBudget& budget,
                                 PartitionKeys keys, std::function<void()> downloaded)
    : view_{.host = host, .objects = objects, .keys = keys},
      budget_(budget),
      notify_(host.strand, std::move(downloaded)),
      idle_timer_(host.strand, [this] { DropIdle(); }),
      search_(view_) {}

void PartitionReader::SetRemoteLog(std::shared_ptr<const metadata::RemoteLog> remote) {
  if (!remote) remote = std::make_shared<const metadata::RemoteLog>();
  Result<Root> root = DecodeRoot(remote->root);
  // Metadata that was recovered from an older copy can go back to other objects.
  const bool is_continued = remote->is_active && remote->generation >= view_.log->generation &&
                            root && view_.root && root->activated_at == view_.root->activated_at &&
                            remote->end >= view_.log->end;
  const bool has_replaced = is_continued && root->discard_count != view_.root->discard_count;
  view_.log = std::move(remote);
  view_.root = std::move(root);
  if (has_replaced) std::ranges::for_each(streams_, &ReadStream::Relist);
  if (is_continued) return;
  if (!streams_.empty()) notify_.Ask();
  streams_.clear();
  first_epoch_.reset();
  std::erase_if(epochs_, [](const auto& each) { return each.second.result.has_value(); });
}

// A stream that is already there is preferred to one that would leave its own reader behind.
ReadStream* PartitionReader::FindStream(Offset from) {
  auto found = std::ranges::find(streams_, from, &ReadStream::position);
  if (found == streams_.end()) {
    found = std::ranges::find_if(streams_, [from](const auto& each) { return each.Serves(from); });
  }
  return found == streams_.end() ? nullptr : &*found;
}

ReadStream* PartitionReader::OpenStream(Offset from) {
  if (streams_.size() == kStreamsMax) {
    const auto oldest = std::ranges::min_element(streams_, {}, [](const ReadStream& each) {
      return std::pair(each.is_waiting(), each.used_at());
    });
    // The reader of a stream that has just become ready may not have been told yet.
    if (oldest->is_waiting() || oldest->used_at() + kStreamIdleMin > view_.host.clock.Now()) {
      return nullptr;
    }
    streams_.erase(oldest);
  }
  DropIdleLater();
  return &streams_.emplace_back(view_, budget_, from, [this] { notify_.Ask(); });
}

bool PartitionReader::Prepare(Offset from) {
  ReadStream* stream = FindStream(from);
  if (stream == nullptr) stream = OpenStream(from);
  return stream == nullptr || stream->Prepare(from);
}

Result<partition::RemoteBatches> PartitionReader::Read(Offset from, Offset limit,
                                                       size_t max_bytes) {
  if (ReadStream* stream = FindStream(from)) return stream->Read(limit, max_bytes);
  return Fail(Error::Kind::kUnavailable, "it is being read at more than " +
                                             std::to_string(kStreamsMax) +
                                             " offsets at the same time; try again");
}

void PartitionReader::OffsetForTime(WallTime at, Callback<void(RemoteSearch::Timed)> done) {
  host::Spawn(search_.OffsetForTime(at), std::move(done));
}

void PartitionReader::SkipByTime(WallTime at, Offset from, Callback<void(Result<Offset>)> done) {
  host::Spawn(search_.SkipByTime(at, from), std::move(done));
}

void PartitionReader::FindFirstEpoch(Callback<void(Result<LeaderEpoch>)> done) {
  const Offset start = view_.log->start;
  if (first_epoch_ && first_epoch_->first == start) {
    return partition::AnswerLater<Result<LeaderEpoch>>(view_.host.strand, std::move(done),
                                                       first_epoch_->second);
  }
  host::Spawn<Result<LeaderEpoch>>(search_.FirstEpoch(), [this, start, done = std::move(done)](
                                                             Result<LeaderEpoch> epoch) mutable {
    if (epoch) first_epoch_ = {start, *epoch};
    done(std::move(epoch));
  });
}

void PartitionReader::FindEndOf(LeaderEpoch epoch, Callback<void(EpochEndResult)> done) {
  EpochSearch& search = SearchFor(epoch);
  if (!search.result) return search.waiters.push_back(std::move(done));
  partition::AnswerLater<EpochEndResult>(view_.host.strand, std::move(done), *search.result);
}

std::optional<PartitionReader::EpochEndResult> PartitionReader::KnownEndOf(LeaderEpoch epoch) {
  return SearchFor(epoch).result;
}

PartitionReader::EpochSearch& PartitionReader::SearchFor(LeaderEpoch epoch) {
  const Instant now = view_.host.clock.Now();
  const auto [entry, is_new] = epochs_.try_emplace(epoch);
  EpochSearch& search = entry->second;
  if (search.result && *search.result) search.expiry = now + kEpochEndLife;
  if (!is_new && now < search.expiry) return search;
  search = {};
  DropIdleLater();
  host::Spawn<EpochEndResult>(search_.EndOf(epoch), [this, &search](const EpochEndResult& end) {
    search.result = end;
    search.expiry = view_.host.clock.Now() + (end ? kEpochEndLife : kEpochFailureLife);
    for (auto& done : std::exchange(search.waiters, {})) done(end);
  });
  return search;
}

void PartitionReader::DropIdleLater() {
  if (std::exchange(is_timer_set_, true)) return;
  idle_timer_.Set(view_.host.clock.Now() + kStreamIdleMax / 2);
}

void PartitionReader::DropIdle() {
  is_timer_set_ = false;
  const Instant now = view_.host.clock.Now();
  streams_.remove_if([now](const ReadStream& each) {
    return !each.is_waiting() && now - each.used_at() >= kStreamIdleMax;
  });
  std::erase_if(epochs_, [now](const auto& each) { return each.second.expiry <= now; });
  if (!streams_.empty() || !epochs_.empty()) DropIdleLater();
}

}  // namespace weir::tier
