// SPDX-License-Identifier: Apache-2.0
// Copies a share partition's dead records to the group's dead-letter topic, one batch at a time.
// A record is copied once its state is durable, and archived once its copy is. After any failure it
// tries again, so a dead letter can be repeated and is never lost. One strand.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/share/batch/dead_letter_batch.h"
#include "storage/share/tenure.h"

namespace weir::share {

class DeadLetterWriter {
 public:
  // The tenure outlives it.
  explicit DeadLetterWriter(const Tenure& tenure) : tenure_(tenure) {}

  // Does the next step that is due, if any.
  void Advance(SharePartition& state, partition::Partition& partition);
  // When it needs Advance without having woken the driver.
  Instant next_attempt() const { return retry_at_.value_or(Instant::Never()); }
  // A new image may have the topic, its setting or its leader.
  void ImageChanged() { retry_at_.reset(); }

  // Why the last attempt failed. Empty after a success.
  const std::string& error() const { return error_; }

 private:
  struct Job {
    std::vector<Run> runs;
    // Their state is durable with this version.
    Version version;
    bool is_running = false;
    // The dead letters below it are durable.
    std::optional<Offset> written_to;
  };

  void Archive(SharePartition& state, Offset end);
  void Start(partition::Partition& partition);
  void CreateTopic(const std::string& name);
  void Build(BatchList source, const TopicId& topic);
  void Append(const DeadLetterBatch& letters, const PartitionId& target);
  void Fail(const std::string& why);

  const Tenure& tenure_;
  std::optional<Job> job_;
  std::optional<Instant> retry_at_;
  Duration pause_{};
  std::string error_;
  Lifetime lifetime_;
};

}  // namespace weir::share
