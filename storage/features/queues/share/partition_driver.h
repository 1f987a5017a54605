// SPDX-License-Identifier: Apache-2.0
// Runs one share partition for one leader epoch: serves its fetches in the order of their arrival,
// and holds each acknowledgement's response until it is durable. One strand. It calls callbacks
// directly, so they must not call back; they all post to the caller's strand.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "common/collections/compact_queue.h"
#include "common/host/deadline_timer.h"
#include "common/host/once_per_turn.h"
#include "proto/node/health.pb.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/features/queues/share/dead_letter_writer.h"
#include "storage/features/queues/share/read_window.h"
#include "storage/features/queues/share/state_store.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

// The shard that a fetch came from, and its number there.
using FetchId = std::pair<size_t, uint64_t>;

// One partition's part of a fetch.
struct AcquireRequest {
  FetchId id;
  std::string member;
  AcquireLimits limits;
  // As in AcquisitionRules.
  bool must_fit = false;
  // How long it waits for records, and how long for a load, a check or a read that is under way.
  Instant wait_until;
  Instant busy_until;
  // A download counts as a read that is under way. False while other partitions wait their turn.
  bool waits_for_bucket = false;
  // As in FetchCommand.
  bool is_new_member = false;
  bool creates_group = false;
  bool takes_whole_batches = false;
  // An empty delivery means that the time is over.
  Callback<void(Answer<Delivery>)> done;
  Callback<void()> let_go;
};

// As StalledQueue in proto/node/health.proto.
struct Stall {
  node::v1::StalledQueue::Cause cause;
  int64_t waiting_count = 0;
  std::string error;
};

class PartitionDriver {
 public:
  // `ended` asks the owner to destroy it, as the last thing that it does. It holds no request then.
  PartitionDriver(Environment& environment, const ShareKey& key, LeaderEpoch epoch,
                  std::function<void()> ended);

  // As in SharePartitions. Only these three load the state.
  void Acquire(AcquireRequest request);
  void Purge(Offset end, Callback<void(Answer<int64_t>)> done);
  void Wake();

  void CancelAcquire(FetchId id);
  void Acknowledge(const std::string& member, std::span<const AckRange> ranges,
                   Callback<void(Answer<void>)> done);
  void Return(const std::string& member, std::span<const AcquiredRange> ranges);
  void ReleaseAll(const std::string& member);
  // Nothing while it is not loaded.
  std::optional<LeaderView> Describe();
  // Nothing unless records have been held up for some time.
  std::optional<Stall> FindStall();

  void ImageChanged(bool has_new_settings);

  bool is_led() const { return tenure_.FindPartition() != nullptr; }
  // Gives every request that it holds this error, before it is destroyed.
  void RefuseAll(const Refusal& refusal);

  // For an acknowledgement where no state is loaded.
  static Refusal NoLocks();

 private:
  // All that lasts for one load.
  struct Loaded {
    Loaded(const Tenure& tenure, bool creates_group)
        : store(tenure, creates_group), window(tenure), dead_letters(tenure) {}

    StateStore store;
    ReadWindow window;
    DeadLetterWriter dead_letters;
    // Nothing is acquired until this check is committed.
    StateStore::Sequence barrier;
    // Since when fetches have found nothing because a limit stops the frontier.
    std::optional<Instant> full_since;
    // Since when the load has waited for memory.
    std::optional<Instant> starved_since;
  };
  struct Waiter {
    AcquireRequest request;
    // It is served once this check is committed.
    StateStore::Sequence check;
    Instant arrival;
    // There are records for it, and the lease is being renewed.
    bool awaits_lease = false;
  };
  struct PendingAck {
    Version version;
    Instant deadline;
    Callback<void(Answer<void>)> done;
  };
  struct PendingPurge {
    Offset end;
    Instant deadline;
    Callback<void(Answer<int64_t>)> done;
    // Set when it begins, and when all its records are finished.
    std::optional<int64_t> count;
    std::optional<Version> version;
  };

  SharePartition* state() { return loaded_ ? loaded_->store.state() : nullptr; }
  void Advance();
  void DropFailedState();
  void Load();
  void AdvanceState(SharePartition& state, partition::Partition& partition, Now now);
  bool MayConfirm(Version version, Instant now);
  void ConfirmAcks(Instant now);
  void BeginPurges(SharePartition& state, partition::Partition& partition);
  void FinishPurges(const SharePartition& state);
  void Serve(SharePartition& state, partition::Partition& partition, Instant now);
  void Deliver(AcquireRequest& request, Acquisition acquired);
  void NoteLimits(const SharePartition& state, partition::Partition& partition, Instant now);
  bool IsChecked(const Waiter& waiter) const;
  // Renews the lease if it does not cover the waiter.
  bool EnsureLease(Waiter& waiter);
  Instant DeadlineOf(const Waiter& waiter);
  // Returns the next deadline.
  Instant ExpireRequests(Instant now);
  bool IsIdle(Instant now);
  void RefuseAcks(const Refusal& refusal);
  void RefusePurges(const Refusal& refusal);
  void WakeAt(Instant at);

  Tenure tenure_;
  const std::function<void()> ended_;
  std::optional<Loaded> loaded_;
  std::list<Waiter> waiters_;
  // Invariant: versions and deadlines ascend.
  CompactQueue<PendingAck> acks_;
  std::list<PendingPurge> purges_;
  Instant last_used_;
  // It stays until its load has ended.
  bool is_woken_ = false;
  Instant next_check_;
  Instant wake_at_ = Instant::Never();
  host::DeadlineTimer timer_;
  host::OncePerTurn advance_;
};

}  // namespace weir::share
