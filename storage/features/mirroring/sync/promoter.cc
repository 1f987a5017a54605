// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/promoter.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/mirroring/old_spec.h"
#include "storage/features/mirroring/groups/local_groups.h"
#include "storage/features/mirroring/source/topics.h"
#include "storage/features/mirroring/sync/calls.h"
#include "storage/features/mirroring/sync/core/caught_up.h"
#include "storage/features/mirroring/sync/core/promotion.h"
#include "storage/features/mirroring/sync/quota_sync.h"

namespace weir::mirror {
namespace {

using kafka::client::Boundary;
using metadata::MirrorPhase;

// A producer that is still running shows itself within this time, unless it writes rarely.
constexpr Duration kQuietTime = std::chrono::milliseconds(200);
constexpr Duration kPromotionPollMin = std::chrono::milliseconds(20);
constexpr Duration kPromotionPollMax = std::chrono::milliseconds(250);
// A last copy reads and writes the offsets of all groups.
constexpr Duration kLastCopyPause = std::chrono::milliseconds(500);

// Short while a promotion is new, because applications are stopped until it ends.
Duration PollDelayOf(const LocalTopics& topics, WallTime now) {
  WallTime newest;
  for (const LocalTopic& topic : topics) newest = std::max(newest, topic.state.phase_since);
  const Duration age =
      std::chrono::milliseconds(std::clamp<int64_t>(now.ms - newest.ms, 0, 60'000));
  return std::clamp(age / 10, kPromotionPollMin, kPromotionPollMax);
}

// Each step takes out of `ready_` the topics that have to wait.
class PromotionAttempt {
 public:
  PromotionAttempt(const Scope& scope, SyncParts& parts, SyncStatus& status, LocalTopics topics)
      : scope_(scope), parts_(parts), status_(status), ready_(std::move(topics)) {}

  // Returns whether it came as far as the last copy.
  host::Task<bool> Run() {
    const Instant began = scope_.Now();
    co_await TakeUpNewTopics();
    if (!ready_.empty()) co_await CheckCaughtUp();
    const bool is_caught_up = !ready_.empty();
    const Instant quiet_at = scope_.Now() + kQuietTime;
    if (is_caught_up) Announce("settings, ACLs, schemas and group offsets are copied a last time");
    if (!ready_.empty()) co_await CopySettings();
    if (!ready_.empty()) co_await CopySecurityAndSchemas();
    if (!ready_.empty()) co_await CopyOffsets();
    if (!ready_.empty()) co_await CheckQuiet(quiet_at);
    if (!ready_.empty()) co_await Seal();
    parts_.offsets.Release();
    status_.Record(SyncPart::kPromotion, result_, began, scope_.Now());
    status_.SetWaits(MirrorPhase::kPromoting, std::move(waits_));
    co_return is_caught_up;
  }

 private:
  template <class Why>
  void HoldBack(Why why) {
    std::erase_if(ready_, [&](const LocalTopic& topic) {
      std::optional<std::string> reason = why(topic);
      if (reason) waits_[topic.id] = *reason;
      return reason.has_value();
    });
  }

  void Fail(const Problem& problem) {
    result_.problems.emplace("", problem);
    HoldBack([&](const LocalTopic&) { return std::optional(problem.message); });
  }

  // After a failure, the reason for that says more.
  void Announce(const std::string& step) {
    if (status_.HasProblems(SyncPart::kPromotion)) return;
    Waits waits = waits_;
    for (const LocalTopic& topic : ready_) waits[topic.id] = step;
    status_.SetWaits(MirrorPhase::kPromoting, std::move(waits));
  }

  host::Task<bool> ReadMetadata() {
    auto source = co_await scope_.Wait(scope_.client().Metadata(TopicNamesOf(ready_)));
    if (!source) Fail(SourceProblem(source.error()));
    source_ = source.value_or(nullptr);
    co_return source.has_value();
  }

  // A promotion of the whole mirror ends it, so no topic goes ahead while another would stay
  // behind.
  host::Task<void> TakeUpNewTopics() {
    const metadata::Mirror* mirror = scope_.link().mirror();
    if (mirror == nullptr || !mirror->is_finished ||
        PLANTED_BUG("mirror: promotion leaves a new topic behind"))
      co_return;
    const auto source = co_await scope_.Wait(scope_.client().Metadata(std::nullopt));
    if (!source) co_return Fail(SourceProblem(source.error()));
    const auto is_copied = [&](const std::string& name) {
      return FindMirroredTopic(scope_.image(), scope_.link().name, name) != nullptr;
    };
    const std::vector<std::string> names = MatchingTopics(scope_.link().spec, **source);
    if (std::ranges::all_of(names, is_copied)) co_return;
    const Instant began = scope_.Now();
    const RoundResult round = co_await parts_.topics.Follow();
    // A failover may follow, and must name these topics. Their problems are the promotion's.
    status_.Record(SyncPart::kTopics, round, began, scope_.Now());
    status_.Suspend(SyncPart::kTopics);
    for (const auto& [name, problem] : round.problems) {
      if (!is_copied(name)) result_.problems.emplace(name, problem);
    }
    std::string why = "the source has new topics, which are promoted too";
    if (!result_.problems.empty()) {
      const auto& [name, problem] = *result_.problems.begin();
      why = name.empty() ? problem.message
                         : "topic " + name + " would stay behind: " + problem.message;
    }
    HoldBack([&](const LocalTopic&) { return std::optional(why); });
  }

  host::Task<void> CheckCaughtUp() {
    if (!co_await ReadMetadata()) co_return;
    ends_ = co_await ReadSourceEnds(&scope_, source_, ready_, Boundary::kHighWatermark);
    const auto stable = co_await ReadSourceEnds(&scope_, source_, ready_, Boundary::kLastStable);
    const Copies copies = co_await ReadTopicCopies(&scope_, ready_);
    std::set<TopicId> waiting;
    for (const auto& [id, copy] : copies) {
      if (copy.partition().problem().cause() == Causes::CAUSE_LOCAL) waiting.insert(id.topic);
    }
    std::vector<std::string> outdated;
    HoldBack([&](const LocalTopic& topic) -> std::optional<std::string> {
      const Answer<SourceEnds>& ends = ends_.at(topic.id);
      if (!ends) return ends.error().message;
      if (std::ssize(*ends) > topic.partition_count || waiting.contains(topic.id))
        outdated.push_back(topic.name);
      return WhyNotCaughtUp(topic, *ends, *stable.at(topic.id), copies);
    });
    // A finished mirror has no other round that would add the partitions, or copy the settings that
    // a partition waits for.
    if (outdated.empty()) co_return;
    RoundResult added = co_await parts_.topics.Copy(source_, std::move(outdated));
    result_.problems.merge(added.problems);
  }

  // A setting or an ACL that Weir cannot have was reported before, and does not stop a promotion.
  bool IsOmission(const std::string& topic, const Problem& problem) const {
    if (problem.cause != Causes::CAUSE_NOT_COPIED) return false;
    const std::string about = topic.empty() ? "" : topic + ": ";
    LOG(WARNING) << "mirror " << scope_.link().name << " promotes without this: " << about
                 << PrintableExcerpt(problem.message);
    return true;
  }

  host::Task<void> CopySettings() {
    const RoundResult copied = co_await parts_.topics.Copy(source_, TopicNamesOf(ready_));
    if (copied.problems.contains("")) co_return Fail(copied.problems.at(""));
    HoldBack([&](const LocalTopic& topic) -> std::optional<std::string> {
      const auto problem = copied.problems.find(topic.name);
      if (problem == copied.problems.end() || IsOmission(topic.name, problem->second)) {
        return std::nullopt;
      }
      result_.problems.insert(*problem);
      return problem->second.message;
    });
  }

  void FailUnlessOmissions(const RoundResult& round) {
    for (const auto& [topic, problem] : round.problems) {
      if (!IsOmission(topic, problem)) Fail(problem);
    }
  }

  host::Task<void> CopySecurityAndSchemas() {
    const admin::v1::MirrorSpec& spec = scope_.link().spec;
    if (!spec.exclude_acls()) FailUnlessOmissions(co_await parts_.acls.Follow());
    if (!ready_.empty() && CopiesQuotas(spec))
      FailUnlessOmissions(co_await FollowQuotas(&scope_, &status_.snapshot()));
    if (ready_.empty() || spec.source().schema_registry_url().empty()) co_return;
    const RoundResult schemas = co_await parts_.schemas.Follow();
    for (const auto& [topic, problem] : schemas.problems) Fail(problem);
  }

  host::Task<void> CopyOffsets() {
    std::map<PartitionId, Offset> ends;
    for (const LocalTopic& topic : ready_) {
      PartitionId id{topic.id, {}};
      for (const Answer<Offset>& end : *ends_.at(topic.id)) {
        ends.emplace(id, end.value());
        ++id.index;
      }
    }
    const CopiedGroups groups =
        co_await parts_.offsets.CopyLast(TopicIdsOf(ready_), std::move(ends));
    if (groups.problem) Fail(*groups.problem);
  }

  host::Task<void> CheckQuiet(Instant quiet_at) {
    co_await scope_.SleepUntil(quiet_at);
    if (!co_await ReadMetadata()) co_return;
    const auto again = co_await ReadSourceEnds(&scope_, source_, ready_, Boundary::kHighWatermark);
    HoldBack([&](const LocalTopic& topic) -> std::optional<std::string> {
      const Answer<SourceEnds>& ends = again.at(topic.id);
      if (!ends) return ends.error().message;
      // What this attempt has copied is too old for a promotion that was cancelled and begun again.
      const metadata::MirroredTopic* state = scope_.image().mirrored_topics.Find(topic.id);
      if (state == nullptr || state->phase_since != topic.state.phase_since) {
        return "the promotion has just begun";
      }
      return WhyNotQuiet(*ends_.at(topic.id), *ends);
    });
  }

  host::Task<void> Seal() {
    node::v1::ChangeMirrorRequest request;
    auto& change = *request.mutable_set_phase();
    change.set_phase(metadata::v1::MirroringRecord::Topic::PHASE_SEALING);
    for (const LocalTopic& topic : ready_) change.add_topic_ids(topic.id.ToBytes());
    const Answer<Omissions> changed = co_await SubmitChange(&scope_, std::move(request));
    if (!changed) Fail(ControllerProblem(changed.error()));
  }

  const Scope& scope_;
  SyncParts& parts_;
  SyncStatus& status_;
  LocalTopics ready_;
  kafka::client::MetadataPtr source_;
  // The source's high watermarks, from before the last copy.
  std::map<TopicId, Answer<SourceEnds>> ends_;
  Waits waits_;
  RoundResult result_;
};

// A failback leaves groups at offsets that it has yet to copy again. If a failover comes first,
// new records get those offsets.
host::Task<Answer<void>> LowerGroupsTo(const Scope* scope, std::map<PartitionId, Offset> ends) {
  std::set<TopicId> topics;
  for (const auto& [id, end] : ends) topics.insert(id.topic);
  const auto groups = co_await scope->Wait(ReadLocalGroups(scope->core(), std::move(topics)));
  if (!groups) co_return std::unexpected(groups.error());
  for (const auto& [name, group] : *groups) {
    GroupCopy lowered{name, group.is_share_group};
    for (const auto& [id, stored] : group.offsets) {
      if (ends.contains(id) && stored.offset > ends.at(id))
        lowered.entries.push_back({id, ends.at(id)});
    }
    if (lowered.entries.empty()) continue;
    const Answer<void> done =
        co_await scope->Wait(LowerOffsets(scope->core(), scope->link().name, std::move(lowered)));
    if (!done) co_return done;
  }
  co_return Answer<void>();
}

bool InterruptsFailback(const LocalTopic& topic, const Copies& copies) {
  return topic.state.is_failover &&
         CaughtUpTimeOf(topic, copies).value_or(topic.state.caught_up_at) <
             topic.state.mirrored_since;
}

std::map<PartitionId, Offset> InterruptedEnds(const LocalTopics& topics, const Copies& copies) {
  std::map<PartitionId, Offset> ends;
  for (const LocalTopic& topic : topics) {
    if (WhyNotSealed(topic, copies) || !InterruptsFailback(topic, copies)) continue;
    for (PartitionId id{topic.id, {}}; id.index.value() < topic.partition_count; ++id.index)
      ends.emplace(id, Offset(copies.at(id).log_end()));
  }
  return ends;
}

}  // namespace

host::Task<std::optional<Duration>> AdvancePromoting(const Scope* scope, SyncParts* parts,
                                                     SyncStatus* status) {
  const metadata::Mirror* mirror = scope->link().mirror();
  const LocalTopics topics =
      TopicsInPhases(scope->image(), scope->link().name, {MirrorPhase::kPromoting});
  if (topics.empty() || mirror == nullptr || mirror->is_paused) {
    Waits waits;
    for (const LocalTopic& topic : topics) {
      waits[topic.id] = "the mirror is paused: run weir mirror resume " + scope->link().name;
    }
    status->SetWaits(MirrorPhase::kPromoting, std::move(waits));
    status->Suspend(SyncPart::kPromotion);
    co_return std::nullopt;
  }
  PromotionAttempt attempt(*scope, *parts, *status, topics);
  const bool has_copied = co_await attempt.Run();
  const bool has_failed = status->HasProblems(SyncPart::kPromotion);
  co_return has_copied || has_failed ? kLastCopyPause : PollDelayOf(topics, scope->WallNow());
}

host::Task<std::optional<Duration>> AdvanceSealing(const Scope* scope, SyncStatus* status) {
  const Instant began = scope->Now();
  const LocalTopics topics =
      TopicsInPhases(scope->image(), scope->link().name, {MirrorPhase::kSealing});
  if (topics.empty()) {
    status->SetWaits(MirrorPhase::kSealing, {});
    status->Suspend(SyncPart::kSealing);
    co_return std::nullopt;
  }
  const Copies copies = co_await ReadTopicCopies(scope, topics);
  Answer<void> lowered;
  if (auto ends = InterruptedEnds(topics, copies); !ends.empty())
    lowered = co_await LowerGroupsTo(scope, std::move(ends));
  node::v1::ChangeMirrorRequest request;
  Waits waits;
  for (const LocalTopic& topic : topics) {
    std::optional<std::string> why = WhyNotSealed(topic, copies);
    if (!why && !lowered && InterruptsFailback(topic, copies)) why = lowered.error().message;
    waits[topic.id] = why.value_or("the controller has yet to make the topic writable");
    if (!why) AddSealedTopic(topic, copies, *request.mutable_finish_promotion());
  }
  status->SetWaits(MirrorPhase::kSealing, std::move(waits));
  RoundResult result;
  if (request.has_finish_promotion()) {
    const Answer<Omissions> finished = co_await SubmitChange(scope, std::move(request));
    if (!finished) result = RoundResult::Failed(ControllerProblem(finished.error()));
  }
  status->Record(SyncPart::kSealing, result, began, scope->Now());
  co_return PollDelayOf(topics, scope->WallNow());
}

}  // namespace weir::mirror
