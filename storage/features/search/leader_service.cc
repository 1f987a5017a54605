// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/leader_service.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/codec/payload.h"
#include "common/edge/serve.h"
#include "proto/node/leader_records.pb.h"
#include "storage/features/search/core/merge.h"
#include "storage/features/search/core/partition_scan.h"
#include "storage/features/search/decoding_client.h"
#include "storage/internal_client/batch/batch_contents.h"
#include "storage/internal_client/leader_records.h"
#include "storage/internal_client/throttles.h"
#include "storage/partition/client_batches.h"

namespace weir::record_service {
namespace {

using search::PartitionScan;
using search::Search;

constexpr int kReadsPerNode = 64;
constexpr int kReadsPerShardMin = 8;

struct Leader {
  const storage::ShardCore* core = nullptr;
  host::Host host;
  storage::LeaderRecords records;
  std::shared_ptr<storage::SerialWork> work;
  storage::ConcurrencyLimit reads;
};

// Scans the partitions of one request one after the other, within one budget.
class LeaderScan {
 public:
  LeaderScan(const Leader& leader, Search search, search::RecordFilter filter,
             std::shared_ptr<storage::Decoding> decoding)
      : leader_(leader),
        search_(std::move(search)),
        filter_(std::move(filter)),
        decoding_(std::move(decoding)),
        deadline_(leader.host.clock.Now() + std::chrono::milliseconds(search_.max_scan_ms())) {}

  host::Task<node::v1::ScanResponse> Run(const node::v1::ScanRequest& request) {
    const auto count = static_cast<uint64_t>(request.partitions_size());
    // Busy partitions must not use up every call's budget before the same others get a turn.
    const uint64_t first = leader_.host.random.Next() % std::max<uint64_t>(count, 1);
    for (uint64_t done = 0; done < count; ++done) {
      const auto& asked = request.partitions(static_cast<int>((first + done) % count));
      const int64_t left = search_.max_scan_bytes() - response_.scanned_bytes();
      const int64_t share = left <= 0 ? 0 : left / static_cast<int64_t>(count - done) + 1;
      const auto scanned = co_await Scan(
          storage::PartitionIdOf(request.topic_id(), asked.partition()), asked, share);
      if (!scanned)
        *response_.add_unavailable() =
            storage::PartitionErrorOf(asked.partition(), scanned.error());
      DropSurplus();
    }
    search::MergePage(search_, response_);
    co_return std::move(response_);
  }

 private:
  // Every call reads at least once, so that even the smallest budget makes progress.
  bool HasTime() const { return leader_.host.clock.Now() < deadline_ || !has_read_; }
  bool has_start_time() const { return search_.start() == Search::START_TIMESTAMP; }

  host::Task<Answer<void>> Scan(PartitionId id, const node::v1::ScanRequest::Partition& asked,
                                int64_t budget_bytes) {
    const auto offsets = co_await leader_.records.Offsets(id);
    if (!offsets) co_return std::unexpected(offsets.error());
    PartitionScan::Range range{offsets->log_start, search_.read_uncommitted()
                                                       ? offsets->high_watermark
                                                       : offsets->stable_end};
    const Offset end = asked.has_end() ? Offset(asked.end()) : offsets->high_watermark;
    range.end = std::min(range.end, end);
    const Offset position = asked.has_position() ? Offset(asked.position()) : StartIn(range);
    const bool is_oldest_first = !search::IsNewestFirst(search_);
    if (is_oldest_first && asked.has_position() && position < std::min(range.start, end)) {
      *response_.add_skipped() = storage::PartitionErrorOf(
          asked.partition(), {ErrorCode::kOffsetOutOfRange,
                              Concat("offsets ", position, " to ", std::min(range.start, end) - 1,
                                     ": they were deleted during the search")});
    }
    auto scan = std::make_unique<PartitionScan>(search_, filter_, asked.partition(), range,
                                                position, budget_bytes);
    Answer<void> read = co_await ReadInto(scan, id);
    std::move(*scan).Finish(response_);
    node::v1::ScannedPartition& scanned = *response_.mutable_partitions()->rbegin();
    scanned.set_end(end.value());
    if (is_oldest_first && search_.ignore_new_records() && scanned.reached_end() &&
        range.end < end) {
      co_return Refuse(
          ErrorCode::kOffsetNotAvailable,
          Concat("an open transaction holds back the records from offset ", range.end, " on"));
    }
    co_return read;
  }

  Offset StartIn(PartitionScan::Range range) const {
    if (search_.start() == Search::START_OFFSET) return Offset(search_.offset());
    const bool is_from_start = search_.start() == Search::START_OLDEST || has_start_time();
    return is_from_start ? range.start : range.end;
  }

  host::Task<Answer<void>> ReadInto(std::unique_ptr<PartitionScan>& scan, PartitionId id) {
    for (auto read = scan->NextRead(); read && HasTime(); read = scan->NextRead()) {
      const bool is_first = !std::exchange(has_read_, true);
      if (has_start_time()) {
        const auto next =
            co_await leader_.records.SkipByTime(id, {search_.timestamp_ms()}, read->from);
        if (!next) co_return std::unexpected(next.error());
        scan->SkipTo(*next);
        read = scan->NextRead();
        if (!read) break;
      }
      broker::FetchCommand command{
          id, read->from, read->max_bytes, deadline_ - leader_.host.clock.Now(), {}};
      if (!search_.read_uncommitted()) command.isolation = partition::Isolation::kCommitted;
      if (is_first) command.download_wait = broker::kDownloadWait;
      const auto fetched = co_await leader_.records.Fetch(command);
      // Retention has deleted it meanwhile. The next call starts at the new log start offset.
      if (!fetched && fetched.error().code == ErrorCode::kOffsetOutOfRange) break;
      if (!fetched) co_return std::unexpected(fetched.error());
      // The read budget had no memory in time, or the download takes until the next call.
      if (fetched->next <= read->from) break;
      CO_RETURN_IF_ERROR(co_await Consume(scan, *fetched));
    }
    co_return Answer<void>();
  }

  host::Task<Answer<void>> Consume(std::unique_ptr<PartitionScan>& scan,
                                   const partition::FetchOutcome& fetched) {
    // Only the last run counts, so with a decoder each works on a copy.
    std::unique_ptr<PartitionScan> copy;
    const auto feed = [&](schema::FieldDecoder* decoder) {
      if (decoder != nullptr) copy = std::make_unique<PartitionScan>(*scan);
      (copy ? copy : scan)
          ->Consume({Join(partition::WithoutAborted(fetched.records, fetched.aborted)),
                     fetched.next, SizeOf(fetched.records)},
                    decoder);
      return Answer<void>();
    };
    const Answer<void> ran = co_await storage::RunDecoding(decoding_, leader_.work.get(), feed);
    if (ran && copy) scan = std::move(copy);
    co_return ran;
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
  // Null without a registry.
  const std::shared_ptr<storage::Decoding> decoding_;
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
  LeaderScan scan(leader, std::move(*search), std::move(*filter),
                  OpenDecoding(*leader.core, request.client(),
                               storage::PartitionIdOf(request.topic_id(), 0).topic));
  co_return co_await scan.Run(request);
}

// `name` is such as "the key at offset 7".
Answer<Bytes> DecodedIn(schema::DecodedRecord record, schema::Part part, const std::string& name) {
  const schema::DecodedField* field = record.Field(part);
  if (field == nullptr) {
    return Refuse(ErrorCode::kResourceNotFound,
                  name + " names no schema of the registry; download it without decoding");
  }
  if (field->is_decoded()) return Bytes::FromString(field->json);
  const bool is_denied = field->status == schema::DecodedField::Status::kDenied;
  return Refuse(is_denied ? ErrorCode::kClusterAuthorizationFailed : ErrorCode::kInvalidRecord,
                name + " cannot be decoded: " + field->error);
}

// The key or value at the request's offset. It keeps `fetched`, and so its part of the read budget.
Answer<Bytes> FieldIn(const Pieces& fetched, const node::v1::LeaderDownloadRequest& request,
                      schema::FieldDecoder* decoder) {
  const std::string offset = "offset " + std::to_string(request.offset());
  const auto batch = records::BatchRun(Join(fetched), records::BatchRun::Check::kHeaders).Next();
  if (!batch) return std::unexpected(batch.error());
  const auto missing = Refuse(ErrorCode::kResourceNotFound,
                              offset + " holds no record: it was compacted or marks a transaction");
  if (!*batch || (*batch)->header.is_control() || (*batch)->header.count == 0) return missing;
  const auto contents = storage::BoundedContents(**batch);
  if (!contents) return std::unexpected(contents.error());
  for (records::RecordReader reader = contents->Records();;) {
    const auto record = reader.Next();
    if (!record) return std::unexpected(record.error());
    if (!*record) return missing;
    if ((*record)->offset != Offset(request.offset())) continue;
    const auto field = request.key() ? (*record)->key : (*record)->value;
    const std::string name = (request.key() ? "the key at " : "the value at ") + offset;
    if (!field) return Refuse(ErrorCode::kResourceNotFound, name + " is null");
    if (request.has_client()) {
      return DecodedIn({**record, decoder},
                       request.key() ? schema::Part::kKey : schema::Part::kValue, name);
    }
    return Bytes(std::make_shared<std::pair<Pieces, Bytes>>(fetched, contents->bytes()), *field);
  }
}

// The arguments outlive the task.
host::Task<Answer<Bytes>> FindField(const Leader& leader, const TopicId& topic,
                                    const Pieces& fetched,
                                    const node::v1::LeaderDownloadRequest& request) {
  return storage::RunDecoding(
      OpenDecoding(*leader.core, request.client(), topic), leader.work.get(),
      [&](schema::FieldDecoder* decoder) { return FieldIn(fetched, request, decoder); });
}

host::Task<Answer<Pieces>> ServeDownload(Leader leader, host::Caller,
                                         node::v1::LeaderDownloadRequest request) {
  const auto slot = leader.reads.Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  const PartitionId id = storage::PartitionIdOf(request.topic_id(), request.partition());
  const Offset offset(request.offset());
  const auto offsets = co_await leader.records.Offsets(id);
  if (!offsets) co_return std::unexpected(offsets.error());
  if (offset < offsets->log_start || offset >= offsets->high_watermark) {
    co_return Refuse(ErrorCode::kOffsetOutOfRange,
                     "offset " + std::to_string(offset.value()) +
                         " is out of range: the log start " + "offset is " +
                         std::to_string(offsets->log_start.value()) + " and the high watermark " +
                         std::to_string(offsets->high_watermark.value()));
  }
  // A fetch returns at least one whole batch.
  const auto fetched = co_await leader.records.Fetch({id, offset, 1, storage::kLeaderTimeout, {}});
  if (!fetched) co_return std::unexpected(fetched.error());
  if (fetched->next <= offset) {
    co_return Refuse(ErrorCode::kRequestTimedOut,
                     fetched->is_downloading ? "the bucket has not sent the record yet; try again"
                                             : "the leader has no memory for reads; try again");
  }
  const auto field = co_await FindField(leader, id.topic, fetched->records, request);
  if (!field) co_return std::unexpected(field.error());
  using Response = admin::v1::DownloadRecordResponse;
  co_return codec::WithPayload(Response(), Response::kDataFieldNumber, *field);
}

}  // namespace

host::Methods LeaderMethods(const storage::ShardCore& core, size_t shards) {
  const Leader leader{&core,
                      core.host,
                      {core.host.strand, *core.records},
                      std::make_shared<storage::SerialWork>(core.host.work),
                      storage::ConcurrencyLimit(
                          std::max(kReadsPerShardMin, kReadsPerNode / static_cast<int>(shards)))};
  return {edge::Serve(node::v1::LeaderRecords::kScan, leader, ServeScan),
          edge::Serve(node::v1::LeaderRecords::kDownload, leader, ServeDownload)};
}

}  // namespace weir::record_service
