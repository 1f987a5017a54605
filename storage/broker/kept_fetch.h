// SPDX-License-Identifier: Apache-2.0
// What one request reads of the partitions that one shard keeps, in their order, as long as there
// is room for it. Where there is too little to read, it waits for more, and tells again.
//
// On that shard's strand, but for the constructor. Held by what it waits for.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/broker/kept_records.h"
#include "storage/partition/outcomes.h"

namespace weir::broker {

// What a request reads of one partition.
struct FetchPart {
  PartitionId partition;
  Offset offset;
  size_t max_bytes = 0;
  // Of the leader, as the client knows it: another one is refused with FENCED_LEADER_EPOCH or
  // UNKNOWN_LEADER_EPOCH.
  std::optional<LeaderEpoch> leader_epoch = {};
  // Of the record before `offset`, as the client has read it: if that was cut, it is told where.
  std::optional<LeaderEpoch> last_epoch = {};
};

class KeptFetch : public std::enable_shared_from_this<KeptFetch> {
 public:
  using Parts = std::shared_ptr<const std::vector<FetchPart>>;

  struct Terms {
    // As in FetchCommand.
    std::string rack = {};
    partition::Isolation isolation = partition::Isolation::kUncommitted;
    // Less than that is worth a wait.
    size_t min_bytes = 1;
    size_t max_bytes = 0;
    // Who goes first waits for memory if need be, and gets a batch that is larger than all bounds;
    // the others have what is left, or nothing.
    bool goes_first = false;
    // It tells what there is, and waits for nothing.
    bool is_last = false;
  };

  struct Report {
    // One for each part, in their order. None: there is less than min_bytes, and it was not read.
    std::vector<Answer<partition::FetchOutcome>> answers = {};
    size_t bytes = 0;
    // There was more, and no room for it.
    bool has_more = false;
    // Nothing is worth an answer yet: it waits, and will tell again.
    bool waits = false;
  };

  // `records` outlives it. `let_go` as in Records::Fetch, but it may come for each of the parts.
  // Both that and `tell` are called on this strand.
  KeptFetch(KeptRecords& records, Parts parts, Terms terms, std::function<void(Report)> tell,
            std::function<void()> let_go);

  void Begin() { Look(); }
  // Nobody listens any more.
  void Stop();

 private:
  // What was counted of a part that is not worth reading yet.
  struct Seen {
    size_t bytes = 0;
    Offset to;
  };
  enum class Phase { kReads, kWaits, kOver };

  FetchCommand CommandOf(const FetchPart& part) const;
  partition::Partition* Find(const FetchPart& part) const;
  Answer<partition::Partition*> Serving(const FetchPart& part) const;
  std::optional<Answer<partition::FetchOutcome>> Known(const FetchPart& part) const;

  void Look();
  bool HasEnough();
  size_t Count(const FetchPart& part, Seen& seen) const;

  void ReadOn();
  void Read(size_t place, bool is_first);
  size_t Left() const;
  void Put(size_t place, Answer<partition::FetchOutcome> answer);
  void Tell();

  void Wait();
  void Watch();
  void Unwatch();
  void Wake();

  KeptRecords& records_;
  const Parts parts_;
  const Terms terms_;
  const std::function<void(Report)> tell_;
  const std::function<void()> let_go_;

  Phase phase_ = Phase::kReads;
  Report report_;
  // Some part's answer is to be told at once, though it brings no records.
  bool is_urgent_ = false;
  // The part that is looked at next; how many are being read, and into how much.
  size_t next_ = 0;
  size_t reading_ = 0;
  size_t reserved_ = 0;

  // Of each part, where a few bytes are not enough.
  std::vector<Seen> seen_;
  // Of each part while it waits; 0 once it was told.
  std::vector<partition::Watches::Id> watches_;
  bool was_woken_ = false;
};

}  // namespace weir::broker
