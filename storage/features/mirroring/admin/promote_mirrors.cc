// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/consent/plan.h"
#include "common/metadata/topic_config.h"
#include "common/mirroring/sync_node.h"
#include "storage/features/mirroring/account/missing_schemas.h"
#include "storage/features/mirroring/admin/methods.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using metadata::MirrorPhase;
using TopicRecord = metadata::v1::MirroringRecord::Topic;

constexpr Duration kComparisonTimeout = std::chrono::seconds(3);
// Less than a client waits for one node.
constexpr Duration kTopicListTimeout = std::chrono::seconds(1);

enum class PhaseCommand { kPromote, kCancel, kFailOver };

// Those of the selected topics that the command concerns.
Answer<TopicsByName> ConcernedTopics(const metadata::Image& image, const metadata::Mirror& mirror,
                                     const Filters& filters, PhaseCommand command) {
  auto topics = SelectTopics(MirroredTopicsOf(image, mirror.name), filters,
                             "the topics of mirror " + mirror.name);
  if (!topics) return topics;
  const bool promotes = command == PhaseCommand::kPromote;
  if (promotes && topics->empty() && !mirror.is_finished) {
    return Refuse(
        ErrorCode::kPolicyViolation,
        "mirror " + mirror.name + " has no topics yet; see weir mirror describe " + mirror.name);
  }
  TopicsByName concerned;
  for (const auto& [name, id] : *topics) {
    const metadata::MirroredTopic& topic = *image.mirrored_topics.Find(id);
    if (promotes && topic.phase == MirrorPhase::kHeld) {
      return Refuse(ErrorCode::kPolicyViolation,
                    "topic " + name + " is held by a failback; run weir mirror failback " +
                        mirror.name + " again, or make it writable with weir mirror failover");
    }
    const bool is_concerned = command == PhaseCommand::kCancel
                                  ? topic.phase == MirrorPhase::kPromoting
                                  : topic.is_read_only();
    if (is_concerned) concerned.emplace(name, id);
  }
  return concerned;
}

node::v1::ChangeMirrorRequest PhaseChangeOf(const metadata::Mirror& mirror,
                                            const TopicsByName& topics, PhaseCommand command,
                                            bool is_of_all) {
  node::v1::ChangeMirrorRequest change = ChangeOf(mirror);
  auto& phase = *change.mutable_set_phase();
  for (const auto& [name, id] : topics) phase.add_topic_ids(id.ToBytes());
  phase.set_phase(command == PhaseCommand::kPromote  ? TopicRecord::PHASE_PROMOTING
                  : command == PhaseCommand::kCancel ? TopicRecord::PHASE_COPYING
                                                     : TopicRecord::PHASE_SEALING);
  phase.set_failover(command == PhaseCommand::kFailOver);
  phase.set_finishes(is_of_all);
  return change;
}

host::Task<Answer<node::v1::ReadSyncResponse>> CompareWithSnapshot(const storage::ShardCore* core,
                                                                   metadata::Mirror mirror) {
  const NodeId sync_node = SyncNodeOf(core->image(), mirror);
  if (sync_node == kNoNode) co_return Refuse(ErrorCode::kNotCoordinator, "no node runs the rounds");
  node::v1::ReadSyncRequest request;
  request.set_mirror(mirror.name);
  request.set_compares(true);
  co_return co_await core->peers->Ask(sync_node, node::v1::MirrorStatus::kReadSync, request,
                                      kComparisonTimeout);
}

// A failover goes ahead without what is missing.
void AddComparison(const Answer<node::v1::ReadSyncResponse>& compared, v1::MirrorAccount& account) {
  if (!compared) return account.set_age_ms(-1);
  std::set<std::string> topics;
  for (const auto& item : account.items()) {
    if (item.kind() == "topic") topics.insert(item.name());
  }
  const v1::MirrorAccount& more = compared->comparison();
  auto count = more.missing_count() + more.left_out_count();
  for (v1::MirrorAccount::Item item : more.items()) {
    item.set_is_missing(false);
    if (item.kind() == "topic" && topics.contains(item.name())) {
      --count;
    } else {
      *account.add_items() = std::move(item);
    }
  }
  account.set_left_out_count(account.left_out_count() + count);
}

v1::MirrorAccount FailoverAccount(const metadata::Image& image, const metadata::Mirror& mirror,
                                  const TopicsByName& topics, const MirrorObservation& observed) {
  Account of_copies;
  const auto definition = StoredDefinition(mirror);
  if (definition && definition->spec.source().schema_registry_url().empty())
    AddUncomparedSchemas(image, of_copies);
  for (const auto& [name, id] : topics) {
    if (definition && SkipsExpired(definition->spec, name) &&
        metadata::TopicConfigOf(image, id).is_compacted)
      of_copies.LeftOut("topic", name, kSkippedTombstonesReason);
    int32_t unknown_count = image.PartitionCount(id);
    auto copy = observed.copies.lower_bound({id, PartitionIndex(0)});
    for (; copy != observed.copies.end() && copy->first.topic == id; ++copy) {
      const v1::MirrorPartition& partition = copy->second.partition();
      const std::string place = name + "/" + std::to_string(partition.partition());
      if (copy->second.deleted_offsets() > 0)
        of_copies.LeftOut("partition", place, DeletedFrontReason(copy->second.deleted_offsets()));
      if (partition.problem().needs_action())
        of_copies.LeftOut("partition", place, partition.problem().message());
      if (partition.source_high_watermark() >= 0) --unknown_count;
    }
    if (unknown_count == 0) continue;
    of_copies.LeftOut(
        "partition", name + "/*",
        "the leaders of " + std::to_string(unknown_count) +
            " have not heard from the source, so it is not known what they lack at either end");
  }
  v1::MirrorAccount account = of_copies.ToMessage();
  account.set_age_ms(-1);
  if (!observed.sync || !observed.sync->has_last_account()) return account;
  const v1::MirrorAccount& last = observed.sync->last_account();
  account.mutable_items()->MergeFrom(last.items());
  account.set_left_out_count(account.left_out_count() + last.left_out_count());
  account.set_age_ms(last.age_ms());
  return account;
}

host::Task<void> AddMissingSchemas(const storage::ShardCore* core, metadata::Mirror mirror,
                                   TopicsByName topics, v1::MirrorAccount* account) {
  const auto definition = StoredDefinition(mirror);
  if (!definition || definition->spec.source().schema_registry_url().empty()) co_return;
  const v1::MirrorAccount more =
      (co_await FindMissingSchemas(core, mirror, std::move(topics))).ToMessage();
  account->mutable_items()->MergeFrom(more.items());
  account->set_left_out_count(account->left_out_count() + more.left_out_count());
}

// The lag is as of the last contact with the source, so only the time bounds the loss.
std::string LossOf(const google::protobuf::RepeatedPtrField<v1::MirrorTopic>& topics) {
  int64_t lag = 0;
  int64_t lag_ms = 0;
  int64_t open = 0;
  for (const v1::MirrorTopic& topic : topics) {
    lag += topic.lag();
    lag_ms = std::max(lag_ms, topic.lag_ms());
    open += topic.open_transactions();
  }
  std::string loss = Concat("what the source received in the last ", lag_ms / 1000 + 1, " s");
  if (std::ranges::any_of(topics, &v1::MirrorTopic::never_caught_up)) {
    loss = "records of any age, because the first copy is not known to be complete";
    if (lag == 0) loss += ",";
  }
  if (lag > 0) loss += ", at least " + consent::Counted(lag, "offset") + ",";
  loss += " may be lost";
  if (open == 0) return loss;
  return loss + ", and " + consent::Counted(open, "transaction") + " would be aborted";
}

Answer<v1::Effect> EffectOfFailover(const MirrorDirectory& mirrors,
                                    const v1::FailOverMirrorRequest& request,
                                    const TopicsByName& topics,
                                    const v1::FailOverMirrorResponse& described) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) return std::unexpected(plan.error());
  for (const auto& [name, id] : topics) plan->Bind("topic " + name, id.ToBytes());
  if (!topics.empty()) {
    plan->Add(consent::Loss{
        .kind = consent::kRecords,
        .resource = request.name(),
        .description = Concat("fails over ", consent::Counted(std::ssize(topics), "topic"),
                              ", after which ", LossOf(described.topics()))});
  }
  return mirrors.Settle(*plan, request.request_id());
}

AdminCall<std::vector<std::string>> ReadTopicNames(const MirrorDirectory* mirrors, Link link) {
  const auto source = co_await mirrors->LogIn(link.client);
  if (!source) co_return std::unexpected(source.error());
  co_return MatchingTopics(link.spec, **source);
}

// A promotion of the whole mirror waits for every topic of the source, and one whose name is taken
// here never comes. If the source is slow, the last round's problems name those.
AdminCall<void> CheckNoNameIsTaken(const MirrorDirectory* mirrors, metadata::Mirror mirror,
                                   MirrorObservation observed) {
  const auto definition = StoredDefinition(mirror);
  if (!definition) co_return std::unexpected(definition.error());
  const auto read = co_await mirrors->WithSource<std::vector<std::string>>(
      *definition, mirror.source_cluster_id, kTopicListTimeout,
      std::bind_front(ReadTopicNames, mirrors));
  std::vector<std::string> names = read.value_or(std::vector<std::string>());
  if (!read && observed.sync) {
    for (const auto& problem : observed.sync->problems()) names.push_back(problem.topic());
  }
  const TopicsByName own = MirroredTopicsOf(mirrors->image(), mirror.name);
  std::erase_if(names, [&](const std::string& name) {
    return own.contains(name) || mirrors->image().TopicNamed(name) == nullptr ||
           !CopiesTopic(definition->spec, name);
  });
  if (names.empty()) co_return Answer<void>();
  co_return Refuse(
      ErrorCode::kPolicyViolation,
      Concat("the promotion could never end: topic ", names.front(),
             names.size() > 1 ? Concat(" and ", names.size() - 1, " more") : "",
             " would stay behind, because another topic of this name exists here. Exclude it with "
             "weir mirror update ",
             mirror.name, ", delete it here, or fail back"));
}

template <class Response, class Request>
AdminCall<Response> SetPhase(MirrorDirectory mirrors, Request request, PhaseCommand command) {
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const MirrorObservation observed = co_await mirrors.Observe(*mirror);
  const auto topics = ConcernedTopics(mirrors.image(), *mirror, request.topics(), command);
  if (!topics) co_return std::unexpected(topics.error());
  if (command == PhaseCommand::kPromote && request.topics().empty() && !topics->empty() &&
      !mirrors.IsRepeated(request.request_id())) {
    const Answer<void> may_end = co_await CheckNoNameIsTaken(&mirrors, *mirror, observed);
    if (!may_end) co_return std::unexpected(may_end.error());
  }
  Response response;
  const v1::GetMirrorResponse described = DescribeMirror(mirrors.image(), *mirror, observed);
  for (const v1::MirrorTopic& topic : described.topics()) {
    if (topics->contains(topic.topic())) *response.add_topics() = topic;
  }
  if constexpr (requires { response.account(); }) {
    *response.mutable_account() = FailoverAccount(mirrors.image(), *mirror, *topics, observed);
    co_await AddMissingSchemas(&mirrors.core(), *mirror, *topics, response.mutable_account());
    if (observed.sync) {
      const auto compared = co_await CompareWithSnapshot(&mirrors.core(), *mirror);
      AddComparison(compared, *response.mutable_account());
    }
    const auto effect = EffectOfFailover(mirrors, request, *topics, response);
    if (!effect) co_return std::unexpected(effect.error());
    *response.mutable_effect() = *effect;
  }
  const auto index = co_await mirrors.Submit(
      request, PhaseChangeOf(*mirror, *topics, command, request.topics().empty()));
  if (!index) co_return std::unexpected(index.error());
  response.set_metadata_index(index->value());
  co_return response;
}

}  // namespace

AdminCall<v1::PromoteMirrorResponse> PromoteMirror(MirrorDirectory mirrors,
                                                   v1::PromoteMirrorRequest request) {
  const PhaseCommand command = request.cancel() ? PhaseCommand::kCancel : PhaseCommand::kPromote;
  return SetPhase<v1::PromoteMirrorResponse>(std::move(mirrors), std::move(request), command);
}

AdminCall<v1::FailOverMirrorResponse> FailOverMirror(MirrorDirectory mirrors,
                                                     v1::FailOverMirrorRequest request) {
  return SetPhase<v1::FailOverMirrorResponse>(std::move(mirrors), std::move(request),
                                              PhaseCommand::kFailOver);
}

}  // namespace weir::mirror
