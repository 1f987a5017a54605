// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/replica/registry.h"

#include <algorithm>
#include <string>

#include "common/base/planted_bug.h"
#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/settings.h"
#include "proto/admin/mirrors.pb.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/replica/log_leader.h"
#include "storage/shard/ask_controller.h"

namespace weir::registry {
namespace {

using node::v1::SchemaLog;

constexpr Duration kRefreshPatience = std::chrono::seconds(1);
// It covers a failover from a leader that hangs.
constexpr Duration kConfirmPatience = std::chrono::seconds(8);
constexpr Duration kLeaderRetry = std::chrono::milliseconds(25);
// A call is repeated after this, in case a new leader has replaced one that hangs.
constexpr Duration kAttemptPatience = std::chrono::seconds(2);

// A promotion copies the schemas a last time, also one that has finished the mirror.
bool StillCopies(const metadata::Image& image, const metadata::Mirror& mirror) {
  return !mirror.is_finished || std::ranges::any_of(image.mirrored_topics, [&](const auto& entry) {
    return entry.second.mirror == mirror.name && entry.second.is_copied();
  });
}

std::string MirrorThatCopiesSchemas(const metadata::Image& image) {
  for (const auto& [name, mirror] : image.mirrors) {
    admin::v1::MirrorSpec spec;
    if (!StillCopies(image, mirror) || !spec.ParseFromString(mirror.spec)) continue;
    if (!spec.source().schema_registry_url().empty()) return name;
  }
  return "";
}

bool HasMirroredRecords(const metadata::Image& image) {
  return image.mirrors.size() > 0 || std::ranges::any_of(image.configs, [](const auto& entry) {
           return entry.first.key == mirror::kFormerMirrorKey;
         });
}

}  // namespace

Registry::Registry(const storage::ShardCore& core, const Config& config)
    : core_(core),
      config_(config),
      parsed_(config.parsed_bytes_max() / core.node->shard_count()),
      work_(core.host.work) {}

bool Registry::has_log() const { return core_.image().topic_ids.Contains(metadata::kSchemasTopic); }

const State& Registry::state() const {
  static const State kEmpty;
  return snapshot_ ? snapshot_->state : kEmpty;
}

DecisionLimits Registry::limits() const {
  return {.bytes_max = config_.stored_bytes_max(),
          .is_restoring = core_.image().bucket.is_restoring,
          .mirror = MirrorThatCopiesSchemas(core_.image()),
          .has_foreign_records =
              state().first_id <= 1 && (had_mirrored_records_ || HasMirroredRecords(core_.image())),
          .id_salt = std::hash<ClusterId>()(core_.image().cluster_id)};
}

// Routes and applications may have copied the records into topics that remain.
void Registry::ImageChanged(const metadata::Image& before, const metadata::Image& after) {
  if (before.mirrors.size() == after.mirrors.size() && before.configs == after.configs) return;
  if (state().first_id > 1 || !HasMirroredRecords(before) || HasMirroredRecords(after)) return;
  if (!std::exchange(had_mirrored_records_, true)) host::Spawn(SkipMirroredIds());
}

host::Task<void> Registry::SkipMirroredIds() {
  node::v1::SchemaCommand command;
  command.mutable_settings()->set_source_max_id(0);
  while (!co_await Submit(command, core_.host.clock.Now() + kConfirmPatience))
    co_await host::Sleep(core_.host, kConfirmPatience);
}

// A registry that follows a mirror leaves out its gap. Otherwise two clusters that mirror each
// other would skip more ids in every round.
int32_t Registry::MaxIdOf(const std::string& context) const {
  int64_t end = UsedIdsEndOf(state(), context);
  if (end < state().first_id && MirrorThatCopiesSchemas(core_.image()).empty())
    end = state().first_id;
  return static_cast<int32_t>(std::min<int64_t>(end - 1, INT32_MAX));
}

host::Task<Outcome<void>> Registry::Refresh() {
  if (!is_loaded()) co_return co_await Confirm();
  if (is_cut_off_) {
    if (!refresh_.is_running) Join(refresh_, [](const Outcome<void>&) {});
    co_return Outcome<void>();
  }
  const auto refreshed =
      co_await host::Await<Outcome<void>>([this](auto done) { Join(refresh_, std::move(done)); });
  co_return is_loaded() ? Outcome<void>() : refreshed;
}

host::Task<Outcome<void>> Registry::Confirm() {
  if (PLANTED_BUG("schemas: a miss is not confirmed") && is_loaded()) co_return Outcome<void>();
  co_return co_await host::Await<Outcome<void>>(
      [this](auto done) { Join(confirm_, std::move(done)); });
}

host::Task<Outcome<node::v1::SchemaResult>> Registry::Submit(node::v1::SchemaCommand command,
                                                             Instant deadline) {
  CO_RETURN_IF_ERROR(co_await EnsureLog());
  auto result = co_await AskLeader(SchemaLog::kWrite, std::move(command), deadline);
  if (!result) co_return result;
  // The result stands even if this node is slow to read it.
  co_await Reach(PositionOf(result->position()), deadline);
  if (result->error_code() == 0) co_return result;
  co_return Reject(static_cast<Code>(result->error_code()), result->error_message());
}

void Registry::Publish(std::shared_ptr<const Snapshot> snapshot) {
  snapshot_ = std::move(snapshot);
  if (!snapshot_) return;
  std::list<Reacher> reached;
  for (auto at = reachers_.begin(); at != reachers_.end();) {
    const auto each = at++;
    if (!snapshot_->position.Covers(each->position)) continue;
    core_.host.strand.Cancel(each->timer);
    reached.splice(reached.end(), reachers_, each);
  }
  for (Reacher& reacher : reached) reacher.done(true);
}

host::Task<bool> Registry::Reach(Position position, Instant deadline) {
  if (snapshot_ && snapshot_->position.Covers(position)) co_return true;
  co_return co_await host::Await<bool>([&](auto done) {
    const auto at = reachers_.insert(reachers_.end(), {position, std::move(done)});
    at->timer = core_.host.strand.RunAt(deadline, lifetime_.Bind([this, at] {
      auto expired = std::move(at->done);
      reachers_.erase(at);
      expired(false);
    }));
  });
}

void Registry::Join(Barrier& barrier, Done done) {
  barrier.waiting.push_back(std::move(done));
  if (!std::exchange(barrier.is_running, true)) host::Spawn(RunRounds(barrier));
}

host::Task<void> Registry::RunRounds(Barrier& barrier) {
  co_await host::Yield(core_.host.strand, &lifetime_);
  while (!barrier.waiting.empty()) {
    std::vector<Done> round = std::exchange(barrier.waiting, {});
    const Outcome<void> outcome = co_await (this->*barrier.round)();
    for (Done& done : round) done(outcome);
    // Otherwise those who came a moment later would wait twice as long for the same error.
    if (!outcome) {
      for (Done& done : std::exchange(barrier.waiting, {})) done(outcome);
    }
  }
  barrier.is_running = false;
}

host::Task<Outcome<void>> Registry::RefreshRound() {
  const Instant deadline = core_.host.clock.Now() + kRefreshPatience;
  const auto end = co_await AskLeader(SchemaLog::kGetEnd, {}, deadline);
  Outcome<void> outcome;
  if (end) {
    outcome = co_await Await(PositionOf(*end), deadline);
  } else {
    outcome = std::unexpected(end.error());
  }
  is_cut_off_ = !outcome;
  co_return outcome;
}

host::Task<Outcome<void>> Registry::ConfirmRound() {
  if (!has_log()) {
    CO_RETURN_IF_ERROR(CheckMayCreateLog());
    // No change is acknowledged before the log's creation is committed.
    const Answer<void> caught_up = co_await storage::CatchUpWithController(&core_);
    if (!caught_up) {
      co_return Reject(
          Code::kStoreError,
          "this node cannot tell whether the cluster has schemas: " + caught_up.error().message);
    }
    if (!has_log()) co_return CheckMayCreateLog();
  }
  const Instant deadline = core_.host.clock.Now() + kConfirmPatience;
  const auto result = co_await AskLeader(SchemaLog::kWrite, {}, deadline);
  if (!result) co_return std::unexpected(result.error());
  const Outcome<void> outcome = co_await Await(PositionOf(result->position()), deadline);
  if (outcome) is_cut_off_ = false;
  co_return outcome;
}

Outcome<void> Registry::CheckMayCreateLog() const {
  if (!config_.is_enabled) {
    return Reject(Code::kNotPermitted,
                  "the schema registry is off: start the nodes with --schema_registry_listen");
  }
  return {};
}

host::Task<Outcome<void>> Registry::EnsureLog() {
  if (has_log()) co_return Outcome<void>();
  CO_RETURN_IF_ERROR(CheckMayCreateLog());
  const Answer<void> created = co_await host::Await<Answer<void>>([this](auto done) {
    core_.internal_topics->Ensure(
        metadata::kSchemasTopic,
        host::Homebound(core_.host.strand, Callback<void(Answer<void>)>(std::move(done))));
  });
  if (created) co_return Outcome<void>();
  co_return Reject(Code::kStoreError, created.error().message);
}

host::Task<Outcome<void>> Registry::Await(Position position, Instant deadline) {
  if (co_await Reach(position, deadline)) co_return Outcome<void>();
  co_return Reject(Code::kTimeout, "this node has not read all of " +
                                       std::string(metadata::kSchemasTopic) + " yet: try again");
}

template <class Request, class Response>
host::Task<Outcome<Response>> Registry::AskLeader(rpc::Method<Request, Response> method,
                                                  Request request, Instant deadline) {
  const host::Clock& clock = core_.host.clock;
  std::string cause = "it has no leader";
  for (; clock.Now() < deadline; co_await host::Sleep(core_.host, kLeaderRetry, &lifetime_)) {
    const std::optional<LogLeader> leader = LogLeaderOf(core_.image());
    if (!leader || leader->node == kNoNode) continue;
    Answer<Response> response = co_await host::Await<Answer<Response>>([&](auto done) {
      core_.peers->Ask(leader->node, method, request, lifetime_.Bind(std::move(done)),
                       std::min(kAttemptPatience, deadline - clock.Now()));
    });
    if (response) co_return *std::move(response);
    cause = response.error().message;
  }
  co_return Reject(Code::kNoLeader,
                   "the schema registry's log " + std::string(metadata::kSchemasTopic) +
                       " is not available: " + cause + ". Try again, and see weir cluster health");
}

}  // namespace weir::registry
