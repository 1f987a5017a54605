// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/groups/offset_sync.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/internal_topics.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/groups/core/offset_requests.h"
#include "storage/features/mirroring/groups/local_groups.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/source/groups.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using kafka::client::ClusterMetadata;
using OffsetRequests = std::map<NodeId, std::vector<node::v1::CopyOffsetsRequest>>;

// A pass writes what it has read once it has this many offsets.
constexpr size_t kBufferedOffsetsMax = 20'000;
constexpr size_t kGroupNameBytesMax = 200;
// Finding the offsets that the source has deleted takes a call to each coordinator partition.
constexpr Duration kSweepInterval = std::chrono::seconds(10);

std::string AboutGroup(const std::string& group, const std::string& what) {
  return "the offsets of group " + Excerpt(group, kGroupNameBytesMax) + " are not copied: " + what;
}

std::vector<std::pair<NodeId, LeaderEpoch>> CoordinatorsOf(const ClusterMetadata& source) {
  std::vector<std::pair<NodeId, LeaderEpoch>> leaders;
  if (const auto topic = source.topics.find(metadata::kOffsetsTopic);
      topic != source.topics.end()) {
    for (const auto& each : topic->second.partitions) {
      leaders.emplace_back(each.leader, each.leader_epoch);
    }
  }
  return leaders;
}

host::Task<Answer<void>> EnsureOffsetsTopic(const storage::ShardCore* core) {
  if (core->image().TopicNamed(metadata::kOffsetsTopic) != nullptr) co_return Answer<void>();
  co_return co_await host::Await<Answer<void>>([core](auto done) {
    core->internal_topics->Ensure(metadata::kOffsetsTopic, std::move(done));
  });
}

}  // namespace

class OffsetSync::Pass {
 public:
  Pass(const OffsetSync& sync, const std::vector<TopicId>& topics, bool is_last,
       std::map<PartitionId, Offset> ends = {})
      : scope_(sync.scope_),
        snapshot_(sync.snapshot_),
        held_(sync.held_),
        is_last_(is_last),
        ends_(std::move(ends)) {
    for (const TopicId& id : topics) {
      if (IsCopied(id)) topics_.emplace(scope_.image().topics.Find(id)->name, id);
    }
  }

  host::Task<CopiedGroups> Run(bool sweeps) {
    if (topics_.empty()) co_return result_;
    std::vector<SourceGroup> groups = co_await List();
    if (std::ranges::any_of(groups, &SourceGroup::is_share_group))
      result_.left_out.emplace("",
                               "the settings of queues are not copied, nor which records they have "
                               "finished beyond their start offsets");
    if (sweeps && result_.is_complete) co_await AddUnlisted(&groups);
    for (auto first = groups.begin(); first != groups.end();) {
      const auto last = first + std::min<ptrdiff_t>(groups.end() - first, kOffsetsPageGroups);
      co_await Read(std::vector<SourceGroup>(first, last));
      first = last;
      if (first == groups.end() || buffered_count_ >= kBufferedOffsetsMax) co_await Flush();
    }
    if (!is_last_ && result_.is_complete) snapshot_.KeepGroups(remembered_);
    co_return std::move(result_);
  }

 private:
  bool IsCopied(const TopicId& id) const {
    return coordinator::IsCopiedBy(scope_.image(), scope_.link().name, {id, PartitionIndex(0)});
  }

  void Fail(Problem problem) {
    result_.is_complete = false;
    if (!result_.problem) result_.problem = std::move(problem);
  }

  void FailGroup(const std::string& group, const Refusal& error) {
    Problem problem = SourceProblem({error.code, AboutGroup(group, error.message)});
    if (error.code != ErrorCode::kGroupAuthorizationFailed) return Fail(std::move(problem));
    result_.left_out.emplace(group, error.message);
    problem.next_step =
        "grant DESCRIBE on the group at the source, or exclude it with weir mirror "
        "update " +
        scope_.link().name;
    if (!result_.problem) result_.problem = std::move(problem);
  }

  host::Task<std::vector<SourceGroup>> List() {
    // Other passes do not ask for it, because a source logs each denial.
    std::vector<std::string> asked;
    if (is_last_) asked.emplace_back(metadata::kOffsetsTopic);
    const auto before = co_await scope_.Wait(scope_.client().Metadata(asked));
    if (!before) {
      Fail(SourceProblem(before.error()));
      co_return std::vector<SourceGroup>();
    }
    if (!(*before)->brokers.empty()) any_broker_ = (*before)->brokers.begin()->second;
    GroupListing listing =
        co_await scope_.Wait(ListSourceGroups(scope_.client(), *before, scope_.link().spec));
    if (listing.error) Fail(SourceProblem(*listing.error));
    if (!is_last_) co_return std::move(listing.groups);
    // A group whose coordinator moves meanwhile may be listed by neither broker.
    const auto after = co_await scope_.Wait(scope_.client().Metadata(asked));
    if (!after) {
      Fail(SourceProblem(after.error()));
    } else if (CoordinatorsOf(**before) != CoordinatorsOf(**after)) {
      Fail({Causes::CAUSE_SOURCE_UNAVAILABLE, "the source's group coordinators are moving"});
    }
    co_return std::move(listing.groups);
  }

  // A listing also leaves out the groups that the mirror may not describe, so each is asked for.
  host::Task<void> AddUnlisted(std::vector<SourceGroup>* groups) {
    std::set<TopicId> topics;
    for (const auto& [name, id] : topics_) topics.insert(id);
    auto local = co_await scope_.Wait(ReadLocalGroups(scope_.core(), std::move(topics)));
    if (!local) co_return Fail({Causes::CAUSE_LOCAL, local.error().message});
    std::set<std::string> listed;
    for (const SourceGroup& group : *groups) listed.insert(group.id);
    for (auto& [id, group] : *local) {
      if (!CopiesGroup(scope_.link().spec, id)) continue;
      if (!listed.contains(id)) {
        std::erase_if(group.offsets, [](const auto& each) { return !each.second.is_mirrored; });
        if (group.offsets.empty()) continue;
        groups->push_back({id, group.is_share_group, any_broker_});
      }
      local_.emplace(id, std::move(group));
    }
  }

  void AddErasures(const SourceOffsets& source, GroupCopy& group) {
    auto copied = local_.extract(group.id);
    if (!copied) return;
    for (const SourceOffset& each : source) {
      if (!topics_.contains(each.topic)) continue;
      copied.mapped().offsets.erase({topics_.at(each.topic), PartitionIndex(each.partition)});
    }
    for (const auto& [id, offset] : copied.mapped().offsets) {
      if (offset.is_mirrored) group.entries.push_back({id, coordinator::MirroredOffsets::kErased});
    }
  }

  void Remember(const std::string& group, const SourceOffsets& source) {
    SourceSnapshot::Offsets offsets;
    for (const SourceOffset& each : source) {
      if (!topics_.contains(each.topic) || each.error != ErrorCode::kNone) continue;
      offsets.push_back({{topics_.at(each.topic), PartitionIndex(each.partition)}, each.offset});
    }
    snapshot_.SetOffsets(group, std::move(offsets));
    remembered_.insert(group);
  }

  host::Task<void> Read(std::vector<SourceGroup> groups) {
    if (buffered_.empty()) read_at_ = scope_.WallNow();
    auto read = co_await scope_.Wait(ReadSourceOffsets(scope_.client(), groups, is_last_));
    for (const SourceGroup& group : groups) {
      Answer<SourceOffsets>& offsets = read.at(group.id);
      GroupCopy copy{group.id, group.is_share_group};
      if (offsets) AddErasures(*offsets, copy);
      if (offsets && !is_last_) Remember(group.id, *offsets);
      const std::optional<Refusal> error =
          offsets ? SelectOffsets(scope_.image(), topics_, *std::move(offsets), copy)
                  : std::optional(offsets.error());
      if (error) FailGroup(group.id, *error);
      buffered_count_ += copy.entries.size();
      if (!copy.entries.empty()) buffered_.push_back(std::move(copy));
    }
  }

  host::Task<void> Flush() {
    std::vector<GroupCopy> groups = std::exchange(buffered_, {});
    buffered_count_ = 0;
    if (groups.empty()) co_return;
    const std::set<TopicId> topics = co_await ConfirmTopics(groups);
    if (topics.empty()) co_return;
    const Answer<void> ensured = co_await scope_.Wait(EnsureOffsetsTopic(scope_.core()));
    if (!ensured) co_return Fail({Causes::CAUSE_LOCAL, ensured.error().message});
    if (!is_last_) ends_ = co_await ReadHighWatermarks(topics);
    for (GroupCopy& group : groups) {
      std::erase_if(group.entries, [&](const auto& entry) {
        const TopicId& topic = entry.partition.topic;
        return !topics.contains(topic) || !IsCopied(topic) || (!is_last_ && held_.contains(topic));
      });
      if (!ClampOffsets(ends_, group)) {
        Fail({Causes::CAUSE_LOCAL, AboutGroup(group.id, "a partition's leader does not respond")});
      }
    }
    co_await Write(Pack(groups));
  }

  // Offsets name their topics, so those of a topic that was created again look like the old one's.
  // The ids are therefore read after the offsets.
  host::Task<std::set<TopicId>> ConfirmTopics(const std::vector<GroupCopy>& groups) {
    std::set<TopicId> topics;
    for (const GroupCopy& group : groups) {
      for (const auto& entry : group.entries) topics.insert(entry.partition.topic);
    }
    std::vector<std::string> names;
    for (const auto& [name, id] : topics_) {
      if (topics.contains(id)) names.push_back(name);
    }
    const auto source = co_await scope_.Wait(scope_.client().Metadata(names));
    topics.clear();
    if (!source) {
      Fail(SourceProblem(source.error()));
      co_return topics;
    }
    for (const std::string& name : names) {
      const TopicId& id = topics_.at(name);
      if (!IsCopied(id)) continue;
      const auto found =
          FindSourceTopic(**source, name, scope_.image().mirrored_topics.Find(id)->source_id);
      // The leaders of its partitions report what is wrong with a topic.
      if (!found && is_last_) Fail(SourceProblem(found.error()));
      if (found) topics.insert(id);
    }
    co_return topics;
  }

  host::Task<std::map<PartitionId, Offset>> ReadHighWatermarks(std::set<TopicId> topics) {
    std::vector<TopicId> listed(topics.begin(), topics.end());
    const auto copies =
        co_await scope_.Wait(ReadCopies(scope_.core(), scope_.link().name, std::move(listed)));
    std::map<PartitionId, Offset> high_watermarks;
    for (const auto& [id, copy] : copies) {
      const Offset end(copy.partition().high_watermark());
      if (end >= Offset(0)) high_watermarks.emplace(id, end);
    }
    co_return high_watermarks;
  }

  OffsetRequests Pack(const std::vector<GroupCopy>& groups) {
    node::v1::CopyOffsetsRequest empty;
    empty.set_mirror(scope_.link().name);
    empty.set_read_at_ms(read_at_.ms);
    empty.set_is_last(is_last_);
    OffsetRequests requests;
    for (const GroupCopy& group : groups) {
      if (group.entries.empty()) continue;
      const auto home = metadata::HomeOf(scope_.image(), metadata::kOffsetsTopic, group.id);
      const NodeId coordinator = scope_.core()->peers->LeaderOf(home.value_or(PartitionId()));
      if (coordinator == kNoNode) {
        Fail({Causes::CAUSE_LOCAL, AboutGroup(group.id, "it has no coordinator here")});
      } else {
        PackOffsets(group, empty, requests[coordinator]);
      }
    }
    return requests;
  }

  // Each coordinator gets one request at a time, so that its own clients' commits fit in between.
  host::Task<void> Write(OffsetRequests requests) {
    while (!requests.empty()) {
      std::map<NodeId, node::v1::CopyOffsetsRequest> next;
      for (auto& [node, queue] : requests) {
        next.emplace(node, std::move(queue.back()));
        queue.pop_back();
      }
      const auto responses = co_await scope_.Wait(scope_.core()->peers->AskEach(
          node::v1::MirrorOffsets::kCopyOffsets, next, coordinator::Peers::kPatience));
      for (const auto& [node, response] : responses) Count(next.at(node), response);
      std::erase_if(requests, [&](const auto& entry) {
        return entry.second.empty() || !responses.at(entry.first);
      });
    }
  }

  void Count(const node::v1::CopyOffsetsRequest& request,
             const Answer<node::v1::CopyOffsetsResponse>& response) {
    if (!response || response->groups_size() != request.groups_size()) {
      const std::string why = response ? "its coordinator leaves it out" : response.error().message;
      return Fail({Causes::CAUSE_LOCAL, AboutGroup(request.groups(0).group_id(), why)});
    }
    for (int i = 0; i < request.groups_size(); ++i) {
      const std::string& group = request.groups(i).group_id();
      const node::v1::CopyOffsetsResponse::Group& result = response->groups(i);
      if (result.follows()) result_.following.insert(group);
      if (result.is_active()) result_.active.insert(group);
      if (!result.error().empty()) Fail({Causes::CAUSE_LOCAL, AboutGroup(group, result.error())});
    }
  }

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  const std::set<TopicId>& held_;
  const bool is_last_;
  // No offset gets beyond these, because a failover may end the copy there.
  std::map<PartitionId, Offset> ends_;
  std::map<std::string, TopicId> topics_;
  host::Endpoint any_broker_;
  // The offsets here, if this pass sweeps.
  LocalGroups local_;
  std::set<std::string> remembered_;
  std::vector<GroupCopy> buffered_;
  size_t buffered_count_ = 0;
  // When it began to read what is buffered.
  WallTime read_at_;
  CopiedGroups result_;
};

host::Task<CopiedGroups> OffsetSync::Follow() {
  Pass pass(*this, TopicsOf(scope_.image(), scope_.link().name), /*is_last=*/false);
  const bool sweeps = scope_.Now() >= sweep_at_;
  if (sweeps) sweep_at_ = scope_.Now() + kSweepInterval;
  co_return co_await pass.Run(sweeps);
}

host::Task<CopiedGroups> OffsetSync::CopyLast(std::vector<TopicId> topics,
                                              std::map<PartitionId, Offset> ends) {
  held_.insert(topics.begin(), topics.end());
  Pass pass(*this, topics, /*is_last=*/true, std::move(ends));
  co_return co_await pass.Run(/*sweeps=*/true);
}

}  // namespace weir::mirror
