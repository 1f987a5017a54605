// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/replica/log_follower.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "common/host/work.h"
#include "common/metadata/topic_config.h"

namespace weir::registry {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kReadWait{5'000};
constexpr Duration kReadRetryMin = milliseconds(20);
constexpr Duration kReadRetryMax = milliseconds(500);
constexpr size_t kReadBytes = 1 << 20;
// More is applied on a work thread.
constexpr size_t kOnStrandBytesMax = 16 << 10;

// Compaction removes a tombstone after delete.retention.ms, whether or not all nodes have read it.
bool MayHaveMissedTombstones(const metadata::Image& image, const TopicId& topic, Duration silence) {
  const int64_t retention_ms = metadata::TopicConfigOf(image, topic).delete_retention_ms;
  const int64_t silence_ms = std::chrono::duration_cast<milliseconds>(silence).count();
  return silence_ms > std::max(retention_ms / 2, 2 * kReadWait.count());
}

host::Task<Answer<bool>> HasDiverged(const storage::ShardCore* core, PartitionId id,
                                     Position from) {
  if (from.epoch == kNoLeaderEpoch) co_return false;
  using End = Answer<std::optional<log::LeaderEpochs::EpochEnd>>;
  const End found = co_await host::Await<End>([&](auto done) {
    core->records->EndOf({}, id, from.epoch,
                         host::Homebound(core->host.strand, Callback<void(End)>(std::move(done))));
  });
  if (!found) co_return std::unexpected(found.error());
  const auto& end = *found;
  if (!end) co_return Refuse(ErrorCode::kUnknownLeaderEpoch, "the leader's epoch is outdated");
  co_return end->epoch != from.epoch || end->end < from.offset;
}

}  // namespace

void LogFollower::ImageChanged() {
  const std::optional<LogLeader> leader = LogLeaderOf(core_.image());
  if (leader == std::exchange(leader_, leader)) return;
  ++generation_;
  const TopicId topic = leader ? leader->partition.topic : TopicId();
  if (topic != snapshot_.position.topic) {
    StartOver(topic);
    failure_.Clear();
    publish_(nullptr);
  }
  if (leader) host::Spawn(Follow(generation_, leader->node));
}

void LogFollower::StartOver(TopicId topic) {
  snapshot_ = {.state = {}, .position = {.topic = topic}};
  snapshot_.state.defers_digests = true;
  is_published_ = false;
}

host::Task<void> LogFollower::Follow(uint64_t generation, NodeId leader) {
  while (generation == generation_) {
    const Answer<void> read = co_await ReadOnce(generation, leader);
    if (generation != generation_) break;
    if (read) {
      failure_.Clear();
      continue;
    }
    failure_.Fail(read.error(), core_.host.clock.Now(), kReadRetryMin, kReadRetryMax);
    co_await host::SleepUntil(core_.host.strand, failure_.retry_at(), &lifetime_);
  }
}

host::Task<Answer<void>> LogFollower::ReadOnce(uint64_t generation, NodeId leader) {
  if (leader == kNoNode) co_return Refuse(ErrorCode::kLeaderNotAvailable, "it has no leader");
  node::v1::ReadSchemaLogRequest request;
  *request.mutable_from() = MessageOf(snapshot_.position);
  if (is_published_) request.set_max_wait_ms(static_cast<int32_t>(kReadWait.count()));
  auto read = co_await host::Await<Answer<node::v1::ReadSchemaLogResponse>>([&](auto done) {
    core_.peers->Ask(leader, node::v1::SchemaLog::kRead, request, lifetime_.Bind(std::move(done)),
                     kReadWait + coordinator::Peers::kPatience);
  });
  if (generation != generation_) co_return Answer<void>();
  if (!read) co_return std::unexpected(read.error());

  const Instant now = core_.host.clock.Now();
  const Duration silence = now - std::exchange(last_read_at_, now);
  const Position position = snapshot_.position;
  if (position.offset > Offset(0) &&
      (read->has_diverged() || MayHaveMissedTombstones(core_.image(), position.topic, silence))) {
    LOG(INFO) << "reading " << metadata::kSchemasTopic << " again from its start";
    StartOver(position.topic);
    co_return Answer<void>();
  }

  const Bytes batches = Bytes::FromString(std::move(*read->mutable_batches()));
  const Offset next = std::max(position.offset, Offset(read->next_offset()));
  const bool is_at_end = next >= Offset(read->high_watermark());
  // Maps that nothing shares change in place, so the first reading keeps no copy. If it is
  // interrupted here, it starts over.
  Snapshot before = snapshot_;
  if (!is_published_) StartOver(position.topic);
  auto advance = [before = std::move(before), batches, is_at_end]() mutable {
    Answer<Snapshot> after = Advanced(std::move(before), batches);
    if (after && is_at_end) IndexDigests(after->state);
    return after;
  };
  Answer<Snapshot> advanced;
  if (is_published_ && batches.size() <= kOnStrandBytesMax) {
    advanced = advance();
  } else {
    advanced = co_await host::Computed(core_.host.work, std::move(advance));
    if (generation != generation_) co_return Answer<void>();
  }
  if (!advanced) co_return std::unexpected(advanced.error());
  snapshot_ = *std::move(advanced);
  snapshot_.position.offset = std::max(snapshot_.position.offset, next);
  if (is_at_end && (!is_published_ || snapshot_.position.offset != position.offset)) {
    is_published_ = true;
    publish_(std::make_shared<const Snapshot>(snapshot_));
  }
  co_return Answer<void>();
}

host::Task<Answer<node::v1::ReadSchemaLogResponse>> ServeRead(
    const storage::ShardCore* core, node::v1::ReadSchemaLogRequest request) {
  const Position from = PositionOf(request.from());
  const std::optional<LogLeader> leader = LogLeaderOf(core->image());
  if (!leader || leader->partition.topic != from.topic || from.offset < Offset(0)) {
    co_return Refuse(ErrorCode::kUnknownTopicId, "the leader does not know that log yet");
  }
  node::v1::ReadSchemaLogResponse response;
  const Answer<bool> has_diverged = co_await HasDiverged(core, leader->partition, from);
  if (!has_diverged) co_return std::unexpected(has_diverged.error());
  response.set_has_diverged(*has_diverged);
  if (*has_diverged) co_return response;

  const storage::LeaderRecords records(core->host.strand, *core->records);
  // This fails until a new leader knows its high watermark, which the caller takes for the end.
  const auto offsets = co_await records.Offsets(leader->partition);
  if (!offsets) co_return std::unexpected(offsets.error());
  const auto wait = std::clamp(milliseconds(request.max_wait_ms()), milliseconds(0), kReadWait);
  const auto fetched =
      co_await records.FetchUncounted({.partition = leader->partition,
                                       .offset = std::max(from.offset, offsets->log_start),
                                       .max_bytes = kReadBytes,
                                       .max_wait = wait});
  if (!fetched) co_return std::unexpected(fetched.error());
  for (const Bytes& piece : fetched->records) response.mutable_batches()->append(piece.view());
  response.set_next_offset(fetched->next.value());
  response.set_high_watermark(fetched->high_watermark.value());
  co_return response;
}

}  // namespace weir::registry
