// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/topic_restorer.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <vector>

#include "common/base/concat.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"
#include "common/metadata/records.h"
#include "common/metadata/topic_name.h"
#include "storage/broker/catalog.h"
#include "storage/features/backup/restore/backup_choice.h"
#include "storage/features/backup/restore/missing_objects.h"
#include "storage/features/backup/restore/reading_queues.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restore_preview.h"
#include "storage/features/backup/restore/restored_readers.h"
#include "storage/features/backup/restore/saved_topics.h"
#include "storage/features/backup/restore/tail_adoption.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr Duration kProgressInterval = std::chrono::seconds(2);
constexpr Duration kProgressPoll = std::chrono::milliseconds(20);
constexpr int64_t kCopyWorkersMax = 4;

std::unexpected<Refusal> NotBegun(const Error& error) {
  return Refuse(ErrorCode::kOperationNotAttempted, error.message);
}

std::unexpected<Refusal> NameIsTaken(const std::string& name) {
  return Refuse(ErrorCode::kTopicAlreadyExists,
                "the topic " + name +
                    " exists: restore it under another name with --as, or delete it first. If a "
                    "restore has created it, it may be incomplete, also in later backups: choose "
                    "an earlier one with --before");
}

// What another attempt left out is not stored, and the bucket may have changed since.
std::unexpected<Refusal> CreatedByAnotherAttempt(const std::string& name) {
  return Refuse(
      ErrorCode::kTopicAlreadyExists,
      "the topic " + name +
          " is restored, but by an interrupted attempt, so it is not known whether damaged objects "
          "were left out; to be sure, restore it again with --as and the same --backup");
}

// The controller keeps the logs of the attempt that comes first. If the topic existed before this
// one's commit, new records, a trim or a discard could hide what it lacks, so its logs must be
// unchanged.
bool HoldsCopy(const metadata::Image& image, const TopicCopy& copy, bool existed) {
  for (const auto& [id, copied] : copy.backup().image.remote_logs) {
    if (id.topic != copy.marker().source || RestoredLog(copy.backup(), id) == nullptr) continue;
    const metadata::RemoteLog* log = image.remote_logs.Find({copy.marker().copy, id.index});
    if (log == nullptr || log->end < copied.end) return false;
    if (existed &&
        (log->start != copied.start || log->end != copied.end || log->bytes != copied.bytes))
      return false;
    const OffsetRanges damaged = DecodeRoot(log->root).value_or(Root()).damaged;
    if (!damaged.empty() && damaged != DecodeRoot(copied.root).value_or(Root()).damaged)
      return false;
  }
  return true;
}

// An id is never used twice: a replica that missed the topic's deletion would keep its old records.
// Each attempt writes a claim here, and creates the topic only if it then finds no other.
std::string IdClaimsFolder(const ClusterId& origin, const TopicId& id) {
  return Concat(origin, "/restored-topic-ids/", id, '/');
}

host::Task<Answer<size_t>> CountIdClaims(host::ObjectStore& store, ClusterId origin, TopicId id) {
  size_t count = 0;
  for (ListingPages pages(store, {.prefix = IdClaimsFolder(origin, id)}); pages.has_more();) {
    const auto page = co_await pages.Next();
    if (!page) co_return NotBegun(page.error());
    count += page->objects.size();
  }
  co_return count;
}

// If it returns true, no other attempt has created a topic with this id, or ever will.
host::Task<Answer<bool>> ClaimId(host::Host host, ClusterId origin, TopicId id) {
  const std::string key = Concat(IdClaimsFolder(origin, id), host.random.Next());
  const auto put = co_await PutObject(*host.objects, key, {});
  if (!put) co_return NotBegun(put.error());
  const auto claims = co_await CountIdClaims(*host.objects, origin, id);
  if (!claims) co_return std::unexpected(claims.error());
  co_return *claims == 1;
}

bool HasRetentionOf(const MetadataBatch& batch, const metadata::Image& image, const TopicId& id) {
  const metadata::ConfigKey key{metadata::ConfigScope::kTopic, id.ToString(), "retention.ms"};
  const std::string* actual = image.configs.Find(key);
  for (const metadata::v1::Record& record : std::views::reverse(batch)) {
    if (record.has_config() && metadata::KeyOf(record.config()) == key)
      return actual != nullptr && *actual == record.config().value();
  }
  return actual == nullptr;
}

}  // namespace

const metadata::Image& TopicRestorer::image() const { return with_.core->image(); }

host::Task<Answer<TopicRestorer::Response>> TopicRestorer::Run(Request request) {
  if (request.new_topic().empty()) request.set_new_topic(request.topic());
  if (Continues(request)) co_return co_await AwaitProgress();
  // A node that has just started does not know yet that its cluster owns the bucket.
  CO_RETURN_IF_ERROR(co_await controller_.CatchUp());
  CO_RETURN_IF_ERROR(CheckRequest(request));
  if (!request.validate_only() && job_ && job_->copy) {
    co_return Refuse(ErrorCode::kOperationNotAttempted,
                     "this node is still restoring the topic " + job_->request.new_topic() +
                         " from the backup " + job_->response.backup() +
                         "; try again when that is done");
  }
  co_return co_await Begin(std::move(request));
}

Answer<void> TopicRestorer::CheckRequest(const Request& request) const {
  if (with_.host.objects == nullptr) {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "this node was started without --bucket, so there is no backup to restore from");
  }
  if (image().bucket.origin.is_nil() || image().bucket.is_restoring) {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "a topic can be restored only into a running cluster that owns its bucket; a new "
                  "cluster needs weir cluster restore");
  }
  for (const std::string& name : {request.topic(), request.new_topic()}) {
    RETURN_IF_ERROR(metadata::ValidateTopicName(name));
    if (!metadata::IsInternalTopic(name)) continue;
    return Refuse(ErrorCode::kInvalidRequest, name + " is one of the cluster's internal topics");
  }
  if (request.retention_ms() < -1) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "the retention must be a number of milliseconds, or -1 for no limit");
  }
  return {};
}

// The outcome of a job is only for its own caller: the topic may have been deleted again since.
bool TopicRestorer::Continues(const Request& request) const {
  if (!job_ || request.validate_only()) return false;
  if (!job_->copy) return request.topic_id() == job_->response.topic_id();
  const Request& begun = job_->request;
  return request.topic() == begun.topic() && request.new_topic() == begun.new_topic() &&
         request.has_retention_ms() == begun.has_retention_ms() &&
         request.retention_ms() == begun.retention_ms() &&
         (request.backup().id() == job_->response.backup() ||
          request.backup().SerializeAsString() == begun.backup().SerializeAsString());
}

host::Task<Answer<TopicRestorer::Response>> TopicRestorer::Begin(Request request) {
  const auto markers = co_await ListTopicRestores(scope_.store(), image().bucket.origin);
  if (!markers) co_return NotBegun(markers.error());
  CO_RETURN_IF_ERROR(co_await controller_.CatchUp());
  // With its marker, the topic may still lack partitions.
  const TopicId* existing = image().topic_ids.Find(request.new_topic());
  if (existing != nullptr &&
      std::ranges::count(*markers, *existing, &TopicRestoreMarker::copy) == 0) {
    if (existing->ToBytes() != request.topic_id()) co_return NameIsTaken(request.new_topic());
    co_return CreatedByAnotherAttempt(request.new_topic());
  }
  auto source = co_await FindSource(request);
  if (!source) co_return std::unexpected(source.error());
  // The copy finds a damaged tail by itself, and counts it.
  if (request.validate_only()) {
    std::erase_if(source->backup.cuts,
                  [&](const auto& cut) { return cut.first.topic != source->topic; });
    const auto dropped = co_await DropDamagedTails(
        scope_.host(), TailFolder(image().bucket.origin, source->name), source->backup);
    if (!dropped) co_return NotBegun(dropped.error());
  }
  Response response = PreviewTopicRestore(source->backup, source->topic, image());
  AddExpiryWarning(source->backup, source->topic, with_.host.clock.WallNow(), response);
  for (const SavedTopic& other : source->others) {
    response.add_warnings(DescribeOtherTopic(request.topic(), other));
  }
  response.set_backup(TextOf(source->name));
  response.mutable_topic()->set_topic(request.new_topic());
  const ReadingQueues queues = co_await FindReadingQueues(scope_, *with_.core, request.new_topic());
  AddTopicReaders(source->backup, source->topic, request.new_topic(), image(), queues.names,
                  response);
  if (!queues.is_complete) {
    response.add_warnings("A group coordinator is unavailable, so more queues may read the topic.");
  }
  if (request.validate_only()) {
    const auto missing = co_await FindMissingOffsets(scope_.host(), source->backup, source->topic);
    if (!missing) co_return NotBegun(missing.error());
    for (const std::string& warning : WarningsOf(*missing, source->backup))
      response.add_warnings(warning);
    for (const auto& [id, ranges] : *missing) {
      for (const auto& [start, end] : ranges)
        response.set_damaged_count(response.damaged_count() + (end - start));
    }
    co_return response;
  }
  const auto marker = co_await ChooseMarker({.copy = TopicId(with_.host.random.NextUuid()),
                                             .source = source->topic,
                                             .backup = source->name,
                                             .written_at = with_.host.clock.WallNow(),
                                             .name = request.new_topic()});
  if (!marker) co_return std::unexpected(marker.error());
  response.set_topic_id(marker->copy.ToBytes());
  source->backup.groups = {};
  source->backup.safe = {};
  job_ = Job{std::move(request), std::move(response),
             std::make_unique<TopicCopy>(scope_, std::move(source->backup), *marker)};
  host::Spawn<Answer<void>>(CopyAndCreate(*job_->copy), [this](Answer<void> outcome) {
    NoteProgress();
    job_->response.set_done(outcome.has_value());
    job_->outcome = std::move(outcome);
    job_->copy.reset();
  });
  co_return co_await AwaitProgress();
}

host::Task<Answer<TopicRestorer::Source>> TopicRestorer::FindSource(Request request) {
  const ClusterId origin = image().bucket.origin;
  const auto names = co_await ListBackups(scope_.store(), origin);
  if (!names) co_return NotBegun(names.error());
  const auto chosen = ChosenBackups(*names, request.backup());
  if (!chosen) co_return NotBegun(chosen.error());
  std::set<std::string> wanted = {request.topic()};
  auto found = co_await FindSavedTopics(scope_.host(), origin, *chosen, std::move(wanted));
  if (!found) co_return NotBegun(found.error());
  const char* why = found->empty() ? "is in no backup" : "was not tiered in any backup";
  const std::vector<SavedTopic>& topics = (*found)[request.topic()];
  if (topics.empty()) {
    co_return Refuse(ErrorCode::kUnknownTopicOrPartition,
                     Concat("the topic ", request.topic(), " ", why, " of the ", chosen->size(),
                            " that were searched; only tiered topics have records in the bucket"));
  }
  const auto saved = ChooseSavedTopic(request.topic(), topics, request.backup());
  if (!saved) co_return std::unexpected(saved.error());
  auto backup = co_await LoadBackup(scope_.host(), origin, saved->backup);
  if (!backup) co_return NotBegun(backup.error());
  // The copy is an ordinary topic, so no source will end its transactions.
  backup->image.mirrored_topics.Erase(saved->id);
  if (request.has_retention_ms()) {
    backup->image.configs.Set({metadata::ConfigScope::kTopic, saved->id.ToString(), "retention.ms"},
                              Concat(request.retention_ms()));
  }
  Source source{saved->backup, *std::move(backup), saved->id};
  for (const SavedTopic& other : topics) {
    if (other.id != saved->id && other.offset_count > 0) source.others.push_back(other);
  }
  co_return source;
}

// It goes on with an interrupted copy of the same records, and gives up any other of that name.
host::Task<Answer<TopicRestoreMarker>> TopicRestorer::ChooseMarker(TopicRestoreMarker wanted) {
  const ClusterId origin = image().bucket.origin;
  auto markers = co_await ListTopicRestores(scope_.store(), origin);
  if (!markers) co_return NotBegun(markers.error());
  std::erase_if(*markers, [&](const TopicRestoreMarker& each) { return each.name != wanted.name; });
  for (const TopicRestoreMarker& each : *markers) {
    if (each.source != wanted.source || each.backup != wanted.backup ||
        each.Age(wanted.written_at) >= TopicRestoreMarker::kLifetime / 2)
      continue;
    const auto claims = co_await CountIdClaims(scope_.store(), origin, each.copy);
    if (!claims) co_return std::unexpected(claims.error());
    if (*claims > 0 && !image().topics.Contains(each.copy)) continue;
    wanted = each;
    break;
  }
  const TopicId* existing = image().topic_ids.Find(wanted.name);
  if (existing != nullptr && *existing != wanted.copy) co_return NameIsTaken(wanted.name);
  for (const TopicRestoreMarker& other : *markers) {
    if (other.copy == wanted.copy) continue;
    // The marker keeps the sweep away from a copy whose topic may yet be created.
    const auto owns_id = co_await ClaimId(scope_.host(), origin, other.copy);
    if (!owns_id) co_return std::unexpected(owns_id.error());
    if (!*owns_id) continue;
    const auto deleted = co_await DeleteObject(scope_.store(), other.Key(origin));
    if (!deleted) co_return NotBegun(deleted.error());
  }
  co_return wanted;
}

host::Task<Answer<void>> TopicRestorer::CopyAndCreate(TopicCopy& copy) {
  const auto workers = std::clamp<int64_t>(with_.copy_bytes / kObjectBytesMax, 1, kCopyWorkersMax);
  if (const auto copied = co_await copy.Run(static_cast<int>(workers)); !copied) {
    const bool is_lasting = copied.error().is_missing_or_corrupt();
    co_return Refuse(ErrorCode::kUnknownServerError,
                     Concat("the topic is not restored: ", copied.error().message,
                            is_lasting ? "; choose another backup" : "; run it again to go on"));
  }
  co_return co_await Create(copy);
}

host::Task<Answer<void>> TopicRestorer::Create(const TopicCopy& copy) {
  const TopicRestoreMarker& marker = copy.marker();
  const ClusterId origin = image().bucket.origin;
  const auto owns_id = co_await ClaimId(scope_.host(), origin, marker.copy);
  if (!owns_id) co_return std::unexpected(owns_id.error());
  CO_RETURN_IF_ERROR(co_await controller_.CatchUp());
  const TopicId* existing = image().topic_ids.Find(marker.name);
  const bool existed = existing != nullptr;
  if (existed && *existing != marker.copy) co_return NameIsTaken(marker.name);
  if (!existed && !*owns_id) {
    co_return Refuse(ErrorCode::kOperationNotAttempted,
                     "another attempt is creating the topic " + marker.name +
                         ", or it has been created and deleted meanwhile; run it again");
  }
  const metadata::Topic topic{marker.copy, marker.name, with_.host.clock.WallNow(),
                              copy.backup().image.topics.Find(marker.source)->is_tiered_by_default};
  std::vector<MetadataBatch> batches = TopicBatches(copy.backup(), marker.source, topic, image());
  // Without its record, a topic that has just been deleted is not created again.
  if (existed) std::erase_if(batches.front(), [](const auto& each) { return each.has_topic(); });
  CO_RETURN_IF_ERROR(co_await controller_.RestoreMetadata(image().bucket, batches));
  const bool holds_copy = HoldsCopy(image(), copy, existed);
  const bool has_retention = !existed || HasRetentionOf(batches.front(), image(), marker.copy);
  const auto unmarked = co_await DeleteObject(scope_.store(), marker.Key(origin));
  LOG_IF(WARNING, !unmarked) << "a restore's marker stays for a day: " << unmarked.error();
  if (!holds_copy) co_return CreatedByAnotherAttempt(marker.name);
  if (!has_retention) {
    co_return Refuse(ErrorCode::kTopicAlreadyExists,
                     Concat("an earlier attempt has created the topic ", marker.name,
                            " with another retention, and with ", copy.damaged_count(),
                            " damaged offsets; set retention.ms with weir topic configure"));
  }
  LOG(INFO) << "restored the topic " << marker.name << " from the backup " << TextOf(marker.backup)
            << ", in which " << copy.damaged_count() << " offsets are damaged";
  co_return Answer<void>();
}

host::Task<Answer<TopicRestorer::Response>> TopicRestorer::AwaitProgress() {
  const Instant deadline = with_.host.clock.Now() + kProgressInterval;
  while (job_->copy && with_.host.clock.Now() < deadline) co_await scope_.Sleep(kProgressPoll);
  if (!job_->outcome) co_return std::unexpected(job_->outcome.error());
  if (job_->copy) {
    NoteProgress();
    co_return job_->response;
  }
  CO_RETURN_IF_ERROR(co_await controller_.CatchUp());
  if (!image().topics.Contains(TopicId::FromBytes(job_->response.topic_id()).value_or(TopicId()))) {
    co_return Refuse(ErrorCode::kUnknownTopicOrPartition,
                     "the topic " + job_->request.new_topic() +
                         " has been deleted since it was restored; run it again");
  }
  co_return job_->response;
}

void TopicRestorer::NoteProgress() {
  job_->response.set_copied_bytes(job_->copy->copied_bytes());
  job_->response.set_damaged_count(job_->copy->damaged_count());
}

}  // namespace weir::tier
