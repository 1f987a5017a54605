// SPDX-License-Identifier: Apache-2.0
// One shard's part in a Fetch request: it inspects, reads and watches the partitions that the shard
// owns. It decides nothing about limits or waiting, which apply to the request as a whole.
//
// On that shard's strand, but for the constructor and places(). After Stop, it may be destroyed on
// any strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/broker/kept_records.h"
#include "storage/partition/outcomes.h"
#include "storage/partition/watch_set.h"

namespace weir::broker {

// What a request reads of one partition. Small, for a waiting request keeps hundreds.
struct FetchPart {
  PartitionId partition;
  uint32_t max_bytes = 0;
  Offset offset;
  // Of the leader, as the client knows it: another one is refused with FENCED_LEADER_EPOCH or
  // UNKNOWN_LEADER_EPOCH.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  // Of the record before `offset`, as the client has read it: if that was cut, it is told where.
  LeaderEpoch last_epoch = kNoLeaderEpoch;
};

struct WideFetch {
  // The first of them that has something to read gives one batch at least, however large; for the
  // others there is what is left of max_bytes, and of the node's memory.
  std::vector<FetchPart> parts = {};
  // It waits for so many bytes; not longer than max_wait, nor where a part is refused, sent to
  // another replica, or told what was cut.
  size_t min_bytes = 1;
  size_t max_bytes = 0;
  Duration max_wait{};
  // As in FetchCommand.
  std::string rack = {};
  partition::Isolation isolation = partition::Isolation::kUncommitted;
};

using FetchAnswers = std::vector<Answer<partition::FetchOutcome>>;

// The client is to hear this at once, though it has no records.
bool IsUrgent(const Answer<partition::FetchOutcome>& answer);

class KeptFetch {
 public:
  struct ReadOrder {
    // The partition's position in the request.
    size_t place = 0;
    size_t max_bytes = 0;
    // Set for the read that returns one batch however large: how long it may wait for memory.
    std::optional<Duration> memory_wait = {};
  };
  // How much of a partition counts towards min_bytes already.
  struct Counted {
    Offset end;
    size_t bytes = 0;
  };

  // `records` outlives its use. `places`: the positions of this shard's partitions in the request.
  KeptFetch(KeptRecords& records, std::shared_ptr<const WideFetch> fetch,
            std::vector<uint32_t> places);

  const std::vector<uint32_t>& places() const { return places_; }

  // An answer without records for each of places().
  FetchAnswers Inspect() const;
  // `done` has an answer for each order. `let_go` as in Records::Fetch, for each of them.
  void Read(const std::vector<ReadOrder>& orders, Callback<void(FetchAnswers)> done,
            const std::function<void()>& let_go);
  // Until Stop, `arrived` hears by how many bytes the readable records have grown, or min_bytes if
  // the request must be inspected again. It must not call Stop. `counted` has an entry for each of
  // places(), or none if any record is enough.
  void Watch(std::vector<Counted> counted, std::function<void(size_t bytes)> arrived);
  void Stop();

 private:
  const FetchPart& PartAt(size_t index) const { return fetch_->parts[places_[index]]; }
  FetchCommand CommandOf(const FetchPart& part) const;
  Answer<partition::Partition*> Serving(const FetchPart& part) const;
  Answer<partition::FetchOutcome> Inspect(const FetchPart& part) const;

  bool WatchAt(size_t index);
  void AwaitEpochEnd(size_t index, partition::Partition& here);
  void Changed(size_t index);
  void InspectAgain();
  std::optional<size_t> CountNewBytes(size_t index);

  KeptRecords& records_;
  const std::shared_ptr<const WideFetch> fetch_;
  const std::vector<uint32_t> places_;

  // While it watches.
  std::optional<partition::WatchSet> watches_;
  std::optional<Lifetime> epoch_searches_;
  std::vector<Counted> counted_;
  std::function<void(size_t)> arrived_;
};

}  // namespace weir::broker
