// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/moves/future_replica.h"
#include "storage/log/format/identifier.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace weir::broker {
namespace {

constexpr size_t kCopyBytes = size_t{1} << 20;
// Damaged records may be repaired meanwhile.
constexpr Duration kReadRetryDelay = std::chrono::seconds(1);

LogExtent ExtentOf(const log::Log& log) { return {log.start(), log.written(), log.epochs()}; }

}  // namespace

FutureReplica::FutureReplica(PartitionId id, Parts parts)
    : id_(id),
      parts_(std::move(parts)),
      folder_(ReplicaFolders::PathOf(id) + "." +
              std::to_string(parts_.directory.host().random.Next()) + ".future") {}

log::Log* FutureReplica::SourceLog() const {
  const partition::Partition* source = parts_.source();
  return source == nullptr ? nullptr : source->settled_log();
}

CopyStep FutureReplica::NextStep(const log::Log& source) const {
  return NextCopyStep(ExtentOf(source), {log_->start(), log_->end(), log_->epochs()});
}

bool FutureReplica::IsComplete() const {
  const log::Log* source = SourceLog();
  return log_ && source != nullptr && source->written() == source->end() &&
         NextStep(*source).kind == CopyStep::Kind::kNone;
}

void FutureReplica::Advance() {
  CHECK(is_idle());
  log::Log* source = SourceLog();
  if (source == nullptr) return;
  if (!log_) return Open(*parts_.source());
  // This bounds the memory: one read waits to be written.
  if (log_->written() < log_->end()) return;
  log_->Upkeep(std::min(parts_.source()->high_watermark(), log_->written()), std::nullopt);
  const CopyStep step = NextStep(*source);
  switch (step.kind) {
    case CopyStep::Kind::kRestart:
      is_nearly_complete_ = false;
      return log_->Restart(step.offset, source->producers().Before(step.offset), Work());
    case CopyStep::Kind::kTruncate:
      return log_->Truncate(step.offset, Work());
    case CopyStep::Kind::kDeleteBefore:
      return log_->DeleteBefore(step.offset, Work());
    case CopyStep::Kind::kAppend:
      return Read(*source);
    case CopyStep::Kind::kNone:
      is_nearly_complete_ = true;
  }
}

// It has no journal, and syncs as it goes, so that little is left to sync during the switch.
void FutureReplica::Open(const partition::Partition& source) {
  log::LogOptions options = source.state().log;
  options.flush = true;
  options.is_background = true;
  options.topic = id_.topic;
  options.retention = {.end = source.remote_log() == nullptr ? Offset::Max() : Offset(0)};
  is_working_ = true;
  auto opened = lifetime_.Bind([this](Result<std::unique_ptr<log::Log>> log) {
    is_working_ = false;
    if (!log) return OnFailed(log.error());
    log_ = *std::move(log);
    parts_.changed();
  });
  // The directory may have had this replica before.
  parts_.folders.Remove(
      id_, parts_.directory, lifetime_.Bind([this, options, opened = std::move(opened)]() mutable {
        log::OpenLog(parts_.directory.host(), folder_, options, this, std::move(opened));
      }));
}

void FutureReplica::Read(log::Log& source) {
  if (parts_.directory.host().clock.Now() < read_not_before_) return;
  const Offset from = log_->end();
  const Offset limit = source.written();
  auto reading = std::make_shared<bool>();
  reading_ = reading;
  source.Read(from, limit, kCopyBytes,
              lifetime_.Bind([this, from, limit, reading](Result<Bytes> batches) {
                reading_.reset();
                Append(from, limit, std::move(batches));
                parts_.changed();
              }));
}

void FutureReplica::Append(Offset from, Offset limit, Result<Bytes> batches) {
  const log::Log* source = SourceLog();
  // The source may have been truncated during the read.
  if (source == nullptr || NextStep(*source) != CopyStep{CopyStep::Kind::kAppend, from}) return;
  const Instant now = parts_.directory.host().clock.Now();
  if (!batches || batches->empty()) {
    LOG_EVERY_T(WARNING, 10) << "cannot copy " << id_ << " from offset " << from << ": "
                             << (batches ? "no records" : batches.error().message);
    is_nearly_complete_ = false;
    read_not_before_ = now + kReadRetryDelay;
    return;
  }
  parts_.throttle.Take(static_cast<int64_t>(batches->size()), now);
  Answer<void> appended = parts_.directory.AdmitAppend(log::StoredSizeOf(batches->view()));
  // Batches of an epoch that the source has lost since the read are truncated by a later step.
  if (appended) appended = log_->AppendAsFollower(*std::move(batches), LeaderEpoch::Max());
  if (!appended) return OnFailed({Error::Kind::kUnavailable, appended.error().message});
  is_nearly_complete_ = log_->end() >= limit;
}

void FutureReplica::Seal() {
  CHECK(is_idle());
  log_->Close(Work([this] {
    sealed_end_ = log_->end();
    sealed_bytes_ = log_->bytes();
    log_.reset();
    Rename();
  }));
}

void FutureReplica::Rename() {
  // A log that never had a record has no folder.
  if (sealed_end_ == Offset(0)) {
    is_sealed_ = true;
    return parts_.folders.RemoveFolder(parts_.directory, folder_, [] {});
  }
  may_be_renamed_ = true;
  host::Disk* disk = &parts_.directory.host().disk;
  disk->Rename(folder_, ReplicaFolders::PathOf(id_), Work([this, disk] {
                 disk->SyncFolder(folder_.substr(0, folder_.rfind('/')),
                                  Work([this] { is_sealed_ = true; }));
               }));
}

void FutureReplica::Discard() {
  CHECK(is_idle());
  is_working_ = true;
  auto removed = lifetime_.Bind([this] {
    is_working_ = false;
    is_discarded_ = true;
    parts_.changed();
  });
  auto closed = lifetime_.Bind([this, removed = std::move(removed)](const Result<void>&) mutable {
    log_.reset();
    auto remove_sealed = [this, removed = std::move(removed)]() mutable {
      if (!may_be_renamed_) return removed();
      parts_.folders.RemoveFolder(parts_.directory, ReplicaFolders::PathOf(id_),
                                  std::move(removed));
    };
    parts_.folders.RemoveFolder(parts_.directory, folder_,
                                lifetime_.Bind(std::move(remove_sealed)));
  });
  if (log_ && !failure_) return log_->Close(std::move(closed));
  closed(Result<void>());
}

Callback<void(Result<void>)> FutureReplica::Work(Callback<void()> then) {
  is_working_ = true;
  return lifetime_.Bind([this, then = std::move(then)](const Result<void>& done) mutable {
    is_working_ = false;
    if (!done) return OnFailed(done.error());
    then();
    parts_.changed();
  });
}

void FutureReplica::OnFailed(const Error& error) {
  if (!failure_) failure_ = error;
  parts_.changed();
}

}  // namespace weir::broker
