// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/record_counter.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <numeric>
#include <tuple>
#include <utility>
#include <vector>

#include "common/edge/serve.h"
#include "common/host/sleep.h"
#include "common/records/batch.h"
#include "proto/node/coordination.pb.h"
#include "storage/partition/client_batches.h"

namespace weir::storage {
namespace {

using CountedSpan = node::v1::CountRecordsRequest::Span;
using SpanCount = node::v1::CountRecordsResponse::Count;

// A reader that is further behind gets an upper bound as soon as one of its records is found.
constexpr int64_t kCountedOffsetsMax = 10'000;
constexpr size_t kCountedBytesMax = 1 << 20;
constexpr size_t kFirstCountReadBytes = 16 << 10;
constexpr size_t kCountReadBytes = 256 << 10;
constexpr size_t kConcurrentCounts = 8;
constexpr size_t kTalliesMax = 16'384;

// How far the batches behind one offset have been read.
struct Tally {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  // The reader gets no record below this offset. Compaction cannot change that.
  Offset empty_until;
  Offset until;
  int64_t records = 0;
  bool is_exact = true;
  bool has_aborted = false;

  void Add(const partition::FetchOutcome& fetched, Offset end) {
    Tally with_aborted = *this;
    AddBatches(partition::WithoutAborted(fetched.records, fetched.aborted), end);
    if (!has_aborted && !fetched.aborted.empty()) {
      with_aborted.AddBatches(fetched.records, end);
      has_aborted = with_aborted.records > records;
    }
    until = std::clamp(fetched.gap_end.value_or(fetched.next), until, end);
    if (records == 0) empty_until = until;
  }

  void AddBatches(const Pieces& pieces, Offset end) {
    records::BatchRun batches(Join(pieces), records::BatchRun::Check::kHeaders);
    while (const auto batch = batches.Next().value_or(std::nullopt)) AddBatch(batch->header, end);
  }

  void AddBatch(const records::BatchHeader& header, Offset end) {
    const Offset first = std::max(header.base_offset, until);
    const int64_t inside = std::min(header.end_offset(), end) - first;
    if (header.is_control() || header.count == 0 || inside <= 0) return;
    if (records == 0) empty_until = first;
    records += std::min<int64_t>(inside, header.count);
    // The header of a compacted batch does not say which of its offsets still have a record.
    const int64_t offsets = header.end_offset() - header.base_offset;
    is_exact = is_exact && (inside == offsets || header.count == offsets);
  }
};

class RecordCounter {
 public:
  RecordCounter(host::Host host, broker::Records* records) : host_(host), records_(records) {}

  host::Task<node::v1::CountRecordsResponse> CountAll(node::v1::CountRecordsRequest request) {
    Work work{.deadline = host_.clock.Now() + std::chrono::milliseconds(request.wait_ms()),
              .request = std::move(request)};
    for (const CountedSpan& span : work.request.spans()) {
      work.response.add_counts()->set_records(span.end_offset() - span.first_offset());
    }
    // If time runs out, those that are nearly caught up have their exact figure.
    work.order.resize(static_cast<size_t>(work.request.spans_size()));
    std::iota(work.order.begin(), work.order.end(), 0);
    std::ranges::sort(work.order, std::ranges::greater(),
                      [&](int index) { return work.response.counts(index).records(); });
    std::vector<host::Task<bool>> workers;
    workers.reserve(kConcurrentCounts);
    while (workers.size() < kConcurrentCounts) workers.push_back(CountSome(&work));
    co_await host::All(std::move(workers));
    co_return std::move(work.response);
  }

 private:
  struct Work {
    Instant deadline;
    node::v1::CountRecordsRequest request;
    node::v1::CountRecordsResponse response = {};
    // The indexes of the spans that are left. The last one is next.
    std::vector<int> order = {};
  };

  host::Task<bool> CountSome(Work* work) {
    co_await host::Yield(host_.strand);
    while (!work->order.empty() && host_.clock.Now() < work->deadline) {
      const int index = work->order.back();
      work->order.pop_back();
      co_await Count(&work->request.spans(index), work->deadline,
                     work->response.mutable_counts(index));
    }
    co_return work->order.empty();
  }

  host::Task<void> Count(const CountedSpan* span, Instant deadline, SpanCount* count) {
    const PartitionId id = PartitionIdOf(span->topic_id(), span->partition());
    const Offset first(span->first_offset());
    const Offset end(span->end_offset());
    const auto log = co_await leader().Offsets(id);
    if (!log || end < first) co_return;
    const auto key = std::tuple(id, first, span->includes_aborted());
    Tally tally{log->leader_epoch, first, first};
    const auto known = tallies_.find(key);
    if (known != tallies_.end() && known->second.leader_epoch == log->leader_epoch) {
      tally = known->second;
    }
    // Compaction outdates a count. It is not repeated in the bucket, where each download costs.
    const bool is_settled = end - tally.empty_until > kCountedOffsetsMax ||
                            (log->may_have_gaps && tally.empty_until < log->local_start);
    if (tally.records > 0 && tally.until <= end && is_settled) {
      count->set_records(tally.records + (end - tally.until));
      count->set_has_aborted(tally.has_aborted);
      co_return;
    }
    if (tally.until > end || log->may_have_gaps) {
      const Offset resume = std::min(tally.empty_until, end);
      tally = {.leader_epoch = log->leader_epoch,
               .empty_until = resume,
               .until = resume,
               .has_aborted = tally.has_aborted};
    }
    tally = co_await Read(id, span->includes_aborted(), tally, end, deadline);
    count->set_records(tally.records + (end - tally.until));
    count->set_has_aborted(tally.has_aborted);
    count->set_is_exact(tally.is_exact && tally.until == end);
    if (tallies_.size() >= kTalliesMax) tallies_.clear();
    tallies_[key] = tally;
  }

  host::Task<Tally> Read(PartitionId id, bool includes_aborted, Tally tally, Offset end,
                         Instant deadline) {
    broker::FetchCommand command{.partition = id,
                                 .max_bytes = kFirstCountReadBytes,
                                 .isolation = includes_aborted ? partition::Isolation::kUncommitted
                                                               : partition::Isolation::kCommitted};
    size_t counted_bytes = 0;
    while (tally.until < end && host_.clock.Now() < deadline) {
      // Aborted records are read for as long as there is time, so that the lag can reach zero.
      const bool is_far_behind =
          end - tally.empty_until > kCountedOffsetsMax || counted_bytes >= kCountedBytesMax;
      if (tally.records > 0 && is_far_behind) break;
      command.offset = tally.until;
      command.max_wait = deadline - host_.clock.Now();
      const auto fetched = co_await leader().FetchUncounted(command);
      if (!fetched) break;
      tally.Add(*fetched, end);
      if (tally.until == command.offset) break;
      if (tally.records > 0) counted_bytes += SizeOf(fetched->records);
      command.max_bytes = kCountReadBytes;
    }
    co_return tally;
  }

  LeaderRecords leader() const { return {host_.strand, *records_}; }

  host::Host host_;
  broker::Records* records_;
  // By partition, first offset, and whether aborted records count. An idle reader stays at one
  // offset, and its next count goes on where the last one ended.
  std::map<std::tuple<PartitionId, Offset, bool>, Tally> tallies_;
};

host::Task<Answer<node::v1::CountRecordsResponse>> ServeCounts(
    std::shared_ptr<RecordCounter> counter, node::v1::CountRecordsRequest request) {
  co_return co_await counter->CountAll(std::move(request));
}

}  // namespace

host::Methods RecordCounterMethods(host::Host host, broker::Records* records) {
  return {edge::Serve(node::v1::Coordination::kCountRecords,
                      std::make_shared<RecordCounter>(host, records), ServeCounts)};
}

}  // namespace weir::storage
