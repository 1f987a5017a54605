// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/leader_service.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/codec/payload.h"
#include "common/edge/serve.h"
#include "common/host/homebound.h"
#include "proto/node/leader_records.pb.h"
#include "storage/features/search/calls.h"
#include "storage/features/search/core/batch_contents.h"
#include "storage/features/search/core/merge.h"
#include "storage/features/search/core/partition_scan.h"
#include "storage/features/search/throttles.h"
#include "storage/partition/client_batches.h"

namespace weir::record_service {
namespace {

using search::PartitionScan;
using search::Search;

constexpr int kReadsPerNode = 64;
constexpr int kReadsPerShardMin = 8;

struct Leader {
  host::Host host;
  broker::Records* records;
  std::shared_ptr<SerialWork> work;
  ConcurrencyLimit reads;

  // broker::Records may call back within the call, which a coroutine must not see.
  template <class T, class Start>
  auto Await(Start start) const {
    return host::Await<T>([&strand = host.strand, start = std::move(start)](auto done) mutable {
      start(host::Homebound(strand, Callback<void(T)>(std::move(done))));
    });
  }
};

// An id that is not valid becomes one that no topic has.
PartitionId IdOf(const std::string& topic_id, int32_t partition) {
  return {TopicId::FromBytes(topic_id).value_or(TopicId()), PartitionIndex(partition)};
}

host::Task<Answer<partition::OffsetsOutcome>> OffsetsOf(const Leader& leader, PartitionId id) {
  co_return co_await leader.Await<Answer<partition::OffsetsOutcome>>(
      [&](auto done) { leader.records->Offsets({}, id, std::move(done)); });
}

host::Task<Answer<Offset>> OffsetForTime(const Leader& leader, PartitionId id, WallTime time,
                                         Offset if_none) {
  const auto found = co_await leader.Await<Answer<std::optional<log::TimedOffset>>>(
      [&](auto done) { leader.records->OffsetForTime({}, id, time, std::move(done)); });
  if (!found) co_return std::unexpected(found.error());
  co_return found->has_value() ? (*found)->offset : if_none;
}

host::Task<Answer<partition::FetchOutcome>> Fetch(const Leader& leader,
                                                  broker::FetchCommand command) {
  co_return co_await leader.Await<Answer<partition::FetchOutcome>>(
      [&](auto done) { leader.records->Fetch({}, command, std::move(done)); });
}

host::Task<Answer<node::v1::LeaderOffsetsResponse>> ServeOffsets(
    Leader leader, host::Caller, node::v1::LeaderOffsetsRequest request) {
  node::v1::LeaderOffsetsResponse response;
  for (const int32_t index : request.partitions()) {
    const PartitionId id = IdOf(request.topic_id(), index);
    const auto offsets = co_await OffsetsOf(leader, id);
    Answer<Offset> for_time =
        offsets ? Answer<Offset>(offsets->high_watermark) : std::unexpected(offsets.error());
    if (for_time && request.has_timestamp_ms()) {
      for_time = co_await OffsetForTime(leader, id, {request.timestamp_ms()}, *for_time);
    }
    if (!for_time) {
      *response.add_unavailable() = ErrorOf(index, for_time.error());
      continue;
    }
    auto& added = *response.add_partitions();
    added.set_offset_for_time(for_time->value());
    added.mutable_offsets()->set_partition(index);
    added.mutable_offsets()->set_log_start_offset(offsets->log_start.value());
    added.mutable_offsets()->set_high_watermark(offsets->high_watermark.value());
    added.mutable_offsets()->set_last_stable_offset(offsets->stable_end.value());
  }
  co_return response;
}

// Scans the partitions of one request one after the other, within one budget.
class LeaderScan {
 public:
  LeaderScan(const Leader& leader, Search search, search::RecordFilter filter)
      : leader_(leader),
        search_(std::move(search)),
        filter_(std::move(filter)),
        deadline_(leader.host.clock.Now() + std::chrono::milliseconds(search_.max_scan_ms())) {}

  host::Task<node::v1::ScanResponse> Run(const node::v1::ScanRequest& request) {
    const auto count = static_cast<uint64_t>(request.partitions_size());
    // Busy partitions must not use up every call's budget before the same others get a turn.
    const uint64_t first = leader_.host.random.Next() % std::max<uint64_t>(count, 1);
    for (uint64_t done = 0; done < count; ++done) {
      const auto& asked = request.partitions(static_cast<int>((first + done) % count));
      const int64_t left = search_.max_scan_bytes() - response_.scanned_bytes();
      const int64_t share = left <= 0 ? 0 : left / static_cast<int64_t>(count - done) + 1;
      const auto scanned = co_await Scan(IdOf(request.topic_id(), asked.partition()), asked, share);
      if (!scanned) *response_.add_unavailable() = ErrorOf(asked.partition(), scanned.error());
      DropSurplus();
    }
    search::MergePage(search_, response_);
    co_return std::move(response_);
  }

 private:
  // Every call reads at least once, so that even the smallest budget makes progress.
  bool HasTime() const { return leader_.host.clock.Now() < deadline_ || !has_read_; }

  host::Task<Answer<void>> Scan(PartitionId id, const node::v1::ScanRequest::Partition& asked,
                                int64_t budget_bytes) {
    const auto offsets = co_await OffsetsOf(leader_, id);
    if (!offsets) co_return std::unexpected(offsets.error());
    const PartitionScan::Range range{offsets->log_start, search_.read_uncommitted()
                                                             ? offsets->high_watermark
                                                             : offsets->stable_end};
    Answer<Offset> position = asked.has_position() ? Offset(asked.position()) : StartIn(range);
    if (!asked.has_position() && search_.start() == Search::START_TIMESTAMP) {
      // The lookup reads the disk. The partition is left for the next call.
      if (!HasTime()) co_return Answer<void>();
      position = co_await OffsetForTime(leader_, id, {search_.timestamp_ms()}, range.end);
      if (!position) co_return std::unexpected(position.error());
    }
    PartitionScan scan(search_, filter_, asked.partition(), range, *position, budget_bytes);
    Answer<void> read = co_await ReadInto(scan, id);
    std::move(scan).Finish(response_);
    co_return read;
  }

  Offset StartIn(PartitionScan::Range range) const {
    if (search_.start() == Search::START_OFFSET) return Offset(search_.offset());
    return search_.start() == Search::START_OLDEST ? range.start : range.end;
  }

  host::Task<Answer<void>> ReadInto(PartitionScan& scan, PartitionId id) {
    for (auto read = scan.NextRead(); read && HasTime(); read = scan.NextRead()) {
      const bool is_first = !std::exchange(has_read_, true);
      broker::FetchCommand command{
          id, read->from, read->max_bytes, deadline_ - leader_.host.clock.Now(), {}};
      if (!search_.read_uncommitted()) command.isolation = partition::Isolation::kCommitted;
      if (is_first) command.download_wait = broker::kDownloadWait;
      const auto fetched = co_await Fetch(leader_, command);
      // Retention has deleted it meanwhile. The next call starts at the new log start offset.
      if (!fetched && fetched.error().code == ErrorCode::kOffsetOutOfRange) break;
      if (!fetched) co_return std::unexpected(fetched.error());
      // The read budget had no memory in time, or the download takes until the next call.
      if (fetched->next <= read->from) break;
      co_await host::Computed(*leader_.work, [&] {
        scan.Consume({Join(partition::WithoutAborted(fetched->records, fetched->aborted)),
                      fetched->next, SizeOf(fetched->records)});
        return true;
      });
    }
    co_return Answer<void>();
  }

  // Each partition may bring a page, but only one page of them all is needed.
  void DropSurplus() {
    for (; counted_ < response_.partitions_size(); ++counted_) {
      surplus_bytes_ += response_.partitions(counted_).SpaceUsedLong();
    }
    if (surplus_bytes_ < search::kPageBytesMax) return;
    search::MergePage(search_, response_);
    surplus_bytes_ = 0;
  }

  const Leader& leader_;
  const Search search_;
  const search::RecordFilter filter_;
  const Instant deadline_;
  node::v1::ScanResponse response_;
  bool has_read_ = false;
  int counted_ = 0;
  size_t surplus_bytes_ = 0;
};

host::Task<Answer<node::v1::ScanResponse>> ServeScan(Leader leader, host::Caller,
                                                     node::v1::ScanRequest request) {
  const auto slot = leader.reads.Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  auto search = search::WithinLimits(request.search());
  if (!search) co_return std::unexpected(search.error());
  auto filter =
      co_await host::Computed(*leader.work, [&] { return search::RecordFilter::Compile(*search); });
  if (!filter) co_return std::unexpected(filter.error());
  LeaderScan scan(leader, std::move(*search), std::move(*filter));
  co_return co_await scan.Run(request);
}

// The key or value at the request's offset. It keeps `fetched`, and so its part of the read budget.
Answer<Bytes> FieldIn(const Pieces& fetched, const node::v1::LeaderDownloadRequest& request) {
  const std::string offset = "offset " + std::to_string(request.offset());
  const auto batch = records::BatchRun(Join(fetched), records::BatchRun::Check::kHeaders).Next();
  if (!batch) return std::unexpected(batch.error());
  const auto missing = Refuse(ErrorCode::kResourceNotFound,
                              offset + " holds no record: it was compacted or marks a transaction");
  if (!*batch || (*batch)->header.is_control() || (*batch)->header.count == 0) return missing;
  const auto contents = search::BoundedContents(**batch);
  if (!contents) return std::unexpected(contents.error());
  for (records::RecordReader reader = contents->Records();;) {
    const auto record = reader.Next();
    if (!record) return std::unexpected(record.error());
    if (!*record) return missing;
    if ((*record)->offset != Offset(request.offset())) continue;
    const auto field = request.key() ? (*record)->key : (*record)->value;
    if (!field) {
      return Refuse(ErrorCode::kResourceNotFound,
                    (request.key() ? "the key at " : "the value at ") + offset + " is null");
    }
    return Bytes(std::make_shared<std::pair<Pieces, Bytes>>(fetched, contents->bytes()), *field);
  }
}

host::Task<Answer<Pieces>> ServeDownload(Leader leader, host::Caller,
                                         node::v1::LeaderDownloadRequest request) {
  const auto slot = leader.reads.Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  const PartitionId id = IdOf(request.topic_id(), request.partition());
  const Offset offset(request.offset());
  const auto offsets = co_await OffsetsOf(leader, id);
  if (!offsets) co_return std::unexpected(offsets.error());
  if (offset < offsets->log_start || offset >= offsets->high_watermark) {
    co_return Refuse(ErrorCode::kOffsetOutOfRange,
                     "offset " + std::to_string(offset.value()) +
                         " is out of range: the log start " + "offset is " +
                         std::to_string(offsets->log_start.value()) + " and the high watermark " +
                         std::to_string(offsets->high_watermark.value()));
  }
  // A fetch returns at least one whole batch.
  const auto fetched = co_await Fetch(leader, {id, offset, 1, kLeaderTimeout, {}});
  if (!fetched) co_return std::unexpected(fetched.error());
  if (fetched->next <= offset) {
    co_return Refuse(ErrorCode::kRequestTimedOut,
                     fetched->is_downloading ? "the bucket has not sent the record yet; try again"
                                             : "the leader has no memory for reads; try again");
  }
  const auto field =
      co_await host::Computed(*leader.work, [&] { return FieldIn(fetched->records, request); });
  if (!field) co_return std::unexpected(field.error());
  using Response = admin::v1::DownloadRecordResponse;
  co_return codec::WithPayload(Response(), Response::kDataFieldNumber, *field);
}

host::Task<Answer<admin::v1::ProduceRecordResponse>> ServeAppend(
    Leader leader, host::Caller, node::v1::LeaderAppendRequest request) {
  const broker::AppendCommand command{
      .partition = IdOf(request.topic_id(), request.partition()),
      .timeout = kLeaderTimeout,
      .batch = Bytes::FromString(std::move(*request.mutable_batch()))};
  const auto appended = co_await leader.Await<partition::AppendAnswer>(
      [&](auto done) { leader.records->Append({}, command, std::move(done)); });
  if (!appended) co_return Refuse(appended.error().code, appended.error().message);
  admin::v1::ProduceRecordResponse response;
  response.set_partition(request.partition());
  response.set_offset(appended->first.value());
  co_return response;
}

host::Task<Answer<Offset>> DeleteBefore(const Leader& leader, PartitionId id, Offset before) {
  co_return co_await leader.Await<Answer<Offset>>([&](auto done) {
    leader.records->DeleteRecords({}, id, before, kLeaderTimeout, std::move(done));
  });
}

host::Task<Answer<node::v1::LeaderTrimResponse>> ServeTrim(Leader leader, host::Caller,
                                                           node::v1::LeaderTrimRequest request) {
  std::vector<host::Task<Answer<Offset>>> deletions;
  for (const auto& each : request.partitions()) {
    deletions.push_back(DeleteBefore(leader, IdOf(request.topic_id(), each.partition()),
                                     Offset(each.new_log_start_offset())));
  }
  const auto deleted = co_await host::All(std::move(deletions));
  node::v1::LeaderTrimResponse response;
  for (int i = 0; i < request.partitions_size(); ++i) {
    const Answer<Offset>& each = deleted[static_cast<size_t>(i)];
    if (!each)
      *response.add_unavailable() = ErrorOf(request.partitions(i).partition(), each.error());
  }
  co_return response;
}

}  // namespace

host::Methods LeaderMethods(const host::Host& host, broker::Records* records, size_t shards) {
  const Leader leader{
      host, records, std::make_shared<SerialWork>(host.work),
      ConcurrencyLimit(std::max(kReadsPerShardMin, kReadsPerNode / static_cast<int>(shards)))};
  return {edge::Serve(node::v1::LeaderRecords::kOffsets, leader, ServeOffsets),
          edge::Serve(node::v1::LeaderRecords::kScan, leader, ServeScan),
          edge::Serve(node::v1::LeaderRecords::kDownload, leader, ServeDownload),
          edge::Serve(node::v1::LeaderRecords::kAppend, leader, ServeAppend),
          edge::Serve(node::v1::LeaderRecords::kTrim, leader, ServeTrim)};
}

}  // namespace weir::record_service
