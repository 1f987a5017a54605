// SPDX-License-Identifier: Apache-2.0
// What the idempotent producers of a log have written last: a pure fold over batch headers, by
// which a retry is recognised. A value; leader and followers fold the same, from whatever batch on
// they began.
//
// Forgetting is apart from the fold: it may happen at any time, on any replica, and only ever makes
// a producer unknown, which may then begin anywhere. Where the leader had forgotten one, the batch
// that it took from it says so (another sequence than the next, or an older epoch), and whoever
// folds that batch forgets what came before it too.
//
// A producer that is evicted before its expiry leaves a trace, by which its retry is rejected.
// The producers of routes are exempt from expiry and from the bound on their number.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/batch.h"
#include "storage/log/evicted_producers.h"

namespace weir::log {

class Producers {
 public:
  // A producer has at most this many batches under way (max.in.flight.requests.per.connection).
  static constexpr size_t kBatchesMax = 5;
  // Beyond it, the producer that wrote longest ago is evicted. Those that have written a single
  // batch are counted apart, so that short-lived producers cannot displace the others.
  static constexpr size_t kProducersMax = 10'000;

  struct Batch {
    int32_t first_sequence = 0;
    int32_t last_sequence = 0;
    Offset first;
    Offset last;
    // The largest of its records.
    WallTime timestamp{-1};
    bool operator==(const Batch&) const = default;
  };
  struct Producer {
    ProducerEpoch epoch;
    // Of its last batch, or the last marker for it.
    Offset last;
    WallTime timestamp{-1};
    // Invariant: at most kBatchesMax, oldest first, sequences without a gap (except a route's).
    std::vector<Batch> batches;
    // No marker has followed its last transactional batch. False where that is not known.
    bool is_in_transaction = false;
    bool operator==(const Producer&) const = default;
  };

  // A route's batch in this log, and how far it has served the log from its source partition.
  struct Routed {
    Offset first;
    Offset last;
    Offset source_end;
  };

  // With which sequence somebody may begin who is not known. Where a later batch comes first, the
  // one before it was refused or lost on its way, or the producer is one that was forgotten: only
  // whoever begins anew, as soon as he is told that he is a stranger, keeps his records in order.
  enum class Strangers { kBeginWithZero, kBeginAnywhere };

  // Whether `header` may come next: the batch that it repeats, nothing if it is new, or
  // INVALID_PRODUCER_EPOCH, OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID. POLICY_VIOLATION if
  // it may repeat a batch of an evicted producer.
  Answer<std::optional<Batch>> Judge(const records::BatchHeader& header,
                                     Strangers strangers = Strangers::kBeginWithZero) const;

  // Rejects a batch of Origin::kResumable that begins below its producer's epoch and ends beyond
  // it: DUPLICATE_SEQUENCE_NUMBER, or INVALID_PRODUCER_EPOCH if it has only one record.
  Answer<void> CheckNoOverlap(const records::BatchHeader& header) const;

  // The batch was written, with its offsets.
  void Apply(const records::BatchHeader& header);

  // It is `now`: forgets whoever wrote nothing since a call that is `after` ago, or longer. What
  // counts is when a batch was seen here, not its timestamps: old records that are copied into a
  // log have old ones, and their producers are none the less at work. To be told now and then; a
  // fold that was never told forgets nobody by time. Producers for which `is_kept` holds stay.
  void Forget(Instant now, Duration after,
              const std::function<bool(ProducerId)>& is_kept = nullptr);

  bool has_routes() const {
    return by_id_.size() > by_last_.front().size() + by_last_.back().size();
  }
  // The latest batch of a route's producer. `near` is as in records::SourceEndOf.
  std::optional<Routed> LatestRouted(ProducerId id, Offset near) const;
  // The routes' producers as the batches that begin below `start` left them. A replica whose log
  // begins at `start` cannot learn this from the records.
  Producers RoutesBefore(Offset start) const;
  // The same for all producers. It lacks only batches that their producer can no longer retry,
  // because it has written kBatchesMax later ones or has a later epoch.
  Producers Before(Offset start) const;
  // `is_deleted` gets a records::RouteTag.
  void ForgetRoutes(const std::function<bool(LogIndex)>& is_deleted);

  // One past the last batch that changed this fold: what is cut at or above it leaves it as it is.
  Offset changed_end() const { return changed_end_; }
  size_t size() const { return by_id_.size(); }
  bool empty() const { return by_id_.empty() && evicted_.empty(); }
  const std::map<ProducerId, Producer>& by_id() const { return by_id_; }
  const EvictedProducers& evicted() const { return evicted_; }

  // The fold that these are of; nothing where they are of none.
  static std::optional<Producers> Restored(std::map<ProducerId, Producer> by_id, Offset changed_end,
                                           EvictedProducers evicted);

  // Of the folds alone.
  friend bool operator==(const Producers& a, const Producers& b) {
    return a.by_id_ == b.by_id_ && a.changed_end_ == b.changed_end_;
  }

 private:
  // All below `end` had been written when it was `at`.
  struct Sight {
    Instant at;
    Offset end;
  };

  using ByLast = std::map<Offset, ProducerId>;

  Answer<std::optional<Batch>> JudgeUnknown(const records::BatchHeader& header,
                                            Strangers strangers) const;
  ByLast& QueueOf(const Producer& producer);
  void Enqueue(ProducerId id, const Producer& producer);

  std::map<ProducerId, Producer> by_id_;
  // Invariant: each of by_id_ that is not a route's is in its QueueOf, under its `last`.
  std::array<ByLast, 2> by_last_;
  EvictedProducers evicted_;
  Offset changed_end_;
  // Invariant: oldest first, and a bounded number; no end is beyond changed_end_.
  std::vector<Sight> sights_;
};

}  // namespace weir::log
