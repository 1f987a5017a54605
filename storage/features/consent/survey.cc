// SPDX-License-Identifier: Apache-2.0
#include "storage/features/consent/survey.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/concat.h"
#include "common/consent/hazards.h"
#include "common/host/sleep.h"
#include "common/metadata/config_definition.h"
#include "proto/admin/restore.pb.h"
#include "proto/admin/statistics.pb.h"
#include "storage/features/consent/core/figures.h"
#include "storage/features/consent/dependents.h"
#include "storage/internal_client/lookups.h"
#include "storage/shard/call_own.h"

namespace weir::consent {
namespace {

namespace v1 = admin::v1;
using storage::ShardCore;

// Less than clients wait for one node. An operator must be able to lower min.insync.replicas while
// a node hangs.
constexpr Duration kPatience = std::chrono::seconds(3);
constexpr Duration kRetryPause = std::chrono::milliseconds(50);

// What the tasks of one survey have found so far. They may outlive the call.
struct Findings {
  // In the order of the risks. An empty one is a risk to nothing.
  std::vector<std::optional<Loss>> losses;
  // Empty until the coordinators have responded.
  std::optional<std::vector<Dependent>> groups = {};
  Instant deadline;
};
using SharedFindings = std::shared_ptr<Findings>;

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
  risk.description += Concat(": ", *risk.count, " of ", listed->backups_size(), " now");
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
    risk.description +=
        ": you can see " + Counted(idle->total_size(), "group") + " without members";
  }
  co_return risk;
}

host::Task<bool> Measure(const ShardCore* core, host::Caller caller, SharedFindings findings,
                         size_t place) {
  co_await host::Yield(core->host.strand);
  std::optional<Loss>& loss = findings->losses[place];
  if (TopicOf(core->image(), loss->resource) != nullptr) {
    loss = co_await CountRecords(core, caller, *loss, findings->deadline);
  } else if (loss->kind == kBackups) {
    loss = co_await CountBackups(core, caller, *loss);
  } else if (loss->kind == kOffsets) {
    loss = co_await CountIdleGroups(core, caller, *loss);
  }
  co_return true;
}

host::Task<bool> NameGroups(const ShardCore* core, host::Caller caller, SharedFindings findings,
                            std::string topic) {
  co_await host::Yield(core->host.strand);
  findings->groups = co_await GroupsOn(core, caller, topic);
  co_return true;
}

// The tasks go on after the deadline, but nobody waits for them.
host::Task<bool> AllUntil(host::Strand* strand, Instant deadline,
                          std::vector<host::Task<bool>> tasks) {
  co_return co_await host::Await<bool>([&](auto done) {
    auto first = std::make_shared<std::optional<decltype(done)>>(std::move(done));
    const auto finish = [first] {
      if (auto waiting = std::exchange(*first, std::nullopt)) (*waiting)(true);
    };
    strand->RunAt(deadline, finish);
    host::Spawn<std::vector<bool>>(host::All(std::move(tasks)),
                                   [finish](const std::vector<bool>&) { finish(); });
  });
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
  const metadata::Image image = core->image();
  const auto findings = std::make_shared<Findings>();
  findings->deadline = core->host.clock.Now() + kPatience;
  std::vector<host::Task<bool>> tasks;
  for (const auto& risk : risks.losses()) {
    findings->losses.emplace_back(Loss{.kind = risk.kind(),
                                       .resource = risk.resource(),
                                       .description = risk.description(),
                                       .setting = risk.setting(),
                                       .value = risk.value()});
  }
  for (size_t i = 0; i < findings->losses.size(); ++i) {
    tasks.push_back(Measure(core, caller, findings, i));
  }
  const std::optional<metadata::Topic> only = OnlyTopicOf(image, risks);
  if (only) tasks.push_back(NameGroups(core, caller, findings, only->name));
  co_await AllUntil(&core->host.strand, findings->deadline, std::move(tasks));

  bool loses_any = false;
  for (const std::optional<Loss>& loss : findings->losses) {
    if (!loss) continue;
    loses_any = true;
    const metadata::Topic* topic = TopicOf(image, loss->resource);
    if (topic != nullptr) plan->Bind(loss->resource, topic->id.ToBytes());
    plan->Add(*loss);
  }
  if (!only || !loses_any) co_return Answer<void>();
  for (Dependent& each : WritersAndRoutesOn(*core->access, caller, image, *only)) {
    plan->Add(std::move(each));
  }
  for (Dependent& each : findings->groups.value_or(std::vector{UnknownGroupsOn(only->name)})) {
    plan->Add(std::move(each));
  }
  co_return Answer<void>();
}

}  // namespace weir::consent
