// SPDX-License-Identifier: Apache-2.0
// Moves the records of one source partition to their targets. It reads what is committed, has it
// matched on a worker thread, and sends the matches, all at the same time. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/once_per_turn.h"
#include "storage/features/routes/assignment.h"
#include "storage/features/routes/core/outbox.h"
#include "storage/features/routes/retries.h"

namespace weir::route {

class Pipeline {
 public:
  // What decides where a record goes. Worker threads read it.
  struct Routing {
    std::shared_ptr<const Plan> plan;
    std::vector<Target> targets;
    Checkpoint checkpoint;
    std::optional<metadata::RouteSkip> skip;
  };

  // `assignment` outlives it. `progressed` gets what has been counted since its last call, and is
  // also called when it has diverged has a newer view or awaits a context.
  Pipeline(const Assignment& assignment, Outbox outbox,
           std::function<void(const Counts&)> progressed);

  void Start(Routing routing);
  // Frees its memory. What is in flight may still be appended.
  void Stop();

  bool is_running() const { return routing_ != nullptr; }
  // A target has records from offsets that the source has since used again. It has stopped.
  bool has_diverged() const { return has_diverged_; }
  // The record at its position needs this view of the registry, under a checkpoint that has it.
  struct NewerView {
    WallTime registered_until;
    Offset confirmed_end;
  };
  const std::optional<NewerView>& newer_view() const { return newer_view_; }
  Offset position() const { return outbox_.position(); }
  // The record at its position may mean several schemas.
  bool awaits_context() const;
  int64_t Lag() const;
  std::optional<Obstacle> obstacle() const;

 private:
  using Reservation = MatchBudget::Reservation;
  using AppendResult = node::v1::AppendRoutedResponse::Result;

  // Since it came up to a record that it cannot copy.
  struct Waiting {
    Instant since;
    Duration retry_delay;
    Instant retry_at;
    // Of the cluster, at the last attempt.
    decltype(metadata::Image::configs) configs;
  };

  bool IsFailing() const { return retries_.Lasting(assignment_.Now()).has_value(); }
  Obstacle Describe(const Hold& hold, Instant since) const;
  void Advance();
  // Returns true while it is too early to try the held record again.
  bool WaitAtHold();
  void ReportProgress();
  void Fail(std::string reason);
  void Rewind();

  void Read(partition::Partition& source);
  void Fetch(size_t bytes, Reservation reservation);
  void Match(Answer<partition::FetchOutcome> fetched, size_t bytes, Reservation reservation);
  // Null if the patterns need none, or the cluster has no registry.
  storage::Decoding* FindDecoding();
  struct SourceEnd {
    Offset end;
    Instant read_at;

    std::optional<std::string> doubt = std::nullopt;
  };
  void ConfirmSchemas(partition::Partition& source);
  // With a `doubt`, an id that the view lacks may still come.
  void TakeView(const std::optional<std::string>& doubt, const Answer<WallTime>& until);
  Offset ReadLimit() const;

  void Send();
  void SendTo(NodeId leader, const std::vector<PartitionId>& ready);
  void Post(NodeId leader, std::vector<PartitionId> targets, Pieces batches);
  void HandleResponse(const std::vector<PartitionId>& targets,
                      const Answer<node::v1::AppendRoutedResponse>& response);
  // False if the batch must be sent again.
  bool HandleResult(const PartitionId& target, const AppendResult& result);
  std::string NameOf(const PartitionId& target) const;

  const Assignment& assignment_;
  const std::function<void(const Counts&)> progressed_;
  Outbox outbox_;
  Offset reported_;
  bool has_diverged_ = false;
  // Null while it is stopped.
  std::shared_ptr<const Routing> routing_;
  // Present from waiting for records until they are in the outbox. Resetting it abandons the read.
  std::optional<Lifetime> reading_;
  std::shared_ptr<storage::Decoding> decoding_;
  // It reads no further until it has a newer view.
  Offset unconfirmed_ = Offset::Max();
  bool awaits_import_ = false;
  std::optional<SourceEnd> confirming_;
  std::optional<NewerView> newer_view_;
  // Each has one request in flight at most.
  std::set<NodeId> busy_leaders_;
  Retries retries_;
  std::optional<Waiting> waiting_;
  // Since when it has had records to route, and the same position.
  std::optional<Instant> behind_since_;
  host::DeadlineTimer retry_timer_;
  host::OncePerTurn advance_soon_;
  Lifetime lifetime_;
};

}  // namespace weir::route
