// SPDX-License-Identifier: Apache-2.0
// A failback plans twice. The first plan is the preview, while producers may still write. The
// second is made when the topics are read-only, and only that one is carried out.
#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/consent/plan.h"
#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/route.h"
#include "storage/features/mirroring/compare/failback_plan.h"
#include "storage/features/mirroring/compare/methods.h"
#include "storage/features/mirroring/compare/open_transactions.h"
#include "storage/features/mirroring/compare/shared_rights.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/groups/local_groups.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/schemas/schema_sync.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using admin::v1::FailBackMirrorRequest;
using admin::v1::FailBackMirrorResponse;
using kafka::client::ClusterMetadata;
using node::v1::ChangeMirrorRequest;
using FailbackPlan = std::vector<PlannedPartition>;

constexpr Duration kFailbackTimeMax = std::chrono::minutes(10);
constexpr int kRemovalsMax = 10'000;
// Leaders may change on either side meanwhile.
constexpr int kTruncationAttempts = 4;
constexpr Duration kTruncationRetryDelay = std::chrono::milliseconds(500);

// The topics on both sides that the mirror copies, or would copy if they did not exist here.
TopicsByName TopicsOnBothSides(const metadata::Image& image, const std::string& mirror,
                               const admin::v1::MirrorSpec& spec, const ClusterMetadata& source) {
  TopicsByName topics;
  for (const auto& [name, there] : source.topics) {
    const metadata::Topic* here = image.TopicNamed(name);
    if (here == nullptr || there.is_internal || metadata::IsInternalTopic(name)) continue;
    const metadata::MirroredTopic* copy = image.mirrored_topics.Find(here->id);
    const bool is_mirrored = copy != nullptr && copy->is_read_only();
    if (is_mirrored ? copy->mirror == mirror : CopiesTopic(spec, name)) {
      topics.emplace(name, here->id);
    }
  }
  return topics;
}

bool HasDiverged(const metadata::Image& image, const TopicId& topic) {
  bool has_diverged = false;
  image.ForEachPartition(topic, [&](const PartitionId& id, const metadata::Partition&) {
    const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id);
    has_diverged |= stored != nullptr && stored->is_diverged;
  });
  return has_diverged;
}

FailbackTopic Classify(const metadata::Image& image, const std::string& mirror,
                       const std::string& name, const TopicId& id, const Uuid& source_id) {
  const metadata::MirroredTopic* copy = image.mirrored_topics.Find(id);
  const bool is_copy = copy != nullptr && copy->mirror == mirror &&
                       copy->phase != metadata::MirrorPhase::kHeld &&
                       (copy->source_id.is_nil() || copy->source_id == source_id);
  return {name, id, is_copy, is_copy && copy->is_copied() && !HasDiverged(image, id)};
}

Answer<void> CheckFailbackTopic(const metadata::Image& image, const FailbackTopic& topic,
                                const kafka::client::TopicMetadata& there) {
  if (there.error != ErrorCode::kNone) {
    return std::unexpected(
        AsSourceError({there.error, topic.name + ": " + std::string(NameOf(there.error))}));
  }
  const metadata::MirroredTopic* copy = image.mirrored_topics.Find(topic.id);
  if (copy == nullptr || copy->phase != metadata::MirrorPhase::kSealing) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "topic " + topic.name + " is about to become writable; try again when it is");
}

// The controller remembers a refusal under its request id too, so the client's id goes with an
// empty truncation, and not with one that may have to be planned again.
AdminCall<LogIndex> NoteRequest(const MirrorDirectory& mirrors, const metadata::Mirror& mirror,
                                const FailBackMirrorRequest& request) {
  ChangeMirrorRequest change = ChangeOf(mirror);
  change.mutable_truncate();
  return mirrors.Submit(request, std::move(change));
}

// They would skip the source's records at the offsets that are removed here.
AdminCall<std::vector<GroupCopy>> GroupsToRewind(const storage::ShardCore* core,
                                                 FailbackPlan plan) {
  std::set<TopicId> topics;
  std::map<PartitionId, Offset> limits;
  for (const PlannedPartition& each : plan) {
    if (!each.removal.truncate_to) continue;
    topics.insert(each.id.topic);
    limits.emplace(each.id, each.removal.resume_at);
  }
  const auto local = co_await ReadLocalGroups(core, std::move(topics));
  if (!local) co_return std::unexpected(local.error());
  std::vector<GroupCopy> groups;
  for (const auto& [name, group] : *local) {
    GroupCopy lowered{name, group.is_share_group};
    for (const auto& [id, stored] : group.offsets) {
      // A queue finishes records beyond its start offset too.
      const bool may_be_further = group.is_share_group && !stored.is_mirrored;
      if (limits.contains(id) && (may_be_further || stored.offset > limits.at(id)))
        lowered.entries.push_back({id, limits.at(id)});
    }
    if (!lowered.entries.empty()) groups.push_back(std::move(lowered));
  }
  co_return groups;
}

// A member's position is stored nowhere yet, and it could commit it beyond the shortened log.
AdminCall<void> CheckNoReaders(const storage::ShardCore* core, FailbackPlan plan) {
  std::set<PartitionId> shortened;
  for (const PlannedPartition& each : plan) {
    const Removal& removal = each.removal;
    // An empty log loses no record, but its end can fall too.
    if (removal.offset_count() > 0 || (removal.truncate_to && removal.resume_at < removal.end))
      shortened.insert(each.id);
  }
  const auto groups = co_await GroupsReading(core, std::move(shortened));
  if (!groups) co_return std::unexpected(groups.error());
  if (groups->empty()) co_return Answer<void>();
  co_return Refuse(
      ErrorCode::kPolicyViolation,
      "group " + PrintableExcerpt(groups->front()) +
          " reads records that would be removed, and has members here; stop them first");
}

// Nothing is copied until every replica has truncated its log.
std::optional<std::string> WhyCopyWaits(const metadata::Image& image, const PartitionId& id) {
  const metadata::Partition* partition = image.partitions.Find(id);
  if (partition == nullptr) return std::nullopt;
  for (const metadata::Replica& replica : partition->replicas) {
    const metadata::Node* node = image.nodes.Find(replica.node);
    if (node != nullptr && node->is_active() && node->Offers(replica.directory)) continue;
    return "nothing is copied while its replica on node " + std::to_string(replica.node.value()) +
           " is offline; start or decommission that node";
  }
  return std::nullopt;
}

Answer<void> CheckCanCopyAgain(const metadata::Image& image, const FailbackPlan& plan) {
  for (const PlannedPartition& each : plan) {
    const auto why = each.removal.is_copied_again ? WhyCopyWaits(image, each.id) : std::nullopt;
    if (why)
      return Refuse(
          ErrorCode::kPolicyViolation,
          "topic " + each.name.topic + " is compacted and must be emptied first, but " + *why);
  }
  return {};
}

Account WithCaveats(Account account, const metadata::Image& image, const FailbackPlan& plan) {
  std::set<std::string> topics;
  for (const PlannedPartition& each : plan) {
    if (each.removal.repeats_shared) topics.insert(each.name.topic);
    const std::string place = each.name.topic + "/" + std::to_string(each.name.partition);
    if (const auto why = WhyCopyWaits(image, each.id)) account.LeftOut("partition", place, *why);
    if (each.removal.deleted_front > 0 && each.removal.truncate_to != Offset(0))
      account.LeftOut("partition", place, DeletedFrontReason(each.removal.deleted_front));
    if (!each.removal.is_uncompared || each.removal.is_copied_again) continue;
    account.LeftOut("partition", place,
                    "the source has deleted the offsets that stay here, so it may never have had "
                    "some of their records");
  }
  for (const auto& [name, route] : image.routes) {
    if (!topics.contains(route.source)) continue;
    account.LeftOut("route", name,
                    "it loses its position, and repeats the records of " + route.source +
                        " that are copied again; if its targets must not get them twice, delete "
                        "it before the failback");
  }
  return account;
}

class Failback {
 public:
  Failback(const MirrorDirectory& mirrors, metadata::Mirror mirror, FailBackMirrorRequest request)
      : mirrors_(mirrors),
        core_(mirrors.core()),
        mirror_(std::move(mirror)),
        request_(std::move(request)) {}

  AdminCall<FailBackMirrorResponse> Run(Link link) {
    const kafka::client::Client& client = link.client;
    const auto source = co_await mirrors_.LogIn(client);
    if (!source) co_return std::unexpected(source.error());
    Answer<void> ready = co_await Select(link.spec, **source);
    if (ready) ready = co_await DropCopiesAtSource(client);
    NoteOtherTopics(link.spec, **source);
    // The controller has reasons of its own to refuse a topic.
    if (ready) ready = co_await Hold(**source, /*validate_only=*/true);
    if (!ready) co_return std::unexpected(ready.error());
    link.name = mirror_.name;
    if (!link.spec.source().schema_registry_url().empty()) {
      const Answer<int32_t> compared = co_await CompareSchemas(link, kFailbackTimeMax / 2);
      if (!compared) account_.LeftOut("schema", "", compared.error().message);
    }
    Answer<FailbackPlan> plan =
        co_await PlanFailback(&core_, {core_.host, client, *source}, topics_);
    if (!plan) co_return std::unexpected(plan.error());
    DropUnchangedOptionalTopics(*plan);
    ready = CheckCanCopyAgain(core_.image(), *plan);
    if (!ready) co_return std::unexpected(ready.error());
    const auto groups = co_await GroupsToRewind(&core_, *plan);
    if (!groups) co_return std::unexpected(groups.error());
    const ChangeMirrorRequest::Adoption adoption = co_await PlanAdoption(link);
    FailBackMirrorResponse preview = Describe(*plan, *groups);
    ready = Consent(*plan, preview);
    if (!ready) co_return std::unexpected(ready.error());
    *preview.mutable_effect() = effect_;
    if (request_.validate_only()) co_return preview;
    ready = CheckLimit(preview);
    if (ready) ready = co_await CheckNoReaders(&core_, *plan);
    if (ready) ready = co_await Hold(**source, /*validate_only=*/false);
    if (ready) ready = co_await Adopt(adoption);
    if (!ready) co_return std::unexpected(ready.error());
    if (topics_.empty()) co_return preview;
    co_return co_await TruncateWithRetries(client);
  }

 private:
  AdminCall<void> Select(const admin::v1::MirrorSpec& spec, const ClusterMetadata& source) {
    const auto copies = co_await ReadCopies(&core_, mirror_.name, {});
    std::set<TopicId> troubled;
    for (const auto& [id, copy] : copies) {
      if (copy.partition().has_problem()) troubled.insert(id.topic);
    }
    const metadata::Image& image = core_.image();
    const auto selected =
        SelectTopics(TopicsOnBothSides(image, mirror_.name, spec, source), request_.topics(),
                     "the topics that exist on both sides of mirror " + mirror_.name);
    if (!selected) co_return std::unexpected(selected.error());
    for (const auto& [name, id] : *selected) {
      const kafka::client::TopicMetadata& there = source.topics.at(name);
      FailbackTopic topic = Classify(image, mirror_.name, name, id, there.id);
      if (topic.is_optional && !troubled.contains(id)) continue;
      const Answer<void> valid = CheckFailbackTopic(image, topic, there);
      if (!valid) co_return valid;
      source_ids_[name] = there.id;
      topics_.push_back(std::move(topic));
    }
    co_return Answer<void>();
  }

  // A live topic that followed its own copy would lose its newest records, and be read-only in both
  // clusters. The copy may also come by way of a third cluster, so that takes its name in full.
  AdminCall<void> DropCopiesAtSource(kafka::client::Client client) {
    std::vector<std::string> live;
    for (const FailbackTopic& topic : topics_) {
      if (!topic.is_copy || !core_.image().IsMirrored(topic.id)) live.push_back(topic.name);
    }
    const auto all = co_await ReadSettings(client, std::move(live));
    if (!all) co_return std::unexpected(AsSourceError(all.error()));
    for (const auto& [name, settings] : *all) {
      if (!settings)
        co_return std::unexpected(
            AsSourceError({settings.error().code, name + ": " + settings.error().message}));
      const auto origin = settings->find(std::string(kSourceClusterKey));
      if (origin == settings->end()) continue;
      const bool is_ours = origin->second.value == core_.image().cluster_id.ToString();
      const bool is_named = std::ranges::count(request_.topics(), name) > 0;
      if (is_named && !is_ours) continue;
      const std::string why = std::string("the source has only a read-only copy of it, from ") +
                              (is_ours ? "this cluster; promote it there first"
                                       : "a third cluster; to follow that, name it with --topic");
      if (is_named)
        co_return Refuse(ErrorCode::kPolicyViolation,
                         "topic " + name + " cannot fail back: " + why);
      account_.LeftOut("topic", name, why);
      std::erase_if(topics_, [&](const FailbackTopic& topic) { return topic.name == name; });
    }
    co_return Answer<void>();
  }

  host::Task<ChangeMirrorRequest::Adoption> PlanAdoption(Link link) {
    std::set<std::string> names;
    for (const FailbackTopic& topic : topics_) names.insert(topic.name);
    const Answer<SharedRights> shared =
        co_await ReadSharedRights(std::move(link), std::move(names));
    const std::string why = shared ? shared->why_incomplete : shared.error().message;
    if (!why.empty())
      account_.LeftOut("acl", "",
                       "some rights stay here when the source revokes them, because " + why);
    co_return shared.value_or(SharedRights()).adoption;
  }

  AdminCall<void> Adopt(ChangeMirrorRequest::Adoption adoption) {
    if (adoption.acls().empty() && adoption.members().empty()) co_return Answer<void>();
    ChangeMirrorRequest change = ChangeOf(mirror_);
    *change.mutable_adopt() = std::move(adoption);
    const auto changed = co_await mirrors_.Change(std::move(change));
    if (!changed) co_return std::unexpected(changed.error());
    co_return Answer<void>();
  }

  void NoteOtherTopics(const admin::v1::MirrorSpec& spec, const ClusterMetadata& source) {
    if (mirror_.is_paused)
      account_.LeftOut(
          "topic", "",
          "the mirror is paused, so nothing is copied until weir mirror resume " + mirror_.name);
    if (LeavesOutOwnRegistry(spec, source))
      account_.LeftOut("topic", metadata::kSchemasTopic, kUncopiedRegistryReason);
    for (const std::string& name : MatchingTopics(spec, source)) {
      if (!request_.topics().empty() || core_.image().topic_ids.Contains(name)) continue;
      account_.LeftOut("topic", name,
                       "it does not exist here yet; check with weir mirror verify " + mirror_.name);
    }
    for (const auto& [name, id] : core_.image().topic_ids) {
      if (!request_.topics().empty() && !MatchesAny(request_.topics(), name)) continue;
      if (LeavesOutAsInternal(spec, name) && !core_.image().IsMirrored(id))
        account_.LeftOut("topic", name, kInternalTopicReason);
      if (!CopiesTopic(spec, name)) continue;
      if (!source.topics.contains(name)) {
        account_.LeftOut("topic", name, "the source does not have it, so it stays as it is");
      } else if (core_.image().IsMirrored(id) &&
                 core_.image().mirrored_topics.Find(id)->mirror != mirror_.name) {
        account_.LeftOut("topic", name, "another mirror copies it");
      }
    }
  }

  void DropUnchangedOptionalTopics(FailbackPlan& plan) {
    std::set<TopicId> kept;
    for (const PlannedPartition& partition : plan) {
      if (partition.removal.truncate_to) kept.insert(partition.id.topic);
    }
    for (const FailbackTopic& topic : topics_) {
      if (!topic.is_optional) kept.insert(topic.id);
      if (kept.contains(topic.id)) continue;
      account_.LeftOut(
          "topic", topic.name,
          "its copy has a problem that a failback does not solve; see weir mirror describe " +
              mirror_.name);
    }
    std::erase_if(topics_, [&](const FailbackTopic& topic) { return !kept.contains(topic.id); });
    std::erase_if(plan,
                  [&](const PlannedPartition& each) { return !kept.contains(each.id.topic); });
  }

  FailBackMirrorResponse Describe(const FailbackPlan& plan,
                                  const std::vector<GroupCopy>& groups) const {
    FailBackMirrorResponse response;
    *response.mutable_effect() = effect_;
    *response.mutable_account() = WithCaveats(account_, core_.image(), plan).ToMessage();
    for (const GroupCopy& group : groups) {
      if (response.rewound_groups_size() < kRemovalsMax)
        response.add_rewound_groups(PrintableExcerpt(group.id));
    }
    response.set_metadata_index(core_.image().index.value());
    for (const FailbackTopic& topic : topics_) response.add_topics(topic.name);
    for (const auto& [id, name, leader_epoch, removal] : plan) {
      response.set_removed_offsets(response.removed_offsets() + removal.offset_count());
      if (removal.offset_count() == 0 || response.removals_size() == kRemovalsMax) continue;
      FailBackMirrorResponse::Removal& added = *response.add_removals();
      added.set_topic(name.topic);
      added.set_partition(name.partition);
      added.set_start_offset(removal.start.value());
      added.set_end_offset(removal.end.value());
      added.set_is_copied_again(removal.is_copied_again);
    }
    return response;
  }

  // A token stands for max_removed_offsets, which a caller may send as well.
  Answer<void> Consent(const FailbackPlan& partitions, const FailBackMirrorResponse& planned) {
    FailBackMirrorRequest bound = request_;
    bound.clear_max_removed_offsets();
    auto plan = consent::Plan::For(bound, consent::Destroys::kByName);
    if (!plan) return std::unexpected(plan.error());
    std::map<TopicId, int64_t> removed;
    for (const PlannedPartition& each : partitions)
      removed[each.id.topic] += each.removal.offset_count();
    for (const FailbackTopic& topic : topics_) {
      const int64_t count = removed[topic.id];
      plan->BindAtMost("topic " + topic.id.ToBytes(), count);
      if (count == 0) continue;
      plan->Add(consent::Loss{.kind = consent::kRecords,
                              .resource = "topics/" + topic.name,
                              .count = count,
                              .description = Concat("removes ", consent::Counted(count, "offset"),
                                                    " from the end of ", topic.name)});
    }
    for (const std::string& group : planned.rewound_groups()) plan->Bind("group " + group, 0);
    if (const int count = planned.rewound_groups_size(); count > 0) {
      plan->Add(consent::Loss{
          .kind = consent::kOffsets,
          .resource = request_.name(),
          .count = count,
          .description = "moves back the offsets of " + consent::Counted(count, "group")});
    }
    const auto effect = plan->Settle();
    if (!effect) return std::unexpected(effect.error());
    effect_ = *effect;
    removed_max_ = request_.max_removed_offsets();
    if (removed_max_ == 0 && plan->has_token()) removed_max_ = planned.removed_offsets();
    return {};
  }

  Answer<void> CheckLimit(const FailBackMirrorResponse& planned) const {
    if (planned.removed_offsets() <= removed_max_) return {};
    return Refuse(ErrorCode::kPolicyViolation,
                  "the failback would remove " + std::to_string(planned.removed_offsets()) +
                      " offsets, and max_removed_offsets allows " + std::to_string(removed_max_) +
                      "; stop the producers here, and preview it again");
  }

  AdminCall<void> Hold(const ClusterMetadata& source, bool validate_only) const {
    if (topics_.empty()) co_return Answer<void>();
    ChangeMirrorRequest change = ChangeOf(mirror_);
    change.set_validate_only(validate_only);
    for (const FailbackTopic& topic : topics_) {
      const kafka::client::TopicMetadata& there = source.topics.at(topic.name);
      ChangeMirrorRequest::Topic& held = *change.mutable_hold_topics()->add_topics();
      held.set_name(topic.name);
      held.set_source_topic_id(there.id.ToBytes());
      for (const auto& each : there.partitions) held.add_source_epochs(each.leader_epoch.value());
    }
    const auto index = co_await mirrors_.Change(std::move(change));
    if (!index) co_return std::unexpected(index.error());
    co_return Answer<void>();
  }

  AdminCall<FailBackMirrorResponse> TruncateWithRetries(kafka::client::Client client) {
    for (int attempt = 1;; ++attempt) {
      auto response = co_await Truncate(client);
      if (response) co_return response;
      const auto& [code, message] = response.error();
      const bool may_pass = code == ErrorCode::kFencedLeaderEpoch ||
                            code == ErrorCode::kUnknownLeaderEpoch ||
                            code == ErrorCode::kOperationNotAttempted;
      if (!may_pass || attempt == kTruncationAttempts) {
        co_return Refuse(code, message +
                                   ". The topics stay read-only and HELD until you run weir " +
                                   "mirror failback " + mirror_.name +
                                   " again, or make them writable with weir mirror failover");
      }
      co_await host::Sleep(core_.host, kTruncationRetryDelay);
    }
  }

  bool HasSameTopics(const ClusterMetadata& source) const {
    return std::ranges::all_of(topics_, [&](const FailbackTopic& topic) {
      return FindSourceTopic(source, topic.name, source_ids_.at(topic.name)).has_value() &&
             core_.image().topics.Contains(topic.id);
    });
  }

  AdminCall<FailBackMirrorResponse> Truncate(kafka::client::Client client) {
    const auto source = co_await mirrors_.LogIn(client);
    if (!source) co_return std::unexpected(source.error());
    if (!HasSameTopics(**source)) {
      co_return Refuse(ErrorCode::kPolicyViolation, "a topic was deleted during the failback");
    }
    std::set<std::string> held;
    for (const FailbackTopic& topic : topics_) held.insert(topic.name);
    const Answer<void> ended = co_await EndOpenTransactions(&core_, std::move(held));
    if (!ended) co_return std::unexpected(ended.error());
    const auto plan = co_await PlanFailback(&core_, {core_.host, client, *source}, topics_);
    if (!plan) co_return std::unexpected(plan.error());
    const auto groups = co_await GroupsToRewind(&core_, *plan);
    if (!groups) co_return std::unexpected(groups.error());
    FailBackMirrorResponse response = Describe(*plan, *groups);
    CO_RETURN_IF_ERROR(CheckLimit(response));
    const Answer<void> unread = co_await CheckNoReaders(&core_, *plan);
    if (!unread) co_return std::unexpected(unread.error());
    // A failure after this makes them repeat records, and never skip any.
    for (const GroupCopy& group : *groups) {
      const Answer<void> lowered = co_await LowerOffsets(&core_, mirror_.name, group);
      if (!lowered) co_return std::unexpected(lowered.error());
    }
    const auto index = co_await mirrors_.Change(TruncationOf(*plan));
    if (!index) co_return std::unexpected(index.error());
    // Without this note, a repeated request finds nothing to do.
    std::ignore = co_await NoteRequest(mirrors_, mirror_, request_);
    response.set_metadata_index(index->value());
    co_return response;
  }

  ChangeMirrorRequest TruncationOf(const FailbackPlan& plan) const {
    ChangeMirrorRequest change = ChangeOf(mirror_);
    for (const auto& [id, name, leader_epoch, removal] : plan) {
      auto& added = *change.mutable_truncate()->add_partitions();
      added.set_topic_id(id.topic.ToBytes());
      added.set_partition(id.index.value());
      added.set_leader_epoch(leader_epoch.value());
      // Even if the leader removes nothing, a replica that is down may have other records beyond
      // its end, in an epoch that the source uses too.
      added.set_end(removal.truncate_to.value_or(removal.end).value());
    }
    return change;
  }

  const MirrorDirectory& mirrors_;
  const storage::ShardCore& core_;
  const metadata::Mirror mirror_;
  const FailBackMirrorRequest request_;
  std::vector<FailbackTopic> topics_;
  std::map<std::string, Uuid> source_ids_;
  Account account_;
  admin::v1::Effect effect_;
  int64_t removed_max_ = 0;
};

}  // namespace

AdminCall<FailBackMirrorResponse> FailBackMirror(MirrorDirectory mirrors,
                                                 FailBackMirrorRequest request) {
  if (request.max_removed_offsets() < 0) {
    co_return Refuse(ErrorCode::kInvalidRequest, "max_removed_offsets must be 0 or more");
  }
  // The controller would refuse it only after the topics are held.
  if (!request.request_id().empty() && !RequestId::FromBytes(request.request_id())) {
    co_return Refuse(ErrorCode::kInvalidRequest, "request_id must have 16 bytes");
  }
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  // A late repetition must not remove what was written after a later promotion.
  if (!request.validate_only() && mirrors.IsRepeated(request.request_id())) {
    const auto index = co_await NoteRequest(mirrors, *mirror, request);
    if (!index) co_return std::unexpected(index.error());
    FailBackMirrorResponse response;
    response.set_metadata_index(index->value());
    co_return response;
  }
  const auto definition = StoredDefinition(*mirror);
  if (!definition) co_return std::unexpected(definition.error());
  Failback failback(mirrors, *mirror, std::move(request));
  co_return co_await mirrors.WithSource<FailBackMirrorResponse>(
      *definition, mirror->source_cluster_id, kFailbackTimeMax,
      std::bind_front(&Failback::Run, &failback));
}

}  // namespace weir::mirror
