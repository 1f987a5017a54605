// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/offset_pages.h"

#include <cstdint>
#include <string>
#include <utility>

#include "storage/coordinator/share_summary.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using node::v1::GroupOffsets;
using node::v1::OffsetsCursor;

// Few enough for one commit, whatever the sizes of the group's id and of the metadata.
constexpr int kOffsetsPerEntry = 25;
constexpr int kStatePagesPerEntry = 32;
constexpr size_t kOffsetBytes = 32;

// What the offsets of one entry have in common.
struct Owner {
  const std::string& group;
  bool is_share_group = false;
  bool never_expires = false;
};

class OffsetPage {
 public:
  explicit OffsetPage(size_t bytes) : bytes_max_(bytes) {}

  bool is_full() const { return bytes_ >= bytes_max_; }

  void Add(const Owner& owner, const PartitionId& id, Offset offset, const std::string& metadata,
           bool is_mirrored, LeaderEpoch epoch = kNoLeaderEpoch) {
    GroupOffsets::Offset& added = *EntryFor(owner).add_offsets();
    partition::PutId(id, &added);
    added.set_offset(offset.value());
    added.set_metadata(metadata);
    added.set_is_mirrored(is_mirrored);
    if (epoch != kNoLeaderEpoch) added.set_leader_epoch(epoch.value());
    bytes_ += kOffsetBytes + metadata.size();
  }

  void AddTopic(const Owner& owner, const std::string& name) {
    EntryFor(owner).add_read_topics(name);
    bytes_ += name.size();
  }

  // With the pages from `first` on that fit into an entry. Returns the index of the next one, or 0.
  int64_t AddState(const Owner& owner, const PartitionId& id,
                   const coordinator::share::Progress& progress,
                   const PersistentMap<int64_t, std::string>& pages, int64_t first) {
    GroupOffsets::QueueState& added = *EntryFor(owner).add_states();
    partition::PutId(id, &added);
    coordinator::PutShareProgress(progress, added.mutable_summary());
    bytes_ += 2 * kOffsetBytes;
    for (auto page = pages.LowerBound(first); page != pages.end(); ++page) {
      if (entry_pages_ == kStatePagesPerEntry) return page->first;
      ++entry_pages_;
      node::v1::SharePage& copy = *added.add_pages();
      copy.set_index(page->first);
      copy.set_records(page->second);
      bytes_ += kOffsetBytes + page->second.size();
    }
    return 0;
  }

  void EndBefore(const std::string& group, bool is_share_group, const std::string& topic,
                 int32_t partition, int64_t state_page = 0) {
    OffsetsCursor& next = *page_.mutable_next();
    next.set_is_share_group(is_share_group);
    next.set_group_id(group);
    next.set_topic(topic);
    next.set_partition(partition);
    next.set_state_page(state_page);
  }

  bool has_ended() const { return page_.has_next(); }
  node::v1::ExportOffsetsResponse Take() && { return std::move(page_); }

 private:
  GroupOffsets& EntryFor(const Owner& owner) {
    auto& entries = *page_.mutable_groups();
    if (!entries.empty()) {
      GroupOffsets& last = *entries.rbegin();
      const bool has_room =
          last.offsets_size() + last.states_size() + last.read_topics_size() < kOffsetsPerEntry &&
          entry_pages_ < kStatePagesPerEntry;
      if (has_room && last.group_id() == owner.group &&
          last.is_share_group() == owner.is_share_group &&
          last.never_expires() == owner.never_expires) {
        return last;
      }
    }
    GroupOffsets& added = *entries.Add();
    added.set_group_id(owner.group);
    added.set_is_share_group(owner.is_share_group);
    added.set_never_expires(owner.never_expires);
    bytes_ += owner.group.size();
    entry_pages_ = 0;
    return added;
  }

  const size_t bytes_max_;
  int entry_pages_ = 0;
  size_t bytes_ = 0;
  node::v1::ExportOffsetsResponse page_;
};

void AddConsumerGroups(const coordinator::group::OffsetsByGroup& groups,
                       const metadata::Image& image, const OffsetsCursor& from, OffsetPage& page) {
  for (auto group = groups.LowerBound(from.group_id()); group != groups.end(); ++group) {
    const auto& [id, offsets] = *group;
    auto at = id == from.group_id() ? offsets.LowerBound({from.topic(), from.partition()})
                                    : offsets.begin();
    for (; at != offsets.end(); ++at) {
      const auto& [name, committed] = *at;
      if (page.is_full()) return page.EndBefore(id, false, name.topic, name.index);
      // Its own topic id counts even where the image has a later topic of that name.
      const TopicId* topic =
          committed.topic.is_nil() ? image.topic_ids.Find(name.topic) : &committed.topic;
      if (topic == nullptr) continue;
      if (name.index == coordinator::group::kSubscriptionIndex) {
        if (image.topics.Contains(*topic)) page.AddTopic({id, false, false}, name.topic);
        continue;
      }
      const bool never_expires = committed.expires_at == WallTime{INT64_MAX};
      page.Add({id, false, never_expires}, {*topic, PartitionIndex(name.index)}, committed.offset,
               committed.metadata, committed.mirrored_at.has_value(), committed.leader_epoch);
    }
  }
}

void AddShareGroups(const coordinator::share::State& groups, const OffsetsCursor& from,
                    bool with_states, OffsetPage& page) {
  const PartitionId first{TopicId::FromBytes(from.topic()).value_or(TopicId()),
                          PartitionIndex(from.partition())};
  for (auto group = groups.LowerBound(from.group_id()); group != groups.end(); ++group) {
    const auto& [id, state] = *group;
    if (!state.exists()) continue;
    if (id != from.group_id() || from.topic().empty()) {
      if (page.is_full()) return page.EndBefore(id, true, "", 0);
      for (const auto& [name, is_read] : state.topics) page.AddTopic({id, true}, name);
    }
    auto at = id == from.group_id() ? state.partitions.LowerBound(first) : state.partitions.begin();
    for (; at != state.partitions.end(); ++at) {
      const auto& [partition, stored] = *at;
      if (!stored.checkpoint || !stored.checkpoint->progress) continue;
      const coordinator::share::Progress& progress = *stored.checkpoint->progress;
      const bool has_state = with_states && !stored.checkpoint->is_reset &&
                             (progress.frontier > progress.start_offset ||
                              progress.dead_letter_count > 0 || progress.expired_count > 0);
      int64_t next = id == from.group_id() && partition == first ? from.state_page() : 0;
      do {
        if (page.is_full()) {
          return page.EndBefore(id, true, partition.topic.ToBytes(), partition.index.value(), next);
        }
        if (next == 0) {
          page.Add({id, true}, partition, progress.start_offset, "",
                   stored.checkpoint->mirrored_at.has_value());
        }
        next = has_state ? page.AddState({id, true}, partition, progress, stored.pages, next) : 0;
      } while (next > 0);
    }
  }
}

}  // namespace

node::v1::ExportOffsetsResponse PageOfOffsets(const coordinator::group::State& state,
                                              const metadata::Image& image,
                                              const OffsetsCursor& from, size_t bytes,
                                              bool with_states) {
  OffsetPage page(bytes);
  if (from.is_share_group()) {
    AddShareGroups(state.shares, from, with_states, page);
  } else {
    AddConsumerGroups(state.offsets, image, from, page);
    if (!page.has_ended()) AddShareGroups(state.shares, {}, with_states, page);
  }
  return std::move(page).Take();
}

}  // namespace weir::tier
