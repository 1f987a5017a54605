// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore_point/log_cuts.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "common/base/planted_bug.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/topic_config.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/upload/object_cutter.h"

namespace weir::tier {
namespace {

// A cut holds uploads back, so it must not outlast a node that has stopped collecting it.
constexpr Duration kCutLease = std::chrono::seconds(4);
constexpr Duration kCutExpiryInterval = std::chrono::seconds(1);
// Much less than another restore point waits for its uploads.
constexpr Duration kCutAbandonedAfter = std::chrono::seconds(1);

}  // namespace

std::unexpected<Refusal> LogCuts::NotLeading(const PartitionId& id) const {
  return Refuse(ErrorCode::kNotLeaderOrFollower,
                "it does not lead " + services_.NameOf(id) + " yet, or any more");
}

Answer<void> LogCuts::HoldStart(const Key& key, LeaderEpoch epoch) {
  if (services_.Leader(key.partition, epoch) == nullptr) return NotLeading(key.partition);
  Hold& hold = holds_[key];
  if (!PLANTED_BUG("restore: the log start passes the restore point")) {
    hold.start_limit = uploader_.HoldStart(key.partition);
  }
  hold.expires_at = services_.Now() + kCutLease;
  if (!std::exchange(is_expiry_scheduled_, true)) ExpireLater();
  return {};
}

// It cuts at the log end offset, because a new leader's high watermark may be below what its
// predecessor committed.
Answer<void> LogCuts::Cut(const Key& key, LeaderEpoch epoch) {
  const partition::Partition* leader = services_.Leader(key.partition, epoch);
  if (leader == nullptr) return NotLeading(key.partition);
  const log::Log& log = *leader->log();
  const log::Transactions::Facts& transactions = log.transactions().facts();
  Pending cut{epoch, log.end(), log.end(), transactions.changed_end};
  for (const auto& [producer, open] : transactions.open) {
    cut.stable_end = std::min(cut.stable_end, open.first);
  }
  for (const auto& [producer, open] : transactions.open) {
    cut.open.push_back({producer, open.first, cut.end + std::ssize(cut.open), cut.stable_end});
  }
  if (auto held = holds_.extract(key)) cut.start_limit = std::move(held.mapped().start_limit);
  cut.upload_limit = uploader_.UploadExactlyTo(key.partition, cut.stable_end);
  cut.expires_at = services_.Now() + kCutLease;
  if (!std::exchange(is_expiry_scheduled_, true)) ExpireLater();
  cuts_.try_emplace(key, std::move(cut));
  return {};
}

void LogCuts::ExpireLater() {
  auto expire = [this] {
    const auto has_expired = [&](const auto& each) {
      return each.second.expires_at <= services_.Now();
    };
    std::erase_if(holds_, has_expired);
    std::erase_if(cuts_, has_expired);
    is_expiry_scheduled_ = !holds_.empty() || !cuts_.empty();
    if (is_expiry_scheduled_) ExpireLater();
  };
  services_.env.host.strand.RunAt(services_.Now() + kCutExpiryInterval, lifetime_.Bind(expire));
}

// Otherwise each failed restore point could hold uploads back until the next one has failed too.
void LogCuts::DropAbandoned(const PartitionId& id) {
  auto cut = cuts_.lower_bound({0, id});
  while (cut != cuts_.end() && cut->first.partition == id) {
    const Instant named_at = cut->second.expires_at - kCutLease;
    const bool is_abandoned =
        !cut->second.outcome && named_at + kCutAbandonedAfter < services_.Now();
    cut = is_abandoned ? cuts_.erase(cut) : std::next(cut);
  }
}

Answer<std::optional<node::v1::LogCut>> LogCuts::Collect(
    const Key& key, const node::v1::RestorePointRequest& request) {
  const auto found = cuts_.find(key);
  auto is_interrupted = [&](const Pending& cut) {
    return !cut.outcome && (LogOf(key) == nullptr || (cut.tail_task && cut.tail_task->expired()));
  };
  if (found == cuts_.end() || is_interrupted(found->second)) {
    return Refuse(ErrorCode::kNotLeaderOrFollower,
                  "it has lost the restore point of " + services_.NameOf(key.partition));
  }
  Pending& cut = found->second;
  cut.expires_at = services_.Now() + kCutLease;
  DropAbandoned(key.partition);
  if (!cut.outcome && !cut.tail_task) Advance(key, cut, request);
  if (!cut.outcome) return std::nullopt;
  return *cut.outcome;
}

void LogCuts::Advance(const Key& key, Pending& cut, const node::v1::RestorePointRequest& request) {
  const metadata::RemoteLog* stored = services_.env.image().remote_logs.Find(key.partition);
  const metadata::RemoteLog remote = stored != nullptr ? *stored : metadata::RemoteLog();
  if (cut.start_limit && !*cut.start_limit) {
    return Finish(key, remote,
                  Refuse(ErrorCode::kRequestTimedOut,
                         "records of " + services_.NameOf(key.partition) +
                             " were deleted after the restore point, while its uploads failed"));
  }
  if (remote.is_active && remote.end >= cut.end) return Finish(key, remote, LogCut());
  const bool is_copy_disabled = IsCopyDisabled(key.partition);
  if (remote.is_active && remote.end >= cut.stable_end && !is_copy_disabled &&
      LogOf(key)->written() >= cut.end) {
    const auto running = std::make_shared<char>();
    cut.tail_task = running;
    host::Spawn<Answer<LogCut>>(UploadTail(key, remote, request.tail_folder()),
                                [this, key, remote, running](const Answer<LogCut>& outcome) {
                                  Finish(key, remote, outcome);
                                });
  } else if (request.is_overdue() || is_copy_disabled) {
    Finish(key, remote, WithoutBacklog(key.partition, cut, remote, request.is_partial()));
  }
}

// The previous backup is better than one with incomplete transactions, unless the partition was
// incomplete in that one too.
Answer<LogCut> LogCuts::WithoutBacklog(const PartitionId& id, const Pending& cut,
                                       const metadata::RemoteLog& remote, bool is_partial) const {
  const LogCut behind{.missing_count = cut.end - remote.end,
                      .misses_transactions = cut.transactions_end > remote.end};
  const bool has_caught_up = DecodeRoot(remote.root).value_or(Root()).complete_until != kNoTime;
  if (is_partial || !behind.misses_transactions || !has_caught_up || IsCopyDisabled(id))
    return behind;
  return Refuse(ErrorCode::kRequestTimedOut,
                "the uploads of " + services_.NameOf(id) + " are " +
                    std::to_string(behind.missing_count) +
                    " offsets behind the restore point, and transactions have some of those");
}

// The upload limit keeps retention and compaction away from the records of the tail.
host::Task<Answer<LogCut>> LogCuts::UploadTail(Key key, metadata::RemoteLog remote,
                                               std::string folder) {
  const Pending& cut = cuts_.at(key);
  LogCut result{.open_transaction_count = static_cast<int32_t>(cut.open.size())};
  const int64_t bytes_max =
      std::min(services_.env.config.maintenance_share_bytes(), services_.memory.capacity());
  CutRequest request{.partition = key.partition,
                     .log = [this, key] { return LogOf(key); },
                     .from = remote.end,
                     .limit = cut.end,
                     .bytes_max = bytes_max,
                     .remote = remote};
  if (!PLANTED_BUG("restore: open transactions count as committed")) request.open = cut.open;
  while (request.from < request.limit) {
    const log::Log* log = LogOf(key);
    const auto left =
        static_cast<int64_t>(log != nullptr ? log->SuffixFrom(request.from).bytes : 0);
    request.bytes = std::clamp<int64_t>(left, 1, bytes_max);
    auto next = co_await CutNextObject(services_, request);
    if (next && !next->object) break;
    Result<void> step = next ? Result<void>() : std::unexpected(next.error());
    if (step) {
      step =
          co_await PutObject(services_.scope.store(), TailKey(folder, key.partition, request.from),
                             std::move(next->object->content));
    }
    if (!step) {
      co_return Refuse(ErrorCode::kKafkaStorageError, "uploading the open transactions of " +
                                                          services_.NameOf(key.partition) + ": " +
                                                          step.error().message);
    }
    result.tail.push_back(next->object->entry);
    result.tail_epoch = next->object->last_epoch;
    request.from = next->object->entry.end;
    request.producers = std::move(next->producers);
  }
  co_return result;
}

log::Log* LogCuts::LogOf(const Key& key) const {
  const auto cut = cuts_.find(key);
  if (cut == cuts_.end()) return nullptr;
  const partition::Partition* leader = services_.Leader(key.partition, cut->second.epoch);
  return leader != nullptr ? leader->settled_log() : nullptr;
}

bool LogCuts::IsCopyDisabled(const PartitionId& id) const {
  const auto tiering = metadata::TopicConfigOf(services_.env.image(), id.topic).tiering;
  return tiering.is_copy_disabled || !tiering.is_enabled;
}

void LogCuts::Finish(const Key& key, const metadata::RemoteLog& remote,
                     const Answer<LogCut>& outcome) {
  const auto cut = cuts_.find(key);
  if (cut == cuts_.end()) return;
  cut->second.start_limit.reset();
  cut->second.upload_limit.reset();
  if (!outcome) {
    cut->second.outcome = std::unexpected(outcome.error());
    return;
  }
  node::v1::LogCut encoded = EncodeCut(key.partition, *outcome);
  *encoded.mutable_log() = metadata::ToRecord(key.partition, remote).remote_log();
  cut->second.outcome = std::move(encoded);
}

}  // namespace weir::tier
