// SPDX-License-Identifier: Apache-2.0
// Changes one partition's remote log during one leader epoch, in two stages: it writes a manifest
// (the draft), and proposes the new remote log to the controller. A commit counts when it appears
// in the image. Commits that need no manifest do not wait for the draft. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "common/base/backoff.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/manifest_edit.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/upload/floor_hold.h"
#include "storage/features/tiering/upload/object_pipeline.h"
#include "storage/features/tiering/upload/upload_services.h"

namespace weir::tier {

struct PendingReplacement {
  Replacement replacement;
  // The Rewrite's, which may be destroyed before the commit.
  std::shared_ptr<FloorHold> hold;
  Callback<void(Answer<void>)> done;
};

// What the root tells the replicas, as in Root.
struct Marks {
  OffsetRanges damaged;
  bool is_draining = false;
  bool operator==(const Marks&) const = default;
};

class RemoteLogEditor {
 public:
  // `services` and `pipeline` outlive it. `changed` is never called within a call.
  RemoteLogEditor(UploadServices& services, PartitionId id, LeaderEpoch epoch,
                  std::shared_ptr<ObjectNames> names, ObjectPipeline& pipeline,
                  std::function<void()> changed);

  // Catches up with the image. False if its root cannot be decoded.
  bool Sync();
  // As of the last Sync. Generation 0 before the first commit.
  const metadata::RemoteLog& remote() const { return remote_; }
  const Root& root() const { return root_; }
  std::optional<Error> error() const;

  bool has_draft() const { return draft_ != nullptr; }
  bool is_draft_written() const { return has_draft() && draft_->change.manifest.has_value(); }
  // The end of the remote log after the next commit.
  Offset next_end() const;
  Backoff<Error>& draft_backoff() { return draft_backoff_; }
  const Backoff<Error>& draft_backoff() const { return draft_backoff_; }
  // Begins a manifest with the pipeline's uploaded objects.
  void BeginDraft(const Expiry& expiry, std::optional<PendingReplacement> replacement);
  // Abandons the proposal, the draft and the pipeline's objects.
  void Discard(const Refusal& why);

  bool has_proposal() const { return proposal_ != nullptr; }
  Backoff<Error>& commit_backoff() { return commit_backoff_; }
  // Includes the draft if it is written. Activates a remote log that is not active.
  void Propose(Offset start, WallTime complete_until, Marks marks, bool keeps_floor);
  // It also raises the floor of a remote log that is inactive already.
  void ProposeDeactivation();
  // Sends the proposal again if that is due, and returns when to call again.
  Instant RepeatProposal();

  void ReleaseMemory() { manifest_.reset(); }

 private:
  struct Draft {
    FloorHold hold;
    // Those that its commit releases.
    std::multiset<Serial> holds;
    size_t object_count = 0;
    // It has a manifest once that is written.
    RemoteLogChange change;
    std::optional<PendingReplacement> replacement;
  };
  struct Proposal {
    metadata::RemoteLog log;
    bool has_draft = false;
    // For ObjectNames::Reported.
    int64_t garbage_report = 0;
    // Never while the committer has it.
    Instant repeat_at = Instant::Never();
    Lifetime lifetime = {};
  };

  bool CanReplace(const PendingReplacement& pending) const;
  void DraftWritten(Result<std::optional<WrittenManifest>> written);
  void EndDraft(Answer<void> answer);
  void Send();
  void Answered(const Result<void>& outcome);
  void AcceptDraft();

  UploadServices& services_;
  const PartitionId id_;
  const LeaderEpoch epoch_;
  const std::shared_ptr<ObjectNames> names_;
  ObjectPipeline& pipeline_;
  const std::function<void()> changed_;
  metadata::RemoteLog remote_;
  Root root_;
  // The content of root_.manifest while the partition is busy; else null.
  std::shared_ptr<const Manifest> manifest_;
  std::unique_ptr<Draft> draft_;
  // Tells the current draft from those that were abandoned.
  int64_t draft_count_ = 0;
  std::unique_ptr<Proposal> proposal_;
  Backoff<Error> draft_backoff_;
  Backoff<Error> commit_backoff_;
  Lifetime lifetime_;
};

}  // namespace weir::tier
