// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/topic_sync.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "common/metadata/config_definition.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_config.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/link/cluster_calls.h"
#include "storage/features/mirroring/source/topics.h"
#include "storage/features/mirroring/sync/calls.h"

namespace weir::mirror {
namespace {

// The recovery point of a complete copy is as old as its last two fetches.
constexpr int64_t kIdleLagMs = 1500;

SourceTopic SourceTopicNamed(const kafka::client::ClusterMetadata& source,
                             const std::string& name) {
  const kafka::client::TopicMetadata& topic = source.topics.at(name);
  return {name, topic.id, LeaderEpochsOf(topic)};
}

void AddTopicProblem(const std::string& topic, Problem problem, RoundResult& result) {
  if (topic.empty() || !problem.needs_action()) result.is_complete = false;
  result.problems.emplace(topic, std::move(problem));
}

std::optional<std::string> WhyCopyDiffers(const metadata::Image& image,
                                          const kafka::client::ClusterMetadata& source,
                                          const std::string& name,
                                          const metadata::MirroredTopic& copy) {
  if (!copy.is_read_only())
    return "it is writable here already, so what the source has received since is not copied";
  const auto there = FindSourceTopic(source, name, copy.source_id);
  if (!there) return there.error().message;
  const ptrdiff_t count = std::ssize((*there)->partitions);
  if (count <= image.PartitionCount(image.TopicNamed(name)->id)) return std::nullopt;
  return "not all of its " + std::to_string(count) + " partitions exist here";
}

}  // namespace

host::Task<RoundResult> TopicSync::Follow() {
  const auto source = co_await scope_.Wait(scope_.client().Metadata(std::nullopt));
  if (!source) co_return RoundResult::Failed(SourceProblem(source.error()));
  std::vector<SourceTopic> candidates = Candidates(**source);
  std::set<std::string> names;
  for (const SourceTopic& topic : candidates) names.insert(topic.name);
  snapshot_.SetTopics(names);
  TopicSelection selection =
      SelectTopics(scope_.image(), scope_.link().name, std::move(candidates), cursor_);
  RoundResult result = co_await CopyAll(std::move(selection.examined));
  if (!result.problems.contains("")) cursor_ = std::move(selection.cursor);
  for (const std::string& name : selection.deferred)
    result.problems.insert(problems_.extract(name));
  problems_ = result.problems;
  result.problems.merge(selection.taken);
  for (const auto& [name, topic] : (*source)->topics) {
    const auto* own = FindMirroredTopic(scope_.image(), scope_.link().name, name);
    if (own == nullptr && LeavesOutAsInternal(scope_.link().spec, name))
      result.left_out.emplace(name, kInternalTopicReason);
    if (own == nullptr) continue;
    if (auto why = WhyCopyDiffers(scope_.image(), **source, name, *own))
      result.left_out.emplace(name, *std::move(why));
  }
  if (LeavesOutOwnRegistry(scope_.link().spec, **source))
    result.left_out.emplace(metadata::kSchemasTopic, kUncopiedRegistryReason);
  for (const std::string& name : UnseenTopics(scope_.link(), **source))
    result.left_out.emplace(name, kUnseenTopicReason);
  co_return result;
}

host::Task<RoundResult> TopicSync::Copy(kafka::client::MetadataPtr source,
                                        std::vector<std::string> names) {
  std::vector<SourceTopic> topics;
  for (const std::string& name : names) topics.push_back(SourceTopicNamed(*source, name));
  return CopyAll(std::move(topics));
}

// A topic that is mirrored already stays so, whatever the filters.
std::vector<SourceTopic> TopicSync::Candidates(const kafka::client::ClusterMetadata& source) const {
  const std::vector<std::string> matching = MatchingTopics(scope_.link().spec, source);
  std::set<std::string> names(matching.begin(), matching.end());
  for (const LocalTopic& topic :
       TopicsInPhases(scope_.image(), scope_.link().name,
                      {metadata::MirrorPhase::kCopying, metadata::MirrorPhase::kPromoting})) {
    if (FindSourceTopic(source, topic.name, topic.state.source_id)) names.insert(topic.name);
  }
  std::vector<SourceTopic> topics;
  for (const std::string& name : names) topics.push_back(SourceTopicNamed(source, name));
  return topics;
}

host::Task<RoundResult> TopicSync::CopyAll(std::vector<SourceTopic> topics) {
  RoundResult result;
  for (auto first = topics.begin(); first != topics.end();) {
    const auto last = first + std::min<ptrdiff_t>(topics.end() - first, kSettingsPageTopics);
    if (!co_await CopyPage(std::vector<SourceTopic>(first, last), &result)) break;
    first = last;
  }
  co_return result;
}

host::Task<bool> TopicSync::CopyPage(std::vector<SourceTopic> topics, RoundResult* result) {
  std::vector<std::string> names;
  for (const SourceTopic& topic : topics) names.push_back(topic.name);
  const auto settings = co_await scope_.Wait(ReadSettings(scope_.client(), std::move(names)));
  if (!settings) {
    AddTopicProblem("", SourceProblem(settings.error()), *result);
    co_return false;
  }
  for (const auto& [name, each] : *settings) {
    if (each) snapshot_.SetSettings(name, *each);
  }
  std::vector<Change> changes;
  for (const SourceTopic& topic : topics) {
    TopicPlan plan = PlanTopic(scope_.image(), scope_.link().name, scope_.link().spec, topic,
                               settings->at(topic.name));
    if (plan.problem) AddTopicProblem(topic.name, *std::move(plan.problem), *result);
    if (plan.change) changes.push_back(*std::move(plan.change));
  }
  co_await DeferTombstoneRetention(&changes);
  if (changes.empty()) co_return true;
  co_return co_await Store(std::move(changes), result);
}

// A copy that is further behind than its delete.retention.ms may have missed tombstones and
// markers. The old value is all that tells a later leader so, and stays until the copy has caught
// up.
host::Task<void> TopicSync::DeferTombstoneRetention(std::vector<Change>* changes) {
  for (Change& change : *changes) {
    auto& settings = *change.mutable_settings();
    const auto setting = std::find_if(settings.begin(), settings.end(), [](const auto& each) {
      return each.key() == "delete.retention.ms";
    });
    const metadata::Topic* topic = scope_.image().TopicNamed(change.name());
    if (topic == nullptr || setting == settings.end()) continue;
    const int64_t old_ms = metadata::TopicConfigOf(scope_.image(), topic->id).delete_retention_ms;
    if (metadata::ParseNumber(setting->value()) < old_ms) continue;
    const int32_t partition_count = scope_.image().PartitionCount(topic->id);
    const metadata::MirroredTopic* state = scope_.image().mirrored_topics.Find(topic->id);
    const WallTime since = state != nullptr ? state->mirrored_since : WallTime();
    std::vector<TopicId> ids = {topic->id};
    const auto copies =
        co_await scope_.Wait(ReadCopies(scope_.core(), scope_.link().name, std::move(ids)));
    const auto is_current = [&](const auto& copy) {
      // After a failback the lag counts from there, although the log may be much older.
      return copy.second.caught_up_at_ms() >= since.ms &&
             copy.second.partition().lag_ms() <= std::max(old_ms, kIdleLagMs);
    };
    if (std::ranges::count_if(copies, is_current) < partition_count) settings.erase(setting);
  }
}

host::Task<bool> TopicSync::Store(std::vector<Change> changes, RoundResult* result) {
  // Settings are read by name, so a topic may have been created again since its id was read.
  std::vector<std::string> names;
  for (const Change& change : changes) names.push_back(change.name());
  const auto source = co_await scope_.Wait(scope_.client().Metadata(std::move(names)));
  if (!source) {
    AddTopicProblem("", SourceProblem(source.error()), *result);
    co_return false;
  }
  node::v1::ChangeMirrorRequest request;
  auto& sync = *request.mutable_sync_topics();
  sync.set_replication_factor(scope_.link().spec.replication_factor());
  for (Change& change : changes) {
    const Uuid id = Uuid::FromBytes(change.source_topic_id()).value_or(Uuid());
    if (const auto found = FindSourceTopic(**source, change.name(), id); !found) {
      result->problems.erase(change.name());
      AddTopicProblem(change.name(), SourceProblem(found.error()), *result);
    } else {
      *sync.add_topics() = std::move(change);
    }
  }
  if (sync.topics().empty()) co_return true;
  const Answer<Omissions> omissions = co_await SubmitChange(&scope_, std::move(request));
  if (!omissions) {
    AddTopicProblem("", ControllerProblem(omissions.error()), *result);
    co_return false;
  }
  const std::string next_step =
      "remove the cause, or exclude the topic or setting with weir mirror update " +
      scope_.link().name;
  for (const auto& omission : *omissions) {
    AddTopicProblem(omission.topic(), {Causes::CAUSE_NOT_COPIED, omission.message(), next_step},
                    *result);
  }
  co_return true;
}

}  // namespace weir::mirror
