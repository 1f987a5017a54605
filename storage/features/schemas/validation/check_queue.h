// SPDX-License-Identifier: Apache-2.0
// Checks batches on work threads, and confirms the ids that this node does not have. Each topic has
// a queue with one job at a time, and a job is one slice, so topics take turns. One strand.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "storage/broker/append_gate.h"
#include "storage/features/schemas/replica/registry.h"
#include "storage/features/schemas/validation/core/batch_check.h"
#include "storage/features/schemas/validation/core/usage_table.h"
#include "storage/sharding/turn_queue.h"

namespace weir::registry {

class CheckQueue {
 public:
  // Both outlive it.
  CheckQueue(Registry& registry, UsageTable& usage);

  // The shards of a node take turns with one buffer for large records. This comes before any batch.
  void ShareBufferWith(const CheckQueue& first) { shared_buffer_ = first.shared_buffer_; }

  // Whether a later batch of the partition has to queue, to keep its place.
  bool Holds(const PartitionId& partition) const { return held_.contains(partition); }
  // As AppendGate::Submit. With null `rules` the batch only waits for its turn.
  void Hold(RulesPtr rules, broker::AppendGate::Request request, broker::AppendGate::Done done);
  // Checks a copy while the batch is appended. Without memory for that, it counts as unchecked.
  void Count(RulesPtr rules, const TopicId& topic, const Bytes& batch);
  void ForgetIdleTopics();

 private:
  struct Entry {
    // Null if there is nothing to check.
    std::shared_ptr<BatchCheck> check;
    // These two are unset for a batch that is only counted.
    broker::AppendGate::Request request = {.deadline = Instant::Never()};
    broker::AppendGate::Done done = {};
    int64_t counted_bytes = 0;
    // Of a call of Registry::Confirm that began after the batch had arrived.
    std::optional<Outcome<void>> confirmation = {};
  };
  struct Topic {
    TopicId id;
    std::deque<Entry> entries = {};
    bool is_running = false;
    int64_t counted_bytes = 0;
    Instant next_confirmation = {};
  };
  // A Confirm has failed. Until one succeeds, a miss fails at once and does not hold up its topic.
  struct Outage {
    Rejection error;
    Instant known_until;
  };

  void Add(const TopicId& id, Entry entry);
  host::Task<void> Drain(Topic& topic);
  host::Task<void> CheckFront(Topic& topic);
  host::Task<void> RunSlice(Topic& topic);
  host::Task<void> AcquireDecompressor();
  void ReleaseDecompressor();

  bool NeedsConfirmation(const Entry& entry) const;
  host::Task<void> ConfirmMisses(Topic& topic);
  host::Task<Outcome<void>> ConfirmUnlessOutage();
  host::Task<Outcome<void>> ConfirmAndRemember();

  void CompleteFront(Topic& topic);
  broker::AppendGate::Verdict VerdictOn(const Entry& entry) const;
  void RecordUsage(const TopicId& topic, const Entry& entry,
                   const broker::AppendGate::Verdict& verdict);
  bool is_registry_off() const;

  Registry& registry_;
  const host::Host host_;
  UsageTable& usage_;
  // For this shard's copies of batches that are only counted.
  const int64_t counted_bytes_max_;
  const RecordBuffers buffers_;
  std::shared_ptr<sharding::TurnQueue> shared_buffer_;
  std::map<TopicId, Topic> topics_;
  // How many batches of each partition wait for a verdict.
  std::map<PartitionId, int> held_;
  int64_t counted_bytes_ = 0;
  // Of the checks that keep a decompressor between slices, and of those that wait to.
  int decompressors_ = 0;
  std::deque<Callback<void()>> decompressor_waiters_;
  std::optional<Outage> outage_;
  bool is_probing_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::registry
