// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/group_offsets.h"

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/coordinator/group/records.h"

namespace weir::coordinator::group {
namespace {

// The records must fit into the batch of a rebalance.
constexpr size_t kSubscriptionBytesMax = 256 << 10;
constexpr size_t kSubscriptionRecordBytes = 80;

WallTime ExpiryOf(WallTime committed_at, int64_t retention_ms) {
  const int64_t from_ms = std::max<int64_t>(committed_at.ms, 0);
  return {from_ms + std::clamp<int64_t>(retention_ms, 0, INT64_MAX - from_ms)};
}

}  // namespace

Verdicts GroupOffsets::Write(const Commit& commit) {
  if (commit.producer) turn_.WriteFor(*commit.producer);
  Verdicts verdicts;
  for (auto [partition, offset] : commit.offsets) {
    const auto id = partition.IdIn(turn_.image);
    if (!id) {
      verdicts.push_back(ErrorCode::kUnknownTopicOrPartition);
    } else if (offset.metadata.size() > turn_.config.offset_metadata_max) {
      verdicts.push_back(ErrorCode::kOffsetMetadataTooLarge);
    } else {
      offset.at = turn_.wall;
      if (commit.retention_ms) offset.expires_at = ExpiryOf(turn_.wall, *commit.retention_ms);
      if (offset.topic.is_nil()) offset.topic = id->topic;
      turn_.Write(OffsetRecord(group_, partition, &offset));
      verdicts.push_back(ErrorCode::kNone);
    }
  }
  RememberSubscriptions(commit.subscriptions);
  return verdicts;
}

Verdicts GroupOffsets::Copy(const MirroredOffsets& copy) {
  const std::set<TopicPartition> pending = Pending();
  const Offsets before = committed();
  // The source expires a group that has moved here, which still needs its quiet partitions'
  // offsets.
  const State& state = turn_.state();
  const bool was_used =
      state.classic.Contains(group_) || state.consumers.Contains(group_) ||
      state.streams.Contains(group_) || !pending.empty() ||
      std::ranges::any_of(before, [](const auto& each) { return !each.second.mirrored_at; });
  auto write = [&](const MirroredOffsets::Entry& entry) {
    const metadata::Topic* topic = turn_.image.topics.Find(entry.partition.topic);
    if (topic == nullptr) return ErrorCode::kUnknownTopicId;
    const TopicPartition partition{topic->name, entry.partition.index.value()};
    const Committed* stored = before.Find(partition);
    if (stored != nullptr && !IsOfLivingTopic(partition, *stored)) stored = nullptr;
    OffsetOrigin origin;
    if (stored != nullptr) origin.mirrored_at = stored->mirrored_at;
    if (stored != nullptr && !origin.mirrored_at) origin.claimed_at = stored->at;
    if (pending.contains(partition)) origin.claimed_at = WallTime{INT64_MAX};
    const ErrorCode verdict = CheckCopy(turn_, copy, entry.partition, origin);
    if (verdict != ErrorCode::kNone) return verdict;
    const bool is_unchanged = IsErasable(turn_.image, entry.partition, origin) &&
                              stored->offset == entry.offset && stored->metadata == entry.metadata;
    if (is_unchanged && !copy.is_last) return verdict;
    if (entry.offset == MirroredOffsets::kErased) {
      if (!was_used && IsErasable(turn_.image, entry.partition, origin))
        turn_.Write(OffsetRecord(group_, partition, nullptr));
      return verdict;
    }
    if (copy.only_lowers) {
      if (stored == nullptr || stored->offset <= entry.offset) return verdict;
      Committed lowered = *stored;
      lowered.offset = entry.offset;
      lowered.leader_epoch = kNoLeaderEpoch;
      turn_.Write(OffsetRecord(group_, partition, &lowered));
      return verdict;
    }
    // A Java consumer reads nothing while its offset's epoch is above the partition's, so the
    // offset gets none.
    const Committed offset{.offset = entry.offset,
                           .metadata = entry.metadata,
                           .at = turn_.wall,
                           .topic = topic->id,
                           .mirrored_at = copy.read_at};
    turn_.Write(OffsetRecord(group_, partition, &offset));
    return verdict;
  };
  Verdicts verdicts;
  for (const MirroredOffsets::Entry& entry : copy.entries) verdicts.push_back(write(entry));
  return verdicts;
}

// A group that only loses a topic keeps that subscription, because its reader may have crashed.
void GroupOffsets::Subscribe(const std::set<std::string>& topics) {
  if (!RememberSubscriptions(topics)) return;
  // The others expire.
  size_t left =
      kSubscriptionBytesMax / (group_.size() + metadata::kTopicNameMax + kSubscriptionRecordBytes);
  const Offsets offsets = committed();
  for (const auto& [key, offset] : offsets) {
    if (key.index != kSubscriptionIndex || topics.contains(key.topic)) continue;
    turn_.Write(OffsetRecord(group_, key, nullptr));
    if (--left == 0) return;
  }
}

bool GroupOffsets::RememberSubscriptions(const std::set<std::string>& topics) {
  std::vector<Record> records;
  size_t bytes = 0;
  for (const std::string& topic : topics) {
    const TopicId* id = turn_.image.topic_ids.Find(topic);
    const TopicPartition key{topic, kSubscriptionIndex};
    if (id == nullptr || At(committed(), key).topic == *id || HasOffsetIn(topic)) continue;
    bytes += group_.size() + topic.size() + kSubscriptionRecordBytes;
    // A later rebalance writes the rest.
    if (bytes > kSubscriptionBytesMax) break;
    const Committed subscription{.at = turn_.wall, .topic = *id};
    records.push_back(OffsetRecord(group_, key, &subscription));
  }
  for (Record& record : records) turn_.Write(std::move(record));
  return !records.empty();
}

std::vector<FetchedOffset> GroupOffsets::Read(const FetchOffsets& fetch) {
  std::set<TopicPartition> unstable;
  if (fetch.wants_stable && !PLANTED_BUG("group: unstable offsets are told")) unstable = Pending();
  std::vector<FetchedOffset> all;
  std::set<TopicPartition> told;
  auto tell = [&](const TopicPartition& partition, const Committed& offset) {
    const bool is_unstable = unstable.contains(partition);
    const bool counts = !is_unstable && IsOfLivingTopic(partition, offset);
    all.push_back({partition, counts ? offset : Committed{.topic = offset.topic}, is_unstable});
    // A few bytes that name it again and again must not get kilobytes each.
    if (!offset.metadata.empty() && !told.insert(partition).second) {
      std::string().swap(all.back().committed.metadata);
    }
  };
  if (fetch.partitions) {
    for (const TopicPartition& each : *fetch.partitions) tell(each, At(committed(), each));
  } else {
    for (const auto& [partition, offset] : committed()) {
      if (partition.index == kSubscriptionIndex && !fetch.wants_subscriptions) continue;
      if (IsOfLivingTopic(partition, offset)) tell(partition, offset);
    }
  }
  // A coordinator that was deposed and has not heard of it commits nothing, not even the tombstone
  // of what never was: so nobody begins to read at an offset that is out of date.
  if (fetch.wants_stable) turn_.Write(OffsetRecord(group_, {}, nullptr));
  return all;
}

Verdicts GroupOffsets::Erase(const DeleteOffsets& erase, const std::set<std::string>& subscribed) {
  std::set<TopicPartition> left = All();
  const auto erase_key = [&](const TopicPartition& key) {
    if (!erase.validate_only && left.erase(key) > 0)
      turn_.Write(OffsetRecord(group_, key, nullptr));
  };
  std::map<std::string, std::set<int32_t>> named;
  Verdicts verdicts;
  for (const TopicPartition& partition : erase.partitions) {
    if (!partition.IdIn(turn_.image)) {
      verdicts.push_back(ErrorCode::kUnknownTopicOrPartition);
    } else if (subscribed.contains(partition.topic)) {
      verdicts.push_back(ErrorCode::kGroupSubscribedToTopic);
    } else {
      erase_key(partition);
      named[partition.topic].insert(partition.index);
      verdicts.push_back(ErrorCode::kNone);
    }
  }
  for (const auto& [topic, indexes] : named) {
    const int32_t count = turn_.image.PartitionCount(*turn_.image.topic_ids.Find(topic));
    if (std::ssize(indexes) == count) erase_key({topic, kSubscriptionIndex});
  }
  return verdicts;
}

std::set<TopicPartition> GroupOffsets::All() {
  std::set<TopicPartition> all = Pending();
  for (const auto& [partition, offset] : committed()) all.insert(partition);
  return all;
}

void GroupOffsets::EraseAll() {
  for (const TopicPartition& each : All()) turn_.Write(OffsetRecord(group_, each, nullptr));
}

void GroupOffsets::Expire(const std::set<std::string>& subscribed, WallTime group_changed_at) {
  // The others go the next time.
  int left = 10'000;
  const std::set<TopicPartition> pending = Pending();
  for (const auto& [partition, offset] : committed()) {
    if (offset.mirrored_at && turn_.image.IsMirrored(offset.topic)) {
      if (pending.contains(partition) || !IsDueForRenewal(offset)) continue;
      Committed renewed = offset;
      renewed.at = turn_.wall;
      turn_.Write(OffsetRecord(group_, partition, &renewed));
      if (--left == 0) return;
      continue;
    }
    const WallTime expires_at = offset.expires_at.value_or(
        ExpiryOf(std::max(offset.at, group_changed_at), turn_.config.offsets_retention_ms));
    const bool is_old = (turn_.is_wall_agreed && turn_.wall >= expires_at &&
                         !subscribed.contains(partition.topic)) ||
                        (partition.index == kSubscriptionIndex && HasOffsetIn(partition.topic));
    if (pending.contains(partition) || (!is_old && IsOfLivingTopic(partition, offset))) continue;
    turn_.Write(OffsetRecord(group_, partition, nullptr));
    if (--left == 0) return;
  }
}

// After a failover it then has most of its retention time left, even if the mirror is deleted.
bool GroupOffsets::IsDueForRenewal(const Committed& offset) const {
  constexpr int64_t kRetentionParts = 8;
  return turn_.is_wall_agreed &&
         turn_.wall >= ExpiryOf(offset.at, turn_.config.offsets_retention_ms / kRetentionParts);
}

std::set<TopicPartition> GroupOffsets::Pending() {
  std::set<TopicPartition> all;
  for (const auto& [producer, groups] : turn_.state().pending) {
    for (const auto& [partition, offset] : At(groups, group_)) all.insert(partition);
  }
  return all;
}

bool GroupOffsets::HasOffsetIn(const std::string& topic) {
  const Offsets& offsets = committed();
  for (auto at = offsets.LowerBound({topic, 0}); at != offsets.end() && at->first.topic == topic;
       ++at) {
    if (at->second.offset >= Offset(0) && IsOfLivingTopic(at->first, at->second)) return true;
  }
  return false;
}

bool GroupOffsets::IsOfLivingTopic(const TopicPartition& partition, const Committed& offset) const {
  // A quorum recovery can take back a partition of a topic that stays.
  const bool is_subscription = partition.index == kSubscriptionIndex;
  const auto id =
      (is_subscription ? TopicPartition{partition.topic, 0} : partition).IdIn(turn_.image);
  return id && (offset.topic.is_nil() || offset.topic == id->topic);
}

}  // namespace weir::coordinator::group
