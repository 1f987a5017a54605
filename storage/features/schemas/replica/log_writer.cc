// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/replica/log_writer.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"
#include "storage/features/schemas/core/decide.h"

namespace weir::registry {
namespace {

constexpr size_t kBatchCommandsMax = 256;
constexpr size_t kCommandBytesPerBatch = 1 << 20;
constexpr size_t kPendingBytesMax = 8 << 20;
constexpr size_t kPendingOverhead = 512;
constexpr Duration kAppendTimeout = std::chrono::seconds(5);

size_t PendingBytesOf(const Command& command) { return kPendingOverhead + command.ByteSizeLong(); }

}  // namespace

void LogWriter::Write(Command command, Done done) {
  if (auto leads = Leadership(); !leads) return done(std::unexpected(leads.error()));
  if (pending_bytes_ > kPendingBytesMax) {
    return done(Refuse(ErrorCode::kThrottlingQuotaExceeded, "too many changes are waiting"));
  }
  pending_bytes_ += PendingBytesOf(command);
  pending_.push_back({std::move(command), std::move(done)});
  if (!std::exchange(is_draining_, true)) host::Spawn(Drain());
}

void LogWriter::GetEnd(Callback<void(Answer<node::v1::SchemaLogPosition>)> done) {
  if (tenure_ && Leadership() == tenure_->leader) return done(MessageOf(tenure_->end));
  Write({}, [done = std::move(done)](const Answer<node::v1::SchemaResult>& result) mutable {
    if (!result) return done(std::unexpected(result.error()));
    done(result->position());
  });
}

Answer<LogLeader> LogWriter::Leadership() const {
  const storage::ShardCore& core = registry_.core();
  const std::optional<LogLeader> leader = LogLeaderOf(core.image());
  if (leader && leader->node == core.node->node_id()) return *leader;
  return Refuse(ErrorCode::kNotLeaderOrFollower, "its leader has changed");
}

host::Task<void> LogWriter::Drain() {
  co_await host::Yield(registry_.core().host.strand, &lifetime_);
  while (!pending_.empty()) {
    std::vector<Pending> batch = TakeBatch();
    auto results = co_await Commit(batch);
    for (size_t i = 0; i < batch.size(); ++i) {
      if (results) {
        batch[i].done(std::move((*results)[i]));
      } else {
        batch[i].done(std::unexpected(results.error()));
      }
    }
    if (results) continue;
    // Their senders repeat them or have given up, and a change must not take effect long after.
    pending_bytes_ = 0;
    for (Pending& each : std::exchange(pending_, {})) each.done(std::unexpected(results.error()));
  }
  is_draining_ = false;
}

std::vector<LogWriter::Pending> LogWriter::TakeBatch() {
  std::vector<Pending> batch;
  size_t bytes = 0;
  while (!pending_.empty() && batch.size() < kBatchCommandsMax && bytes < kCommandBytesPerBatch) {
    bytes += PendingBytesOf(pending_.front().command);
    batch.push_back(std::move(pending_.front()));
    pending_.pop_front();
  }
  pending_bytes_ -= bytes;
  return batch;
}

host::Task<Answer<std::vector<node::v1::SchemaResult>>> LogWriter::Commit(
    const std::vector<Pending>& batch) {
  const Answer<LogLeader> leader = Leadership();
  if (!leader) co_return std::unexpected(leader.error());
  const bool has_whole_log = tenure_ && tenure_->leader == *leader;
  if (!has_whole_log && !PLANTED_BUG("schemas: a new leader decides at once")) {
    const Answer<Position> marked = co_await Append(*leader, {});
    if (!marked) co_return std::unexpected(marked.error());
  }

  State state = registry_.state();
  const DecisionLimits limits = registry_.limits();
  const WallTime now = registry_.core().host.clock.WallNow();
  std::vector<Record> records;
  std::vector<node::v1::SchemaResult> results;
  for (const Pending& each : batch) {
    Decision decision = Decide(each.command, limits, now, state);
    std::ranges::move(decision.records, std::back_inserter(records));
    results.push_back(std::move(decision.result));
  }
  // Even without records, the commit shows that this node still led when it decided.
  const Answer<Position> end = co_await Append(*leader, std::move(records));
  if (!end) co_return std::unexpected(end.error());
  for (auto& result : results) *result.mutable_position() = MessageOf(*end);
  co_return results;
}

host::Task<Answer<Position>> LogWriter::Append(LogLeader leader, std::vector<Record> records) {
  const storage::ShardCore& core = registry_.core();
  records.push_back(MarkerRecord());
  const storage::LeaderRecords log(core.host.strand, *core.records);
  const auto appended = co_await log.Append({.partition = leader.partition,
                                             .timeout = kAppendTimeout,
                                             .leader_epoch = leader.epoch,
                                             .batch = BatchOf(records, core.host.clock.WallNow()),
                                             .origin = weir::log::Origin::kCoordinator});
  if (!appended) {
    tenure_.reset();
    co_return Refuse(appended.error().code, appended.error().message);
  }
  const Position end{leader.partition.topic, leader.epoch, appended->last + 1};
  if (!co_await registry_.Reach(end, core.host.clock.Now() + kAppendTimeout)) {
    tenure_.reset();
    co_return Refuse(ErrorCode::kRequestTimedOut, "its leader is still reading it");
  }
  tenure_ = {leader, end};
  co_return end;
}

}  // namespace weir::registry
