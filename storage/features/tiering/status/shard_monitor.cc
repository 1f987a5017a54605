// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/status/shard_monitor.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/tiering.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using node::v1::TieringReport;

constexpr size_t kMessageBytesMax = 600;

void PutFailure(const Error& error, TieringReport::Failure* out) {
  out->set_message(PrintableMessage(error));
  out->set_is_access_denied(error.kind == Error::Kind::kReadOnly);
}

TieringReport::ClaimProblem ClaimProblemOf(const Status& status) {
  switch (status.claim ? status.claim->state : ClaimState::kUnknown) {
    case ClaimState::kForeign:
      return TieringReport::CLAIM_PROBLEM_FOREIGN;
    case ClaimState::kSuperseded:
      return TieringReport::CLAIM_PROBLEM_SUPERSEDED;
    case ClaimState::kMarkerMissing:
      return TieringReport::CLAIM_PROBLEM_MARKER_MISSING;
    case ClaimState::kUnknown:
    case ClaimState::kOwned:
      break;
  }
  return TieringReport::CLAIM_PROBLEM_NONE;
}

// Returns whether it is the first, which stands for all.
bool CountPartition(const PartitionId& id, TieringReport::Partitions* partitions) {
  partitions->set_count(partitions->count() + 1);
  if (partitions->count() > 1) return false;
  partition::PutId(id, partitions);
  return true;
}

}  // namespace

ShardMonitor::ShardMonitor(host::Host host, Status& status,
                           std::function<const metadata::Image&()> image)
    : clock_(host.clock),
      status_(status),
      image_(std::move(image)),
      store_(*host.objects, host.clock,
             [this](const TopicId& topic) { return image_().topics.Contains(topic); }) {}

void ShardMonitor::TopicDeleted(const TopicId& topic) {
  store_.Forget(topic);
  status_.reads.erase(topic);
}

void ShardMonitor::ForgetDamagedObjects(const std::optional<TopicId>& topic) {
  std::erase_if(status_.damaged,
                [&](const auto& each) { return !topic || each.second.partition.topic == *topic; });
}

void ShardMonitor::DropExpiredDamage() {
  std::erase_if(status_.damaged, [&image = image_()](const auto& each) {
    const metadata::RemoteLog* log = image.remote_logs.Find(each.second.partition);
    return log == nullptr || log->is_empty() || each.second.end <= log->start;
  });
}

std::optional<Error> ShardMonitor::ReadFailure() const {
  if (status_.claim && status_.claim->error) return status_.claim->error;
  return store_.RecentReadFailure();
}

std::optional<Duration> ShardMonitor::BackupAge() const {
  const std::optional<MaintenanceStatus>& maintenance = status_.maintenance;
  if (!maintenance) return std::nullopt;
  if (!maintenance->backed_up_at) return clock_.Now() - maintenance->since;
  return std::chrono::milliseconds(
      std::max<int64_t>(0, clock_.WallNow().ms - maintenance->backed_up_at->ms));
}

Reading ShardMonitor::ReadTopic(const TopicId& topic) const {
  const auto copy = [](const auto& from, const auto& first, const auto& last, auto& to) {
    to.insert(from.lower_bound(first), from.upper_bound(last));
  };
  const PartitionId first{topic, PartitionIndex(0)};
  const PartitionId last{topic, PartitionIndex::Max()};
  Reading reading;
  reading.at = clock_.Now();
  copy(status_.uploads, first, last, reading.status.uploads);
  copy(status_.downloads, first, last, reading.status.downloads);
  copy(status_.reads, topic, topic, reading.status.reads);
  copy(store_.usage().topics, topic, topic, reading.usage.topics);
  return reading;
}

Reading ShardMonitor::Read() {
  DropExpiredDamage();
  return {.at = clock_.Now(),
          .location = store_.location(),
          .status = status_,
          .usage = store_.usage(),
          .read_failure = ReadFailure(),
          .backup_age = BackupAge()};
}

void ShardMonitor::AddUploadProblems(Duration window, TieringReport& report) const {
  const Instant now = clock_.Now();
  for (const auto& [id, upload] : status_.uploads) {
    if (upload.error && CountPartition(id, report.mutable_failing_uploads())) {
      PutFailure(*upload.error, report.mutable_upload_failure());
    }
    if (UploadLag(upload, now) > window) CountPartition(id, report.mutable_overdue_uploads());
  }
  for (const auto& [id, download] : status_.downloads) {
    if (download.error && CountPartition(id, report.mutable_stalled_downloads())) {
      PutFailure(*download.error, report.mutable_download_failure());
    }
  }
}

std::optional<TieringReport> ShardMonitor::FindProblems() {
  DropExpiredDamage();
  const Duration window = metadata::LossWindowOf(image_());
  TieringReport report;
  report.set_claim_problem(ClaimProblemOf(status_));
  if (const auto failure = ReadFailure()) PutFailure(*failure, report.mutable_read_failure());
  report.set_is_slow(store_.IsSlow());
  AddUploadProblems(window, report);
  report.set_is_backup_overdue(BackupAge().value_or(Duration()) > window);
  if (const auto& maintenance = status_.maintenance) {
    if (maintenance->backup_error) {
      PutFailure(*maintenance->backup_error, report.mutable_backup_failure());
    }
    if (maintenance->sweep_error) {
      PutFailure(*maintenance->sweep_error, report.mutable_sweep_failure());
    }
  }
  for (const DamagedObject& object : status_.damaged | std::views::values) {
    TieringReport::DamagedObject* out = report.add_damaged_objects();
    partition::PutId(object.partition, out);
    out->set_start_offset(object.start.value());
    out->set_end_offset(object.end.value());
    out->set_is_missing(object.error.kind == Error::Kind::kNotFound);
    out->set_is_unreadable(object.error.kind == Error::Kind::kUnreadable);
  }
  if (report.ByteSizeLong() == 0) return std::nullopt;
  report.set_location(store_.location());
  return report;
}

std::string PrintableMessage(const std::optional<Error>& error) {
  if (!error) return "";
  std::string text = Excerpt(error->message, kMessageBytesMax);
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return text;
}

}  // namespace weir::tier
