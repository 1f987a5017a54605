// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/sync_status.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string_view>

#include "common/api/responses.h"
#include "common/base/excerpt.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/sync/core/local_topic.h"

namespace weir::mirror {
namespace {

using metadata::MirrorPhase;

constexpr size_t kActiveGroupsMax = 100;
constexpr int kProblemsPerCauseMax = 20;
constexpr size_t kStatusTextBytesMax = 1000;
// What passes by itself is no finding before this, such as a failover at the source.
constexpr Duration kTransientTime = std::chrono::seconds(15);
// The source's metadata lags for a moment after it has created a topic or an ACL.
constexpr Duration kPropagationTime = std::chrono::seconds(1);

std::string StatusText(std::string_view bytes) {
  return api::AsText(Excerpt(bytes, kStatusTextBytesMax));
}

int64_t AgeMsOf(std::optional<Instant> time, Instant now) {
  return time ? (now - *time) / std::chrono::milliseconds(1) : -1;
}

const char* FirstWaitIn(MirrorPhase phase) {
  return phase == MirrorPhase::kPromoting ? "the source has not told yet where the partitions end"
                                          : "the partitions' leaders have not responded yet";
}

bool TakesOffsets(const metadata::Image& image, const LocalTopic& topic) {
  for (PartitionId id{topic.id, {}}; id.index.value() < topic.partition_count; ++id.index) {
    const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id);
    if (stored != nullptr && (stored->is_diverged || stored->truncate_to)) return false;
  }
  return topic.state.is_copied();
}

}  // namespace

void SyncStatus::Record(SyncPart part, const RoundResult& result, Instant began, Instant now) {
  Part& stored = parts_[part];
  std::map<std::string, Lasting> problems;
  for (const auto& [topic, problem] : result.problems) {
    const auto old = stored.problems.find(topic);
    const bool has_lasted =
        old != stored.problems.end() && old->second.problem.cause == problem.cause;
    problems.emplace(topic, Lasting{problem, has_lasted ? old->second.since : now});
  }
  stored.problems = std::move(problems);
  if (result.is_complete) stored.omissions.clear();
  for (const auto& [topic, problem] : result.problems) {
    if (!topic.empty() || problem.needs_action()) stored.omissions.insert_or_assign(topic, problem);
  }
  if (!result.is_complete) return;
  stored.synced_at = began;
  stored.count = result.count;
  stored.left_out = result.left_out;
}

bool SyncStatus::HasProblems(SyncPart part) const { return !PartOf(part).problems.empty(); }

void SyncStatus::SetActiveGroups(const std::set<std::string>& groups) {
  active_groups_.clear();
  for (const std::string& group : groups) active_groups_.push_back(StatusText(group));
}

const SyncStatus::Part& SyncStatus::PartOf(SyncPart part) const {
  static const Part kNotRun;
  const auto found = parts_.find(part);
  return found == parts_.end() ? kNotRun : found->second;
}

template <class Visit>
void SyncStatus::ForEachProblem(Visit visit) const {
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (const auto& [name, part] : parts_) {
    for (const auto& [topic, lasting] : part.problems) {
      if (seen.emplace(topic, lasting.problem.message).second) visit(topic, lasting);
    }
  }
}

admin::v1::MirrorAccount SyncStatus::LastAccount(const metadata::Image& image,
                                                 const std::string& mirror, Instant now) const {
  constexpr std::pair<SyncPart, const char*> kKinds[] = {{SyncPart::kTopics, "topic"},
                                                         {SyncPart::kGroups, "group"},
                                                         {SyncPart::kAcls, "acl"},
                                                         {SyncPart::kQuotas, "quota"},
                                                         {SyncPart::kSchemas, "schema"}};
  Account account;
  int64_t age_ms = -1;
  for (const auto& [name, kind] : kKinds) {
    if (!parts_.contains(name)) continue;
    const Part& part = PartOf(name);
    age_ms = std::max(age_ms, AgeMsOf(part.synced_at, now));
    if (part.synced_at < outdated_at_)
      account.LeftOut(kind, "",
                      "no complete round is known since the mirror or its topics changed, so any "
                      "may stay behind");
    for (const auto& [item, reason] : part.left_out) account.LeftOut(kind, item, reason);
    for (const auto& [topic, problem] : part.omissions) {
      const bool is_copied = FindMirroredTopic(image, mirror, topic) != nullptr;
      account.LeftOut(is_copied ? "setting" : kind, topic, problem.message);
    }
  }
  for (const auto& [topic, problem] : PartOf(SyncPart::kWatch).omissions)
    account.LeftOut("topic", topic, problem.message);
  for (const LocalTopic& topic : TopicsInPhases(
           image, mirror, {MirrorPhase::kCopying, MirrorPhase::kPromoting, MirrorPhase::kHeld})) {
    if (TakesOffsets(image, topic)) continue;
    account.LeftOut(
        "group", "",
        "offsets in " + topic.name +
            " may differ, because none are copied while it has diverged or is failing back");
  }
  for (const std::string& group : active_groups_)
    account.LeftOut("group", group, kActiveGroupReason);
  admin::v1::MirrorAccount message = account.ToMessage();
  message.set_age_ms(PartOf(SyncPart::kTopics).synced_at ? age_ms : -1);
  return message;
}

node::v1::ReadSyncResponse SyncStatus::Describe(const metadata::Image& image,
                                                const std::string& mirror, Instant now) const {
  node::v1::ReadSyncResponse response;
  *response.mutable_last_account() = LastAccount(image, mirror, now);
  admin::v1::MirrorSync& sync = *response.mutable_sync();
  sync.set_topics_age_ms(AgeMsOf(PartOf(SyncPart::kTopics).synced_at, now));
  sync.set_groups_age_ms(AgeMsOf(PartOf(SyncPart::kGroups).synced_at, now));
  sync.set_acls_age_ms(AgeMsOf(PartOf(SyncPart::kAcls).synced_at, now));
  sync.set_quotas_age_ms(AgeMsOf(PartOf(SyncPart::kQuotas).synced_at, now));
  sync.set_schemas_age_ms(AgeMsOf(PartOf(SyncPart::kSchemas).synced_at, now));
  sync.set_group_count(PartOf(SyncPart::kGroups).count);
  sync.set_acl_count(PartOf(SyncPart::kAcls).count);
  sync.set_quota_count(PartOf(SyncPart::kQuotas).count);
  sync.set_schema_count(PartOf(SyncPart::kSchemas).count);
  for (const std::string& group : active_groups_ | std::views::take(kActiveGroupsMax))
    sync.add_active_groups(group);

  std::map<Cause, int> counts;
  ForEachProblem([&](const std::string& topic, const Lasting& lasting) {
    if (++counts[lasting.problem.cause] > kProblemsPerCauseMax && !topic.empty()) return;
    *response.add_problems() = MessageOf(lasting.problem, mirror, topic, now - lasting.since);
  });

  for (const LocalTopic& topic :
       TopicsInPhases(image, mirror, {MirrorPhase::kPromoting, MirrorPhase::kSealing})) {
    const auto waits = waits_.find(topic.state.phase);
    const bool is_known = waits != waits_.end() && waits->second.contains(topic.id);
    node::v1::ReadSyncResponse::Promotion& promotion = *response.add_promotions();
    promotion.set_topic_id(topic.id.ToBytes());
    promotion.set_waiting_for(is_known ? StatusText(waits->second.at(topic.id))
                                       : FirstWaitIn(topic.state.phase));
  }
  return response;
}

std::vector<node::v1::MirrorReport> SyncStatus::Reports(const metadata::Mirror& mirror,
                                                        Instant now) const {
  std::map<Cause, std::pair<node::v1::MirrorReport, int>> by_cause;
  ForEachProblem([&](const std::string& topic, const Lasting& lasting) {
    const Duration age = now - lasting.since;
    if (age < (lasting.problem.needs_action() ? kPropagationTime : kTransientTime)) return;
    auto& [report, count] = by_cause[lasting.problem.cause];
    if (++count > 1) return;
    const admin::v1::MirrorProblem problem = MessageOf(lasting.problem, mirror.name, topic, age);
    report.set_mirror(mirror.name);
    report.set_mirror_created_in(mirror.created_in.value());
    report.set_cause(problem.cause());
    report.set_message((topic.empty() ? "" : topic + ": ") + problem.message());
    report.set_next_step(problem.next_step());
    report.set_needs_action(problem.needs_action());
  });
  std::vector<node::v1::MirrorReport> reports;
  for (auto& [cause, counted] : by_cause) {
    auto& [report, count] = counted;
    if (count > 1) *report.mutable_message() += " (and " + std::to_string(count - 1) + " more)";
    reports.push_back(std::move(report));
  }
  return reports;
}

}  // namespace weir::mirror
