// SPDX-License-Identifier: Apache-2.0
// Loads a share partition from its group's coordinator, and writes its changes back, one write at a
// time. It lasts for one load: after a failure the driver replaces it. One strand.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "common/host/deadline_timer.h"
#include "proto/node/share_state.pb.h"
#include "storage/features/queues/share/coordinator_call.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

class StateStore {
 public:
  // Counts the writes and checks of this load.
  using Sequence = Strong<struct SequenceTag, int64_t>;

  // Starts the load. The tenure outlives it.
  StateStore(const Tenure& tenure, bool creates_group);

  // Null until it is loaded, its first position is durable, and it fits the log.
  SharePartition* state() { return is_open_ ? &*state_ : nullptr; }
  const std::optional<Refusal>& failure() const { return failure_; }
  bool creates_group() const { return creates_group_; }

  // Once committed() has reached the result, the coordinator has confirmed after this call that the
  // state was not reset. All that was dirty at this call is written too, if it fits one write.
  Sequence RequestCheck() { return requested_ = sent_ + 1; }
  Sequence committed() const { return committed_; }
  bool is_writing() const { return call_.is_busy(); }

  // A committed write shows that no later leader had loaded the state when it was sent. It gives a
  // short lease from then on, and a later leader confirms nothing until that has expired. So a
  // fetch that arrives within the lease cannot get a record whose end was confirmed before.
  bool HasLeaseAt(Instant arrival) const { return arrival < lease_end_; }
  void RequestLeaseAt(Instant arrival);
  Instant earlier_lease_end() const { return earlier_lease_end_; }

  // Starts a write or a check if one is needed, and none is in flight.
  void Flush();
  void ImageChanged() { call_.ImageChanged(); }
  // Takes over the tenure's settings.
  void Configure();

  // Counts the open state against the node's budget, and gives it the limits that follow.
  void AccountMemory();
  bool holds_wanted_memory() const { return memory_.is_wanted(); }
  // The number of stored records, while their load waits for memory.
  std::optional<int64_t> count_awaiting_memory() const { return count_awaiting_memory_; }

 private:
  void Load(int64_t first_page);
  void Loaded(const Answer<Bytes>& bytes, bool is_first);
  // Starts the load over once these bytes are reserved.
  void AwaitMemory(int64_t bytes);
  // From the page with the index `next` on.
  void Restore(node::v1::LoadShareStateResponse response, int next);
  void Open();
  void ChooseStart(partition::Partition& partition);
  void StartAtEnd(Offset end);
  void StartAt(Offset start);
  // Nothing while the bucket has the answer, and has not sent it.
  std::optional<Offset> TrustedEnd(partition::Partition& partition) const;
  void Write();
  void PutWriter(node::v1::ShareWriter* writer) const;
  void Fail(Refusal refusal);

  const Tenure& tenure_;
  const bool creates_group_;
  int64_t load_number_ = 0;
  QueueMemory::Reservation memory_;
  std::optional<int64_t> count_awaiting_memory_;
  std::optional<SharePartition> state_;
  // The leader epoch in which the log is known to have reached the frontier.
  std::optional<LeaderEpoch> frontier_epoch_;
  // It is the first partition of its topic that the group loads, so it chooses the others' starts.
  bool begins_topic_ = false;
  std::map<PartitionIndex, Offset> other_starts_;
  bool is_open_ = false;
  std::optional<Refusal> failure_;
  Sequence requested_;
  Sequence sent_;
  Sequence committed_;
  Instant last_sent_at_;
  Instant lease_end_;
  Instant earlier_lease_end_;
  CoordinatorCall call_;
  host::DeadlineTimer retry_open_;
  Lifetime lifetime_;
};

}  // namespace weir::share
