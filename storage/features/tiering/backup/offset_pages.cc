// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/backup/offset_pages.h"

#include <string>
#include <utility>

#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using node::v1::OffsetsCursor;

// Few enough for one commit, whatever the sizes of the group's id and of the metadata.
constexpr int kOffsetsPerEntry = 25;
constexpr size_t kOffsetBytes = 32;

class OffsetPage {
 public:
  explicit OffsetPage(size_t bytes) : bytes_max_(bytes) {}

  bool is_full() const { return bytes_ >= bytes_max_; }

  void Add(const std::string& group, bool is_share_group, const PartitionId& id, Offset offset,
           const std::string& metadata, bool is_mirrored) {
    auto& groups = *page_.mutable_groups();
    if (groups.empty() || groups.rbegin()->group_id() != group ||
        groups.rbegin()->is_share_group() != is_share_group ||
        groups.rbegin()->offsets_size() == kOffsetsPerEntry) {
      groups.Add()->set_group_id(group);
      groups.rbegin()->set_is_share_group(is_share_group);
      bytes_ += group.size();
    }
    node::v1::GroupOffsets::Offset& added = *groups.rbegin()->add_offsets();
    partition::PutId(id, &added);
    added.set_offset(offset.value());
    added.set_metadata(metadata);
    added.set_is_mirrored(is_mirrored);
    bytes_ += kOffsetBytes + metadata.size();
  }

  void EndBefore(const std::string& group, bool is_share_group, const std::string& topic,
                 int32_t partition) {
    OffsetsCursor& next = *page_.mutable_next();
    next.set_is_share_group(is_share_group);
    next.set_group_id(group);
    next.set_topic(topic);
    next.set_partition(partition);
  }

  bool has_ended() const { return page_.has_next(); }
  node::v1::ExportOffsetsResponse Take() && { return std::move(page_); }

 private:
  const size_t bytes_max_;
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
      page.Add(id, false, {*topic, PartitionIndex(name.index)}, committed.offset,
               committed.metadata, committed.mirrored_at.has_value());
    }
  }
}

void AddShareGroups(const coordinator::share::State& groups, const OffsetsCursor& from,
                    OffsetPage& page) {
  const PartitionId first{TopicId::FromBytes(from.topic()).value_or(TopicId()),
                          PartitionIndex(from.partition())};
  for (auto group = groups.LowerBound(from.group_id()); group != groups.end(); ++group) {
    const auto& [id, state] = *group;
    if (!state.exists()) continue;
    auto at = id == from.group_id() ? state.partitions.LowerBound(first) : state.partitions.begin();
    for (; at != state.partitions.end(); ++at) {
      const auto& [partition, stored] = *at;
      if (page.is_full()) {
        return page.EndBefore(id, true, partition.topic.ToBytes(), partition.index.value());
      }
      if (!stored.checkpoint || !stored.checkpoint->progress) continue;
      page.Add(id, true, partition, stored.checkpoint->progress->start_offset, "",
               stored.checkpoint->mirrored_at.has_value());
    }
  }
}

}  // namespace

node::v1::ExportOffsetsResponse PageOfOffsets(const coordinator::group::State& state,
                                              const metadata::Image& image,
                                              const OffsetsCursor& from, size_t bytes) {
  OffsetPage page(bytes);
  if (from.is_share_group()) {
    AddShareGroups(state.shares, from, page);
  } else {
    AddConsumerGroups(state.offsets, image, from, page);
    if (!page.has_ended()) AddShareGroups(state.shares, {}, page);
  }
  return std::move(page).Take();
}

}  // namespace weir::tier
