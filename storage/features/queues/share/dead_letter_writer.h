// SPDX-License-Identifier: Apache-2.0
// Copies a share partition's dead records to the group's dead-letter topic, one batch at a time.
// A record is copied once its state is durable, and archived once its copy is. After a failed
// append it sends the same batch again, so only a new leader can repeat a dead letter. A record
// that cannot be copied is held, and those after it are written meanwhile. One strand.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/features/queues/share/batch/dead_letter_batch.h"
#include "storage/features/queues/share/tenure.h"
#include "storage/internal_client/idempotent_producer.h"

namespace weir::share {

class DeadLetterWriter {
 public:
  // The tenure outlives it.
  explicit DeadLetterWriter(const Tenure& tenure) : tenure_(tenure) {}

  // Does the next step that is due, if any.
  void Advance(SharePartition& state, partition::Partition& partition);
  // When it needs Advance without having woken the driver.
  Instant next_attempt() const;
  // A new image may have the topic, its settings or its leader.
  void ImageChanged(bool has_new_settings);

  // Why the last attempt failed, or else why a record is held. Empty if neither applies.
  const std::string& error() const { return error_.empty() ? held_error_ : error_; }
  std::optional<Instant> failing_since() const { return failing_since_; }

 private:
  struct Job {
    std::vector<Run> runs;
    // Their state is durable with this version.
    Version version;
    bool is_running = false;
    // The dead letters below it are durable.
    std::optional<Offset> written_to;
  };

  // A batch that may have been appended.
  struct Unsettled {
    PartitionId target;
    Bytes batch;
    // It has the dead letters of these runs below `end`.
    std::vector<Run> runs;
    Offset end;
  };

  Instant now() const { return tenure_.environment.host.clock.Now(); }
  std::optional<Job> NextJob(const SharePartition& state);
  void Archive(SharePartition& state, Offset end);
  void Start(partition::Partition& partition);
  void Read(partition::Partition& partition, const TopicId& topic);
  void CreateTopic(const std::string& name);
  void Build(BatchList source, const TopicId& topic);
  void Identify(const DeadLetterBatch& letters, const PartitionId& target);
  void Append(const Unsettled& letters);
  // The topic has refused the batch for the records below `end` because of one of them.
  void Refused(Offset end, const std::string& why);
  // Passes over the job's records below `end` for now.
  void Hold(Offset end, const std::string& why);
  void ForgetHeld();
  void Fail(const std::string& why);

  const Tenure& tenure_;
  std::optional<Job> job_;
  storage::IdempotentProducer producer_;
  std::optional<Unsettled> unsettled_;
  std::optional<Instant> retry_at_;
  Duration pause_{};
  std::string error_;
  // Jobs begin there. The records below it get their next attempt at `revisit_at_`.
  Offset held_to_;
  Instant revisit_at_ = Instant::Never();
  Duration hold_pause_{};
  std::string held_error_;
  // The records below it are written one at a time, to find those that the topic refuses.
  Offset singly_to_;
  std::optional<Instant> failing_since_;
  Lifetime lifetime_;
};

}  // namespace weir::share
