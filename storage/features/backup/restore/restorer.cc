// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restorer.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <ranges>
#include <vector>

#include "common/base/concat.h"
#include "common/base/excerpt.h"
#include "common/consent/plan.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/tiering.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/broker/catalog.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/features/backup/collect/group_backup_service.h"
#include "storage/features/backup/collect/leader_calls.h"
#include "storage/features/backup/collect/schema_pages.h"
#include "storage/features/backup/restore/backup_choice.h"
#include "storage/features/backup/restore/later_epochs.h"
#include "storage/features/backup/restore/lost_history.h"
#include "storage/features/backup/restore/missing_objects.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restore_preview.h"
#include "storage/features/backup/restore/restored_mirrors.h"
#include "storage/features/backup/restore/saved_topics.h"
#include "storage/features/backup/restore/tail_adoption.h"
#include "storage/features/tiering/claim/ownership.h"
#include "storage/features/tiering/stored_backup/backup_objects.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

using metadata::BucketClaim;

// Longer than the default session timeout, after which members that joined too early are removed.
constexpr Duration kImportPatience = std::chrono::seconds(60);
constexpr size_t kConcurrentImports = 64;

std::unexpected<Refusal> NotAttempted(std::string why) {
  return Refuse(ErrorCode::kOperationNotAttempted, std::move(why));
}

std::unexpected<Refusal> NoBucket() {
  return NotAttempted(
      "this node has no bucket: start all storage nodes with the old cluster's --bucket flags");
}

std::unexpected<Refusal> Interrupted(const std::string& why) {
  return Refuse(ErrorCode::kUnknownServerError,
                "the restore is incomplete: " + why + "; run it again to complete it");
}

host::Task<Result<void>> CheckObjects(host::Host host, Backup& backup,
                                      admin::v1::RestoreClusterResponse& out) {
  const auto missing = co_await FindMissingOffsets(host, backup);
  if (!missing) co_return std::unexpected(missing.error());
  for (const std::string& warning : WarningsOf(*missing, backup)) out.add_warnings(warning);
  out.set_damaged_partition_count(static_cast<int32_t>(missing->size()));
  MarkDamaged(*missing, backup);
  co_return Result<void>();
}

// The caller may never have seen the response of the attempt that completed the restore.
host::Task<Result<Restorer::Response>> DescribeCompletedRestore(host::Host host,
                                                                BucketClaim claim) {
  Restorer::Response response;
  response.set_already_restored(true);
  const auto names = co_await ListBackups(*host.objects, claim.origin);
  if (!names) co_return std::unexpected(names.error());
  const auto first = std::ranges::find(*names, claim.restore_count, &BackupName::restore_count);
  if (first != names->end()) {
    auto backup = co_await LoadBackup(host, claim.origin, *first);
    if (!backup) co_return std::unexpected(backup.error());
    const bool is_restored_copy = backup->image.bucket.restore_count < claim.restore_count;
    if (is_restored_copy) {
      CO_RETURN_IF_ERROR(co_await CheckObjects(host, *backup, response));
      co_return response;
    }
  }
  response.add_warnings(
      "The restored backup has expired, so it is not known whether it was complete. See the log of "
      "the node that restored it.");
  co_return response;
}

}  // namespace

const metadata::Image& Restorer::image() const { return with_.core->image(); }

host::Task<Answer<Restorer::Response>> Restorer::Run(Request request) {
  if (with_.host.objects == nullptr) co_return NoBucket();
  if (auto current = co_await controller_.CatchUp(); !current)
    co_return NotAttempted(current.error().message);
  if (image().bucket.restore_count > 0 && !image().bucket.is_restoring) {
    const auto response = co_await DescribeCompletedRestore(scope_.host(), image().bucket);
    if (response) co_return *response;
    co_return NotAttempted("this cluster is already restored, but its backup cannot be checked: " +
                           response.error().message);
  }
  if (!image().bucket.is_restoring) {
    if (auto fit = metadata::RequireRestorable(image()); !fit) {
      co_return NotAttempted(fit.error().message);
    }
  }
  const auto claim = co_await FindClaim();
  if (!claim) co_return NotAttempted(claim.error().message);
  {
    // Also before a real restore: the old cluster is fenced only for a backup that can be used.
    auto backup = co_await LoadChosenBackup(*claim, request.backup());
    if (!backup) co_return NotAttempted(backup.error().message);
    const auto dropped = co_await DropDamagedTails(
        scope_.host(), TailFolder(claim->origin, backup->name), backup->content);
    if (!dropped) co_return NotAttempted(dropped.error().message);
    Answer<Response> preview = Prepare(request, *backup);
    if (!preview) co_return preview;
    const auto rehearsed =
        co_await RestoreSchemas(scope_, *with_.core->schema_archive, backup->content,
                                claim->restore_count, /*is_dry_run=*/true);
    if (!rehearsed) co_return std::unexpected(rehearsed.error());
    if (request.validate_only()) {
      const auto checked = co_await CheckObjects(scope_.host(), backup->content, *preview);
      if (!checked) co_return NotAttempted(checked.error().message);
      const auto recreated = co_await WarningsOfRecreatedTopics(scope_.host(), backup->content);
      preview->mutable_warnings()->Add(recreated.begin(), recreated.end());
      co_return preview;
    }
  }
  // From here on no topic can be created, no schema registered, and no consumer can start.
  if (auto begun = co_await controller_.Claim(*claim); !begun)
    co_return NotAttempted(begun.error().message);
  co_return co_await Restore(*claim, std::move(request));
}

host::Task<Answer<admin::v1::GetBackupsResponse>> Restorer::GetBackups(
    admin::v1::GetBackupsRequest /*request*/) {
  if (with_.host.objects == nullptr) co_return NoBucket();
  Result<BucketClaim> claim = image().bucket;
  if (claim->origin.is_nil()) claim = co_await FindClaim();
  if (!claim) co_return NotAttempted(claim.error().message);
  const auto names = co_await ListBackups(scope_.store(), claim->origin);
  if (!names) co_return NotAttempted(names.error().message);
  admin::v1::GetBackupsResponse response;
  for (const BackupName& name : *names) {
    admin::v1::GetBackupsResponse::Backup& added = *response.add_backups();
    added.set_id(TextOf(name));
    added.set_backed_up_at_ms(name.taken_at.ms);
  }
  co_return response;
}

host::Task<Answer<admin::v1::DiscardBackupsResponse>> Restorer::DiscardBackups(
    admin::v1::DiscardBackupsRequest request) {
  const BucketClaim claim = image().bucket;
  if (with_.host.objects == nullptr || claim.origin.is_nil()) {
    co_return NotAttempted("this node has no bucket, or this cluster does not own its prefix");
  }
  auto backups = co_await ListBackups(scope_.store(), claim.origin);
  if (!backups) co_return NotAttempted(backups.error().message);
  if (auto current = co_await controller_.CatchUp(); !current)
    co_return NotAttempted(current.error().message);
  auto lost = co_await DescribeLostHistory(scope_.host(), image(), *std::move(backups));
  if (!lost) co_return NotAttempted(lost.error().message);
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) co_return std::unexpected(plan.error());
  int64_t records = 0;
  for (const auto& topic : lost->topics()) records += topic.record_count();
  for (const std::string& key : lost->keys()) plan->Bind(key, 0);
  if (!lost->keys().empty()) {
    plan->Add(consent::Loss{
        .kind = consent::kBackups,
        .resource = "backups",
        .count = lost->keys_size(),
        .description =
            Concat("deletes ", consent::Counted(lost->keys_size(), "backup"), ", and up to ",
                   consent::Counted(records, "record"), " that nothing else references")});
  }
  const auto effect = plan->Settle();
  if (!effect) co_return std::unexpected(effect.error());
  *lost->mutable_effect() = *effect;
  if (request.validate_only()) co_return *lost;
  for (const std::string& key : lost->keys()) {
    const auto deleted = co_await DeleteObject(scope_.store(), key);
    if (!deleted) co_return Refuse(ErrorCode::kUnknownServerError, deleted.error().message);
    LOG(WARNING) << "an operator has discarded the backup " << key;
  }
  co_return *lost;
}

host::Task<Answer<Restorer::Response>> Restorer::Restore(BucketClaim claim, Request request) {
  auto backup = co_await TakeOverBucket(claim, request.backup());
  if (!backup && backup.error().kind == Error::Kind::kInUse) {
    co_return NotAttempted(
        backup.error().message +
        ", which was also restored from it: use that cluster, or restore into another new one");
  }
  if (!backup) co_return Interrupted(backup.error().message);
  Answer<Response> response = Prepare(request, *backup);
  if (!response) co_return Interrupted(response.error().message);
  const auto checked = co_await CheckObjects(scope_.host(), backup->content, *response);
  if (!checked) co_return Interrupted(checked.error().message);
  LOG(INFO) << "restoring cluster " << backup->content.image.cluster_id << " from "
            << with_.host.objects->location();
  for (const std::string& warning : response->warnings()) LOG(WARNING) << warning;
  Answer<void> step = co_await RestoreMetadataAndSchemas(claim, backup->content);
  if (step) step = co_await RestoreOffsets(RestoredOffsets(backup->content));
  if (step) step = co_await RestoreOffsets(RestoredQueueStates(backup->content));
  claim.is_restoring = false;
  if (step) step = co_await controller_.Claim(claim);
  if (!step) co_return Interrupted(step.error().message);
  LOG(INFO) << "restored " << response->topics_size() << " topics and " << response->group_count()
            << " groups";
  co_return response;
}

host::Task<Result<BucketClaim>> Restorer::FindClaim() {
  if (image().bucket.is_restoring) co_return image().bucket;
  const auto owners = co_await ListOwners(scope_.store());
  if (!owners) co_return std::unexpected(owners.error().While("listing the bucket's owners"));
  // A cluster that lost the race for the prefix may have left a marker without backups.
  for (const OwnerMarker& marker : std::views::reverse(owners->markers)) {
    const auto backups = co_await ListBackups(scope_.store(), marker.origin);
    if (!backups) co_return std::unexpected(backups.error());
    if (backups->empty()) continue;
    // The backups tell the count if the latest marker is lost.
    const int32_t count =
        std::max(owners->markers.back().restore_count, backups->back().restore_count);
    co_return BucketClaim{
        .origin = marker.origin, .restore_count = count + 1, .is_restoring = true};
  }
  co_return Fail(
      Error::Kind::kNotFound,
      with_.host.objects->location() +
          " has no backup: check that --bucket names the old cluster's bucket and prefix");
}

host::Task<Result<Restorer::NamedBackup>> Restorer::LoadChosenBackup(
    BucketClaim claim, admin::v1::BackupChoice choice) {
  const auto names = co_await ListBackups(scope_.store(), claim.origin);
  if (!names) co_return std::unexpected(names.error());
  const auto chosen = ChosenBackups(*names, choice);
  if (!chosen) co_return std::unexpected(chosen.error());
  const bool has_begun = names->back().restore_count == claim.restore_count;
  const BackupName name = has_begun ? names->back() : chosen->front();
  if (name.taken_at != chosen->front().taken_at) {
    co_return Fail(Error::Kind::kInvalid,
                   "this cluster has begun to restore the backup " + TextOf(name) +
                       ": complete that, or restore the other one into another new cluster");
  }
  auto backup = co_await LoadBackup(scope_.host(), claim.origin, name);
  if (!backup && backup.error().is_missing_or_corrupt() && !has_begun && names->size() > 1) {
    backup.error().message += "; choose another of weir bucket backups with --backup";
  }
  if (!backup) co_return std::unexpected(backup.error());
  DropMirroredTails(*backup);
  co_return NamedBackup{name, *std::move(backup)};
}

// The old cluster deletes a backup before its objects, and checks in between that it still owns the
// prefix. So a backup that can be read once the marker exists stays complete.
host::Task<Result<Restorer::NamedBackup>> Restorer::TakeOverBucket(BucketClaim claim,
                                                                   admin::v1::BackupChoice choice) {
  const OwnerMarker marker{claim.restore_count, claim.origin, image().cluster_id};
  CO_RETURN_IF_ERROR(co_await AcquirePrefix(scope_.host(), marker));
  auto backup = co_await LoadChosenBackup(claim, std::move(choice));
  if (!backup) co_return std::unexpected(backup.error());
  if (backup->name.restore_count < claim.restore_count) {
    const auto skipped = co_await SkipLaterEpochs(scope_.host(), backup->content);
    if (!skipped) co_return std::unexpected(skipped.error());
    AbandonLaterHistory(backup->content, claim.restore_count);
    const auto adopted =
        co_await AdoptTails(scope_.host(), TailFolder(claim.origin, backup->name), backup->content);
    if (!adopted) co_return std::unexpected(adopted.error());
    // The copy is newer than any backup that the old cluster may still write, so a repeated restore
    // uses the same one.
    const BackupName copy{.restore_count = claim.restore_count, .taken_at = backup->name.taken_at};
    auto encode = [whole = backup->content] { return Bytes::FromString(EncodeBackup(whole)); };
    const Bytes content = co_await host::Computed(scope_.host().work, std::move(encode));
    const auto stored = co_await StoreBackup(scope_.host(), claim.origin, copy, content);
    if (!stored) co_return std::unexpected(stored.error());
  }
  co_return backup;
}

// The schemas come after the ACLs that protect them, and before the topics that need them.
host::Task<Answer<void>> Restorer::RestoreMetadataAndSchemas(BucketClaim claim,
                                                             const Backup& backup) {
  const std::vector<MetadataBatch> batches = MetadataBatches(backup, image());
  const auto topics = std::ranges::find_if(
      batches, [](const MetadataBatch& batch) { return batch.front().has_topic(); });
  Answer<void> step = co_await controller_.RestoreMetadata(claim, {batches.begin(), topics});
  if (step) {
    step = co_await RestoreSchemas(scope_, *with_.core->schema_archive, backup, claim.restore_count,
                                   /*is_dry_run=*/false);
  }
  if (step) step = co_await controller_.RestoreMetadata(claim, {topics, batches.end()});
  co_return step;
}

host::Task<Answer<void>> Restorer::RestoreOffsets(std::vector<node::v1::GroupOffsets> groups) {
  if (!groups.empty() && image().TopicNamed(metadata::kOffsetsTopic) == nullptr) {
    const Answer<void> created = co_await scope_.Await<Answer<void>>([&](auto done) {
      with_.core->internal_topics->Ensure(metadata::kOffsetsTopic, std::move(done));
    });
    if (!created) co_return created;
  }
  while (!groups.empty()) {
    std::vector<host::Task<Answer<void>>> imports;
    for (; !groups.empty() && imports.size() < kConcurrentImports; groups.pop_back()) {
      imports.push_back(ImportOffsets(std::move(groups.back())));
    }
    const std::vector<Answer<void>> results = co_await host::All(std::move(imports));
    for (const Answer<void>& imported : results) {
      if (!imported) co_return imported;
    }
  }
  co_return Answer<void>();
}

host::Task<Answer<void>> Restorer::ImportOffsets(node::v1::GroupOffsets group) {
  const PartitionId coordinator =
      metadata::HomeOf(image(), metadata::kOffsetsTopic, group.group_id()).value_or(PartitionId());
  const auto imported =
      co_await CallLeader(scope_, with_.core->client, coordinator,
                          node::v1::GroupBackup::kImportOffsets, group, kImportPatience);
  if (imported) co_return Answer<void>();
  co_return Refuse(imported.error().code,
                   "the offsets of group " + Excerpt(group.group_id(), 100) +
                       " cannot be committed (" + imported.error().message +
                       "): stop its consumers, and delete it if it exists with another type");
}

Answer<Restorer::Response> Restorer::Prepare(const Request& request, NamedBackup& backup) const {
  const RestoreTarget target{.image = image(),
                             .now = with_.host.clock.WallNow(),
                             .audit_topic = with_.core->node->security().audit_topic,
                             .enforces_acls = with_.core->access->is_enforcing()};
  Answer<Response> response = PrepareRestore(request, target, backup.content);
  if (!response) return response;
  response->set_backup(TextOf(backup.name));
  response->set_location(with_.host.objects->location());
  return response;
}

}  // namespace weir::tier
