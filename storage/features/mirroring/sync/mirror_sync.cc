// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/mirror_sync.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/mirroring/old_spec.h"
#include "storage/features/mirroring/sync/calls.h"
#include "storage/features/mirroring/sync/core/caught_up.h"
#include "storage/features/mirroring/sync/quota_sync.h"

namespace weir::mirror {
namespace {

// Also the longest pause after a round that has failed.
constexpr Duration kDefaultSyncInterval = std::chrono::seconds(5);

Duration SyncIntervalOf(const admin::v1::MirrorSpec& spec) {
  if (spec.sync_interval_ms() <= 0) return kDefaultSyncInterval;
  return std::chrono::milliseconds(spec.sync_interval_ms());
}

bool RunsPart(const metadata::Image& image, const metadata::Mirror& mirror, SyncPart part) {
  // A promotion may wait for long, and end in a failover.
  if (mirror.is_finished && part == SyncPart::kGroups) {
    return !mirror.is_paused &&
           !TopicsInPhases(image, mirror.name, {metadata::MirrorPhase::kPromoting}).empty();
  }
  // Nobody resumes a mirror that was failed over while it was paused.
  return mirror.is_finished ? part == SyncPart::kWatch : !mirror.is_paused;
}

}  // namespace

template <class Round>
void MirrorSync::AddPart(SyncPart part, Round round) {
  loops_.emplace_back(scope_, [this, part, round] { return RunPart(part, round()); });
}

MirrorSync::MirrorSync(const storage::ShardCore& core, const metadata::Mirror& mirror,
                       SyncStatus& status)
    : status_(status),
      scope_(OpenLink(core, mirror)),
      parts_(scope_, status.snapshot()),
      watch_(scope_),
      caught_up_loop_(scope_, [this] { return ReportCaughtUp(); }) {
  const admin::v1::MirrorSpec& spec = scope_.link().spec;
  AddPart(SyncPart::kTopics, [this] { return parts_.topics.Follow(); });
  AddPart(SyncPart::kGroups, [this] { return FollowGroups(); });
  if (spec.exclude_acls()) {
    status_.Forget(SyncPart::kAcls);
  } else {
    AddPart(SyncPart::kAcls, [this] { return parts_.acls.Follow(); });
  }
  if (!CopiesQuotas(spec)) {
    status_.Forget(SyncPart::kQuotas);
  } else {
    AddPart(SyncPart::kQuotas, [this] { return FollowQuotas(&scope_, &status_.snapshot()); });
  }
  if (spec.source().schema_registry_url().empty()) {
    status_.Forget(SyncPart::kSchemas);
  } else {
    AddPart(SyncPart::kSchemas, [this] { return parts_.schemas.Follow(); });
  }
  AddPart(SyncPart::kWatch, [this] { return watch_.Check(); });
  loops_.emplace_back(scope_, [this] { return AdvancePromoting(&scope_, &parts_, &status_); });
  loops_.emplace_back(scope_, [this] { return AdvanceSealing(&scope_, &status_); });
}

void MirrorSync::Wake() {
  parts_.offsets.SweepInNextPass();
  for (Repeater& loop : loops_) loop.Wake();
}

host::Task<MirrorSync::Pause> MirrorSync::RunPart(SyncPart part, host::Task<RoundResult> round) {
  const metadata::Mirror* mirror = scope_.link().mirror();
  if (mirror == nullptr || !RunsPart(scope_.image(), *mirror, part)) {
    status_.Suspend(part);
    co_return std::nullopt;
  }
  const Instant began = scope_.Now();
  const RoundResult result = co_await round;
  status_.Record(part, result, began, scope_.Now());
  const Duration interval = SyncIntervalOf(scope_.link().spec);
  co_return result.is_complete ? interval : std::min(interval, kDefaultSyncInterval);
}

host::Task<RoundResult> MirrorSync::FollowGroups() {
  CopiedGroups groups = co_await parts_.offsets.Follow();
  if (groups.is_complete) status_.SetActiveGroups(groups.active);
  RoundResult result{.is_complete = groups.is_complete,
                     .count = static_cast<int32_t>(groups.following.size())};
  result.left_out = std::move(groups.left_out);
  if (groups.problem) result.problems.emplace("", *std::move(groups.problem));
  co_return result;
}

host::Task<MirrorSync::Pause> MirrorSync::ReportCaughtUp() {
  LocalTopics topics =
      TopicsInPhases(scope_.image(), scope_.link().name,
                     {metadata::MirrorPhase::kCopying, metadata::MirrorPhase::kPromoting});
  const WallTime now = scope_.WallNow();
  const auto is_first = [](const LocalTopic& each) {
    return each.state.caught_up_at == each.state.mirrored_since;
  };
  const bool is_check_due = scope_.Now() >= caught_up_check_at_;
  if (is_check_due) caught_up_check_at_ = scope_.Now() + kCaughtUpCheckInterval;
  // Until its end is stored, a new leader takes a copy for a first one, so that cannot wait.
  std::erase_if(topics, [&](const auto& each) {
    return !is_first(each) && !(is_check_due && IsCaughtUpDue(scope_.image(), each, now));
  });
  const Duration pause = std::min(SyncIntervalOf(scope_.link().spec), kDefaultSyncInterval);
  if (topics.empty()) co_return pause;
  const Copies copies = co_await ReadTopicCopies(&scope_, topics);
  node::v1::ChangeMirrorRequest request;
  for (const LocalTopic& topic : topics) {
    const std::optional<WallTime> time = CaughtUpTimeOf(topic, copies);
    if (!time) continue;
    auto& report = *request.mutable_caught_up()->add_topics();
    report.set_topic_id(topic.id.ToBytes());
    report.set_at_ms(time->ms);
  }
  // After a failure the topics are still due at the next check.
  if (request.has_caught_up()) (void)co_await SubmitChange(&scope_, std::move(request));
  co_return pause;
}

}  // namespace weir::mirror
