// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/remote_log_editor.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "storage/features/tiering/objects/unlisted_objects.h"
#include "storage/features/tiering/upload/manifest_writer.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

// In case a commit that was accepted never reaches the image.
constexpr Duration kRepeatAcceptedAfter = std::chrono::seconds(10);

Refusal ReplacementIsStale() {
  return {ErrorCode::kKafkaStorageError,
          "the remote log has changed since the objects to replace were read"};
}

}  // namespace

RemoteLogEditor::RemoteLogEditor(UploadServices& services, PartitionId id, LeaderEpoch epoch,
                                 std::shared_ptr<ObjectNames> names, ObjectPipeline& pipeline,
                                 std::function<void()> changed)
    : services_(services),
      id_(id),
      epoch_(epoch),
      names_(std::move(names)),
      pipeline_(pipeline),
      changed_(std::move(changed)) {}

bool RemoteLogEditor::Sync() {
  const metadata::RemoteLog* found = services_.env.image().remote_logs.Find(id_);
  if (found != nullptr && !found->root.empty() && *found == remote_) return true;
  const metadata::RemoteLog current = WithAbandonedHistory(
      found != nullptr ? *found : metadata::RemoteLog(), services_.env.image(), id_);
  if (current == remote_) return true;
  const auto root = DecodeRoot(current.root);
  if (!root) {
    services_.Failed(id_, commit_backoff_, root.error());
    return false;
  }
  const bool is_same_manifest = root->manifest == root_.manifest;
  const bool was_active = remote_.is_active;
  remote_ = current;
  root_ = *root;
  names_->SkipTo(root_.floor);
  commit_backoff_.Clear();
  if (!is_same_manifest) manifest_.reset();
  // Any other remote log comes from an earlier leader, or from a commit that was given up.
  const auto proposal = std::exchange(proposal_, nullptr);
  const bool is_own = proposal != nullptr && proposal->log == remote_;
  if (is_own) names_->Reported(proposal->garbage_report);
  if (is_own && proposal->has_draft) AcceptDraft();
  const bool continues = is_own && was_active && remote_.is_active &&
                         pipeline_.first() >= remote_.end && (is_same_manifest || !has_draft());
  if (!continues) Discard(ReplacementIsStale());
  return true;
}

void RemoteLogEditor::AcceptDraft() {
  pipeline_.Committed(draft_->object_count);
  draft_->hold.MarkCommitted();
  if (root_.manifest) manifest_ = draft_->change.manifest->content;
  EndDraft({});
}

std::optional<Error> RemoteLogEditor::error() const {
  return commit_backoff_.error() ? commit_backoff_.error() : draft_backoff_.error();
}

Offset RemoteLogEditor::next_end() const {
  return is_draft_written() ? std::max(remote_.end, draft_->change.end) : remote_.end;
}

bool RemoteLogEditor::CanReplace(const PendingReplacement& pending) const {
  const Replacement& replacement = pending.replacement;
  if (pending.hold->serial() < root_.floor) return false;
  if (replacement.replaced.empty() || replacement.replaced.back().end != remote_.end) return true;
  return !replacement.objects.empty() && replacement.objects.back().end == remote_.end;
}

void RemoteLogEditor::BeginDraft(const Expiry& expiry,
                                 std::optional<PendingReplacement> replacement) {
  CHECK(!has_draft());
  ObjectPipeline::Uploaded uploaded = pipeline_.uploaded();
  draft_.reset(new Draft{
      .hold = FloorHold(names_),
      .holds = std::move(uploaded.holds),
      .object_count = uploaded.objects.size(),
      .change = {.end = uploaded.objects.empty() ? remote_.end : uploaded.objects.back().end,
                 .last_epoch = uploaded.last_epoch},
      .replacement = std::move(replacement)});
  draft_->holds.insert(draft_->hold.serial());
  ManifestEdit edit{.appended = std::move(uploaded.objects), .expiry = expiry};
  if (draft_->replacement) {
    if (!CanReplace(*draft_->replacement)) return EndDraft(std::unexpected(ReplacementIsStale()));
    edit.replacement = std::move(draft_->replacement->replacement);
    draft_->change.clean_end = edit.replacement->clean_end;
    if (edit.replacement->is_repair) {
      draft_->change.dirty_from = edit.replacement->replaced.front().base;
    }
    // The excess was computed from the sizes before compaction.
    edit.expiry.excess_bytes = 0;
  }
  edit.clean_end =
      std::min(draft_->change.dirty_from, std::max(remote_.clean_end, draft_->change.clean_end));
  auto written = [this, number = ++draft_count_](Result<std::optional<WrittenManifest>> outcome) {
    if (has_draft() && number == draft_count_) {
      DraftWritten(std::move(outcome));
    } else {
      names_->AddGarbage();
    }
    changed_();
  };
  host::Spawn<Result<std::optional<WrittenManifest>>>(
      WriteManifest(services_,
                    {id_, names_, root_.manifest, remote_.end, manifest_, std::move(edit)}),
      lifetime_.Bind(written));
}

void RemoteLogEditor::DraftWritten(Result<std::optional<WrittenManifest>> written) {
  if (!written) {
    const auto& report = services_.env.status.damage_found;
    if (report && host::IsDamage(written.error()) && !remote_.is_empty()) {
      report({id_, remote_.end - 1, remote_.end, written.error()});
    }
    services_.Failed(id_, draft_backoff_, written.error());
    return EndDraft(Refuse(ErrorCode::kKafkaStorageError, written.error().message));
  }
  draft_backoff_.Clear();
  if (!*written) return EndDraft(std::unexpected(ReplacementIsStale()));
  draft_->change.manifest = std::move(*written);
  if (draft_->replacement) names_->AddGarbage();
}

void RemoteLogEditor::EndDraft(Answer<void> answer) {
  const auto draft = std::exchange(draft_, nullptr);
  if (draft == nullptr || !draft->replacement) return;
  partition::AnswerLater(services_.env.host.strand, std::move(draft->replacement->done),
                         std::move(answer));
}

// A proposal that is given up may still be committed. That is safe, because only one proposal can
// replace the current generation, and Sync then starts over from whichever did.
void RemoteLogEditor::Discard(const Refusal& why) {
  proposal_.reset();
  EndDraft(std::unexpected(why));
  pipeline_.Reset(remote_.end);
}

void RemoteLogEditor::Propose(Offset start, WallTime complete_until, Marks marks,
                              bool keeps_floor) {
  CHECK(!has_proposal());
  const bool has_draft = is_draft_written();
  RemoteLogChange change = has_draft ? draft_->change : RemoteLogChange();
  change.start = start;
  change.complete_until = complete_until;
  change.damaged = std::move(marks.damaged);
  change.is_draining = marks.is_draining;
  change.floor = has_draft ? names_->Floor(draft_->holds) : names_->Floor();
  if (keeps_floor) change.floor = root_.floor;
  change.leaves_garbage = names_->has_garbage();
  proposal_.reset(new Proposal{
      .log = remote_.is_active
                 ? ChangedLog(remote_, root_, change)
                 : ActivatedLog(remote_, root_, change, services_.env.host.clock.WallNow()),
      .has_draft = has_draft,
      .garbage_report = names_->ReportOf(change.floor)});
  Send();
}

void RemoteLogEditor::ProposeDeactivation() {
  CHECK(!has_proposal());
  CHECK(!has_draft());
  const Serial floor = names_->Floor();
  proposal_.reset(new Proposal{.log = DeactivatedLog(remote_, root_, floor),
                               .garbage_report = names_->ReportOf(floor)});
  Send();
}

Instant RemoteLogEditor::RepeatProposal() {
  if (proposal_->repeat_at <= services_.Now()) Send();
  return proposal_->repeat_at;
}

void RemoteLogEditor::Send() {
  proposal_->repeat_at = Instant::Never();
  services_.committer.Commit(id_, epoch_, proposal_->log,
                             proposal_->lifetime.Bind([this](const Result<void>& outcome) {
                               Answered(outcome);
                               changed_();
                             }));
}

void RemoteLogEditor::Answered(const Result<void>& outcome) {
  if (outcome) {
    proposal_->repeat_at = services_.Now() + kRepeatAcceptedAfter;
    return;
  }
  services_.Failed(id_, commit_backoff_, outcome.error());
  proposal_->repeat_at = commit_backoff_.retry_at();
  if (outcome.error().kind == Error::Kind::kInvalid) {
    Discard({ErrorCode::kNotLeaderOrFollower, outcome.error().message});
  }
}

}  // namespace weir::tier
