// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/share_router.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/gathered.h"
#include "common/host/homebound.h"
#include "storage/features/queues/share/shard_share_partitions.h"

namespace weir::share {
namespace {

// How long a fetch's first pass waits in all for partitions that are loading or reading.
constexpr Duration kFirstPassPatience = std::chrono::milliseconds(20);
// The same for a fetch that does not wait for records, and would otherwise miss what is there.
constexpr Duration kImmediatePatience = std::chrono::seconds(3);

}  // namespace

template <class Call>
void ShareRouter::At(const PartitionId& partition, Call call) {
  const Shard& shard = shards_[shard_of_(partition)];
  host::CallOn(*shard.strand, host_.strand, *shard.partitions, std::move(call));
}

template <class Call>
void ShareRouter::AtDriver(std::string group, const PartitionId& partition, Call call) {
  At(partition, [key = ShareKey{partition, std::move(group)},
                 call = std::move(call)](ShardSharePartitions& there) {
    if (PartitionDriver* driver = there.Find(key)) call(*driver);
  });
}

// The first pass asks one partition after another for what it has, within what is left of the
// limits. If none has anything, the fetch waits at all of them, and takes the first delivery. Any
// other that was made meanwhile is returned.
class ShareRouter::PendingFetch : public std::enable_shared_from_this<PendingFetch> {
 public:
  PendingFetch(ShareRouter& router, FetchCommand command,
               Callback<void(std::vector<FetchedPartition>)> done, Callback<void()> let_go)
      : router_(router),
        id_(router.self_, ++router.last_fetch_),
        command_(std::move(command)),
        started_(router.host_.clock.Now()),
        done_(std::move(done)),
        let_go_(std::make_shared<Callback<void()>>(std::move(let_go))),
        abandon_(router.lifetime_.Bind([this] { Abandon(); })) {}
  ~PendingFetch() { abandon_(); }
  PendingFetch(const PendingFetch&) = delete;
  PendingFetch& operator=(const PendingFetch&) = delete;

  void Start() {
    if (command_.partitions.size() > 1) return AskNext();
    if (!command_.partitions.empty()) return WaitAtAll();
    router_.host_.strand.RunAt(started_ + command_.max_wait, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->Finish();
    });
  }

 private:
  void AskNext() { Ask(next_++, started_, started_ + kFirstPassPatience); }

  void WaitAtAll() {
    is_waiting_ = true;
    const Instant deadline = started_ + command_.max_wait;
    const bool is_immediate = command_.max_wait <= Duration::zero();
    for (size_t i = 0; i < command_.partitions.size(); ++i) {
      Ask(i, deadline, is_immediate ? started_ + kImmediatePatience : deadline);
    }
  }

  void Ask(size_t index, Instant wait_until, Instant busy_until) {
    const PartitionId& partition = command_.partitions[index];
    host::Strand& strand = router_.host_.strand;
    auto done = [&router = router_, weak = weak_from_this(), member = command_.member, partition,
                 index](Answer<Delivery> delivery) {
      const auto self = weak.lock();
      if (self && self->done_) return self->Receive(index, std::move(delivery));
      if (delivery) router.Return(member, partition, std::move(delivery->acquired));
    };
    auto let_go = [once = let_go_] { std::exchange(*once, [] {})(); };
    AcquireRequest request{
        .id = id_,
        .member = command_.member.id,
        .limits = command_.limits,
        .must_fit = has_records_,
        .wait_until = wait_until,
        .busy_until = busy_until,
        .waits_for_bucket = is_waiting_,
        // After the first pass each partition has checked, or waits for the check.
        .is_new_member = command_.is_new_member && (!is_waiting_ || next_ == 0),
        .creates_group = command_.creates_group,
        .takes_whole_batches = command_.takes_whole_batches,
        .done = host::HomeboundCall<Answer<Delivery>>(strand, router_.lifetime_.Bind(done))};
    if (*let_go_) request.let_go = host::HomeboundCall<>(strand, let_go);
    asked_.insert(index);
    router_.At(partition, [key = ShareKey{partition, command_.member.group},
                           request = std::move(request)](ShardSharePartitions& there) mutable {
      there.Acquire(key, std::move(request));
    });
  }

  void Receive(size_t index, Answer<Delivery> delivery) {
    asked_.erase(index);
    if (!delivery || !delivery->acquired.empty()) {
      if (delivery) Charge(*delivery);
      fetched_.push_back({command_.partitions[index], std::move(delivery)});
    }
    if (is_waiting_) {
      if (!fetched_.empty() || asked_.empty()) Finish();
      return;
    }
    const AcquireLimits& left = command_.limits;
    const bool is_full = has_records_ && (left.records_max == 0 || left.bytes_max == 0);
    if (next_ < command_.partitions.size() && !is_full) return AskNext();
    if (fetched_.empty()) return WaitAtAll();
    Finish();
  }

  void Charge(const Delivery& delivery) {
    has_records_ = true;
    AcquireLimits& left = command_.limits;
    int64_t records = delivery.is_alone ? 0 : left.records_max;
    for (const AcquiredRange& range : delivery.acquired) records -= range.last - range.first + 1;
    left.records_max = static_cast<int32_t>(std::max<int64_t>(records, 0));
    left.bytes_max -= std::min(left.bytes_max, SizeOf(delivery.records));
  }

  void Finish() {
    std::vector<FetchedPartition> fetched = std::exchange(fetched_, {});
    Abandon();
    std::exchange(done_, nullptr)(std::move(fetched));
  }

  void Abandon() {
    for (const size_t index : std::exchange(asked_, {})) {
      router_.AtDriver(command_.member.group, command_.partitions[index],
                       [id = id_](PartitionDriver& driver) { driver.CancelAcquire(id); });
    }
    for (FetchedPartition& each : std::exchange(fetched_, {})) {
      if (!each.delivery) continue;
      router_.Return(command_.member, each.partition, std::move(each.delivery->acquired));
    }
  }

  ShareRouter& router_;
  const FetchId id_;
  // Its limits are what is left of them.
  FetchCommand command_;
  const Instant started_;
  Callback<void(std::vector<FetchedPartition>)> done_;
  // The deliveries share it, and outlive this.
  const std::shared_ptr<Callback<void()>> let_go_;
  // A connection, and so its fetch, can outlive the router when the node stops.
  Callback<void()> abandon_;
  // Of the first pass.
  size_t next_ = 0;
  bool is_waiting_ = false;
  std::set<size_t> asked_;
  bool has_records_ = false;
  std::vector<FetchedPartition> fetched_;
};

std::shared_ptr<const void> ShareRouter::Fetch(FetchCommand command,
                                               Callback<void(std::vector<FetchedPartition>)> done,
                                               Callback<void()> let_go) {
  auto fetch =
      std::make_shared<PendingFetch>(*this, std::move(command), std::move(done), std::move(let_go));
  fetch->Start();
  return fetch;
}

void ShareRouter::Acknowledge(Member member, const PartitionId& partition,
                              std::vector<AckRange> ranges, Callback<void(Answer<void>)> done) {
  At(partition, [key = ShareKey{partition, std::move(member.group)}, id = std::move(member.id),
                 ranges = std::move(ranges), done = host::Homebound(host_.strand, std::move(done))](
                    ShardSharePartitions& there) mutable {
    there.Acknowledge(key, id, ranges, std::move(done));
  });
}

void ShareRouter::Return(Member member, const PartitionId& partition,
                         std::vector<AcquiredRange> ranges) {
  if (ranges.empty()) return;
  AtDriver(std::move(member.group), partition,
           [id = std::move(member.id), ranges = std::move(ranges)](PartitionDriver& driver) {
             driver.Return(id, ranges);
           });
}

void ShareRouter::ReleaseAll(Member member, const PartitionId& partition) {
  AtDriver(std::move(member.group), partition,
           [id = std::move(member.id)](PartitionDriver& driver) { driver.ReleaseAll(id); });
}

void ShareRouter::Purge(std::string group, const PartitionId& partition, Offset end,
                        Callback<void(Answer<int64_t>)> done) {
  At(partition,
     [key = ShareKey{partition, std::move(group)}, end,
      done = host::Homebound(host_.strand, std::move(done))](ShardSharePartitions& there) mutable {
       there.Purge(key, end, std::move(done));
     });
}

void ShareRouter::Wake(std::string group, const PartitionId& partition) {
  At(partition, [key = ShareKey{partition, std::move(group)}](ShardSharePartitions& there) {
    there.Wake(key);
  });
}

void ShareRouter::Describe(std::optional<std::string> group,
                           Callback<void(std::vector<LeaderView>)> done) {
  using Views = std::vector<LeaderView>;
  auto merge = [done = std::move(done)](std::vector<Views> of_shards) mutable {
    Views all;
    for (Views& views : of_shards) std::ranges::move(views, std::back_inserter(all));
    std::ranges::sort(all, {}, [](const LeaderView& v) { return std::tie(v.group, v.partition); });
    done(std::move(all));
  };
  const auto gathered = std::make_shared<Gathered<Views>>(shards_.size(), std::move(merge));
  for (size_t i = 0; i < shards_.size(); ++i) {
    host::HomeboundCall<Views> put(
        host_.strand, [gathered, i](Views views) { gathered->Put(i, std::move(views)); });
    host::CallOn(*shards_[i].strand, host_.strand, *shards_[i].partitions,
                 [group, put = std::move(put)](ShardSharePartitions& there) mutable {
                   put(there.Describe(group));
                 });
  }
}

}  // namespace weir::share
