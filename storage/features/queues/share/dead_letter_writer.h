// SPDX-License-Identifier: Apache-2.0
// Copies a share partition's dead records to the group's dead-letter topic, one batch at a time.
// A record is copied once its state and a DeadLetterPlan for it are durable, and archived once its
// copy is. A new leader continues the stored plan, so the topic recognizes what it has. A record
// that cannot be copied is held, and those after it are written under a new plan. One strand.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/features/queues/share/batch/dead_letter_batch.h"
#include "storage/features/queues/share/core/dead_letter_plan.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

class DeadLetterWriter {
 public:
  // The tenure outlives it.
  explicit DeadLetterWriter(const Tenure& tenure) : tenure_(tenure) {}

  // Does the next step that is due, if any. The first call must come before any acquisition.
  void Advance(SharePartition& state, partition::Partition& partition);
  // When it needs Advance without having woken the driver.
  Instant next_attempt() const;
  // A new image may have the topic, its settings or its leader.
  void ImageChanged(bool has_new_settings);

  // Why the last attempt failed, or else why a record is held. Empty if neither applies.
  const std::string& error() const { return error_.empty() ? held_error_ : error_; }
  std::optional<Instant> failing_since() const { return failing_since_; }

 private:
  // An operation that is under way.
  struct Job {
    std::vector<Run> runs;
    // The dead letters below it are durable.
    std::optional<Offset> written_to;
  };

  Instant now() const { return tenure_.environment.host.clock.Now(); }
  void Resume(SharePartition& state);
  // Those of the plan, or else those for a new one.
  std::vector<Run> NextRuns(const SharePartition& state);
  void Step(SharePartition& state, partition::Partition& partition);
  void Archive(SharePartition& state, Offset end);
  // Nothing if it has failed, or creates the topic.
  std::optional<TopicId> FindTopic();
  void Plan(SharePartition& state, const TopicId& topic, const std::vector<Run>& runs);
  void TakeProducerId();
  void Start(partition::Partition& partition, std::vector<Run> runs);
  void Read(partition::Partition& partition);
  void Unreadable(Offset end, const std::string& why);
  void CreateTopic(const std::string& name);
  void Build(BatchList source);
  void Append(const DeadLetterBatch& letters);
  // The topic has refused the batch for the records below `end` because of some of them.
  void Refused(Offset end, const std::string& why);
  // Passes over the job's records below `end` for now.
  void Hold(Offset end, const std::string& why);
  void ForgetHeld();
  void Fail(const std::string& why);

  const Tenure& tenure_;
  bool has_resumed_ = false;
  std::optional<DeadLetterPlan> plan_;
  // Where the next plan begins. Only a plan of this writer that was completed passes its producer
  // id on, because the topic takes every position below its last one for written.
  std::optional<ProducerPosition> next_position_;
  bool is_own_plan_ = false;
  // The plan's next dead letters may have been appended. Until then, a failed read holds no record.
  Instant in_doubt_until_;
  // Invariant: if it has runs, they belong to the plan.
  std::optional<Job> job_;
  std::optional<Instant> retry_at_;
  Duration pause_{};
  std::string error_;
  // Jobs begin there. The records below it get their next attempt at `revisit_at_`.
  Offset held_to_;
  Instant revisit_at_ = Instant::Never();
  Duration hold_pause_{};
  std::string held_error_;
  // The records below it are written one at a time, to find those that the topic refuses or has.
  Offset singly_to_;
  std::optional<Instant> failing_since_;
  Lifetime lifetime_;
};

}  // namespace weir::share
