// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/feeds.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "common/base/planted_bug.h"

namespace weir::partition {
namespace {

// With a checkpoint from before a deletion, the deleted segments look like a corrupt front.
bool MayHaveLostStart(const log::Log& log) {
  return log.has_lost_start() ||
         (!log.damages().empty() && log.damages().front().from <= log.start());
}

}  // namespace

std::optional<Feeds::Wanted> Feeds::CompareTail(replica::FollowRequest& request) {
  if (!replica_.stands() || !replica_.rules->leads() ||
      replica_.rules->assignment().leader_epoch != request.leader_epoch) {
    return std::nullopt;
  }
  log::Log* log = replica_.log.get();
  const Offset unconfirmed = replica_.unconfirmed_from();
  if (unconfirmed < std::min({log->end(), request.offset, request.described_from}) &&
      !PLANTED_BUG("tails: the leader does not ask")) {
    return Wanted{unconfirmed, log->end()};
  }
  const auto& theirs = request.fingerprints;
  if (theirs.empty()) return std::nullopt;
  const auto* ours = replica_.fingerprints.Find(log, theirs.front().base, request.offset);
  if (ours == nullptr) return Wanted();
  request.comparison =
      replica::Compare({*ours, unconfirmed}, {theirs, request.unconfirmed_from, request.offset});
  return std::nullopt;
}

bool Feeds::YieldsTo(const replica::FollowRequest& request) {
  if (!replica_.stands() || replica_.is_handing_over) return false;
  replica::Replica& rules = *replica_.rules;
  const bool yields = rules.YieldsTo(request, replica_.Now());
  if (!replica_.leading || !rules.serves()) replica_.settle();
  return yields;
}

replica::FollowAnswer Feeds::Follow(const replica::FollowRequest& request,
                                    const std::shared_ptr<FeedEvents>& feed) {
  if (!replica_.leading) return replica::Refused{ErrorCode::kNotLeaderOrFollower};
  // Whatever the answer, the node has turned to this feed.
  if (auto earlier = feeds_.extract(request.node); !earlier.empty()) {
    auto held = earlier.mapped().lock();
    if (held && held != feed) held->OnStopped();
  }
  // A leader that is replaced already must not truncate a follower that has got more than itself.
  const replica::Positions own = replica_.positions();
  if (replica_.is_handing_over &&
      std::pair(request.last_epoch, request.offset) > std::pair(own.last_epoch, own.end)) {
    return replica::Refused{ErrorCode::kNotLeaderOrFollower};
  }
  replica::FollowAnswer answer =
      replica_.rules->FollowerFollows(request, replica_.log->epochs(), replica_.Now());
  if (std::holds_alternative<replica::Accepted>(answer)) {
    feeds_[request.node] = feed;
    replica_.fingerprints.Clear();
    heard_at_ = replica_.Now();
    // The log start offset of a tiered partition is in the metadata.
    if (MayHaveLostStart(*replica_.log) && !replica_.remote_log() && request.start > own.start) {
      replica_.log->DeleteBefore(std::min(request.start, own.written), [](const Result<void>&) {});
    }
  }
  replica_.settle();
  return answer;
}

void Feeds::Acked(NodeId node, const FeedEvents* feed, const Ack& ack) {
  auto known = feeds_.find(node);
  if (!replica_.leading || known == feeds_.end() || known->second.lock().get() != feed) return;
  heard_at_ = replica_.Now();
  replica_.rules->FollowerStartsAt(node, ack.log_start);
  replica_.rules->FollowerIsCleanTo(node, ack.clean_end);
  replica_.rules->FollowerIsCorruptTo(node, ack.corrupt_end);
  replica_.rules->FollowerAcked(node, ack.appended, ack.flushed, replica_.Now());
  replica_.settle();
}

void Feeds::Unfollow(NodeId node, const FeedEvents* feed, replica::UnfollowReason reason) {
  auto known = feeds_.find(node);
  if (known == feeds_.end() || known->second.lock().get() != feed) return;
  feeds_.erase(known);
  replica_.rules->FollowerGone(node, replica_.Now(), reason);
  replica_.settle();
}

void Feeds::Stop() {
  for (auto& [node, feed] : std::exchange(feeds_, {})) {
    if (auto held = feed.lock()) held->OnStopped();
  }
}

int64_t Feeds::QueueProgress(const std::set<NodeId>& nodes) const {
  int64_t sum = 0;
  for (const auto& [node, feed] : feeds_) {
    if (const auto held = feed.lock(); held && nodes.contains(node)) sum += held->QueueProgress();
  }
  return sum;
}

bool Feeds::HasFrom(Offset offset) const {
  return offset < replica_.log->written() || replica_.unwritten.Has(offset);
}

std::optional<log::Batches> Feeds::InMemory(Offset offset, size_t max_bytes) const {
  if (auto unwritten = replica_.unwritten.From(offset, max_bytes)) return unwritten;
  return replica_.log->ReadRecent(offset, replica_.log->written(), max_bytes);
}

void Feeds::Read(Offset offset, size_t max_bytes, Callback<void(Result<Bytes>)> done) {
  CHECK(replica_.log);
  replica_.log->Read(offset, replica_.log->written(), max_bytes, std::move(done));
}

// A feed that is told may end, and leave the map.
void Feeds::TellAll(void (FeedEvents::*event)()) {
  for (auto next = feeds_.begin(); next != feeds_.end();) {
    const NodeId node = next->first;
    if (const auto feed = next->second.lock()) (*feed.*event)();
    next = feeds_.upper_bound(node);
  }
}

}  // namespace weir::partition
