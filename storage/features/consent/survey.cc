// SPDX-License-Identifier: Apache-2.0
#include "storage/features/consent/survey.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/concat.h"
#include "common/consent/hazards.h"
#include "common/host/sleep.h"
#include "common/metadata/config_definition.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/restore.pb.h"
#include "proto/admin/statistics.pb.h"
#include "storage/features/consent/core/figures.h"
#include "storage/internal_client/lookups.h"
#include "storage/shard/call_own.h"
#include "storage/shard/result_by.h"
#include "storage/shard/topic_dependents.h"

namespace weir::consent {
namespace {

namespace v1 = admin::v1;
using storage::ShardCore;

// An operator lowers min.insync.replicas while nodes hang, and such a loss has no count anyway.
constexpr Duration kDurabilityPatience = std::chrono::seconds(1);
constexpr Duration kRetryPause = std::chrono::milliseconds(50);

const metadata::Topic* TopicOf(const metadata::Image& image, std::string_view resource) {
  constexpr std::string_view kPrefix = "topics/";
  if (!resource.starts_with(kPrefix) || resource == kOtherTopics) return nullptr;
  return image.TopicNamed(std::string(resource.substr(kPrefix.size())));
}

// A leader needs a moment to open a new partition, which would then count as not known to be empty.
host::Task<node::v1::LeaderOffsetsResponse> AskLeaders(const ShardCore* core,
                                                       storage::Selection selection,
                                                       node::v1::LeaderOffsetsRequest question,
                                                       Instant deadline) {
  while (true) {
    auto found = co_await core->client.AskOffsets(selection, question);
    const bool is_final = std::ranges::all_of(found.unavailable(), [&](const auto& each) {
      return core->client.LeaderOf(selection.topic, each.partition()) == kNoNode;
    });
    if (is_final || core->host.clock.Now() >= deadline) co_return found;
    co_await host::Sleep(core->host, kRetryPause);
  }
}

host::Task<std::optional<Loss>> CountRecords(const ShardCore* core, host::Caller caller, Loss risk,
                                             Instant deadline) {
  const auto selection = core->client.Select(risk.resource, {});
  if (!selection) co_return risk;
  const bool may_describe =
      access::MayDescribe(*core->access, caller,
                          security::Resource::Topic(TopicOf(core->image(), risk.resource)->name));
  const auto found = co_await AskLeaders(
      core, *selection, LeaderQuestionOf(risk, core->host.clock.WallNow()), deadline);
  std::optional<Loss> loss = WithFigures(risk, found);
  co_return loss && !may_describe ? risk : loss;
}

host::Task<std::optional<Loss>> CountBackups(const ShardCore* core, host::Caller caller,
                                             Loss risk) {
  if (core->image().backups.empty()) co_return std::nullopt;
  const auto listed = co_await storage::CallOwn(core, caller, v1::Restores::kGetBackups, {});
  if (!listed) co_return risk;
  const int64_t kept_from = core->host.clock.WallNow().ms - *metadata::ParseNumber(risk.value);
  risk.count = std::ranges::count_if(
      listed->backups(), [&](const auto& each) { return each.backed_up_at_ms() < kept_from; });
  if (risk.count == 0) co_return std::nullopt;
  risk.description += Concat(": up to ", *risk.count, " of ", listed->backups_size(), " now");
  co_return risk;
}

host::Task<std::optional<Loss>> CountIdleGroups(const ShardCore* core, host::Caller caller,
                                                Loss risk) {
  if (storage::CoordinatorsIn(core->image()).empty()) co_return std::nullopt;
  v1::ListGroupStatisticsRequest request;
  request.set_state("Empty");
  request.set_page_size(1);
  const auto idle =
      co_await storage::CallOwn(core, caller, v1::Statistics::kListGroupStatistics, request);
  if (idle && idle->unavailable_coordinator_count() == 0) {
    risk.at_stake = idle->total_size();
    risk.description +=
        ": you can see " + Counted(idle->total_size(), "group") + " without members";
  }
  co_return risk;
}

host::Task<std::optional<Loss>> CountAwaitedDeadLetters(const ShardCore* core, host::Caller caller,
                                                        Loss risk) {
  if (storage::CoordinatorsIn(core->image()).empty()) co_return std::nullopt;
  if (!risk.resource.starts_with("queues/")) co_return risk;
  v1::GetQueueRequest request;
  request.set_name(risk.resource);
  const auto queue = co_await storage::CallOwn(core, caller, v1::Queues::kGetQueue, request);
  if (!queue && queue.error().code == ErrorCode::kGroupIdNotFound) co_return std::nullopt;
  if (!queue || queue->backlog().depth() < 0) co_return risk;
  risk.count = queue->backlog().awaiting_dead_letter();
  if (risk.count == 0) co_return std::nullopt;
  risk.description += ": " + Counted(*risk.count, "record");
  co_return risk;
}

// Nothing for a risk to nothing.
host::Task<std::optional<Loss>> Measure(const ShardCore* core, host::Caller caller, Loss risk,
                                        Instant deadline) {
  co_await host::Yield(core->host.strand);
  if (TopicOf(core->image(), risk.resource) != nullptr) {
    co_return co_await CountRecords(core, caller, risk, deadline);
  }
  if (risk.kind == kBackups) co_return co_await CountBackups(core, caller, risk);
  if (risk.kind == kOffsets) co_return co_await CountIdleGroups(core, caller, risk);
  if (risk.kind == kSkippedRecords) co_return co_await CountAwaitedDeadLetters(core, caller, risk);
  co_return risk;
}

// It runs beside the measurements, so it has their type.
host::Task<std::optional<Loss>> FindDependents(const ShardCore* core, host::Caller caller,
                                               metadata::Topic topic,
                                               std::vector<Dependent>* found) {
  *found = co_await DependentsOf(core, caller, topic);
  co_return std::nullopt;
}

// Dependents are named for a change of one topic's records. A default of all topics has too many.
std::optional<metadata::Topic> OnlyTopicOf(const metadata::Image& image, const v1::Effect& risks) {
  std::set<std::string_view> resources;
  for (const auto& risk : risks.losses()) {
    if (risk.kind() != kDurability) resources.insert(risk.resource());
  }
  const metadata::Topic* topic =
      resources.size() == 1 ? TopicOf(image, *resources.begin()) : nullptr;
  return topic != nullptr ? std::optional(*topic) : std::nullopt;
}

}  // namespace

host::Task<Answer<void>> Survey(const ShardCore* core, host::Caller caller, v1::Effect risks,
                                LogIndex index, Plan* plan) {
  if (risks.losses().empty()) co_return Answer<void>();
  if (index > core->image().index) {
    CO_RETURN_IF_ERROR(co_await host::Await<Answer<void>>(
        [&](auto done) { core->catalog->Await(index, std::move(done)); }));
  }
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the shard replaces its image.
  const metadata::Image image = core->image();
  const bool has_counts = std::ranges::any_of(
      risks.losses(), [](const auto& risk) { return risk.kind() != kDurability; });
  const Instant deadline =
      core->host.clock.Now() + (has_counts ? kSurveyPatience : kDurabilityPatience);
  std::vector<host::Task<std::optional<Loss>>> tasks;
  for (const auto& each : risks.losses()) {
    const Loss risk{.kind = each.kind(),
                    .resource = each.resource(),
                    .description = each.description(),
                    .setting = each.setting(),
                    .value = each.value()};
    tasks.push_back(storage::ResultBy<std::optional<Loss>>(
        &core->host.strand, deadline, Measure(core, caller, risk, deadline), risk));
  }
  std::vector<Dependent> dependents;
  if (const auto only = OnlyTopicOf(image, risks)) {
    tasks.push_back(FindDependents(core, caller, *only, &dependents));
  }
  bool loses_any = false;
  for (const auto awaited = co_await host::All(std::move(tasks));
       const std::optional<Loss>& loss : awaited) {
    if (!loss) continue;
    loses_any = true;
    const metadata::Topic* topic = TopicOf(image, loss->resource);
    if (topic != nullptr) plan->Bind(loss->resource, topic->id.ToBytes());
    if (loss->count)
      plan->BindAtMostDouble(Concat("count ", loss->setting, ' ', loss->resource), *loss->count);
    plan->Add(*loss);
  }
  if (!loses_any) co_return Answer<void>();
  for (Dependent& each : dependents) plan->Add(std::move(each));
  co_return Answer<void>();
}

}  // namespace weir::consent
