// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/leader_service.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/codec/big_endian.h"
#include "common/edge/serve.h"
#include "common/records/batch.h"
#include "proto/node/leader_records.pb.h"
#include "proto/node/statistics.pb.h"
#include "storage/internal_client/resumable_append.h"
#include "storage/internal_client/timestamp_lookup.h"
#include "storage/partition/proto_ids.h"

namespace weir::storage {
namespace {

// Enough to read past some transaction markers. A larger first batch is still read whole.
constexpr size_t kTimestampReadBytes = 4096;
// A slow bucket must not make a scrape time out. The next lookup finds the record in the cache.
constexpr Duration kTimestampDownloadWait = std::chrono::milliseconds(200);

log::RetentionRules RulesOf(const node::v1::LeaderOffsetsRequest::Retention& retention) {
  log::RetentionRules rules;
  if (retention.has_ms()) rules.ms = retention.ms();
  if (retention.has_bytes()) rules.bytes = static_cast<uint64_t>(retention.bytes());
  return rules;
}

host::Task<Answer<node::v1::LeaderOffsetsResponse>> ServeOffsets(
    LeaderRecords leader, node::v1::LeaderOffsetsRequest request) {
  node::v1::LeaderOffsetsResponse response;
  for (const int32_t index : request.partitions()) {
    const PartitionId id = PartitionIdOf(request.topic_id(), index);
    const auto offsets = co_await leader.Offsets(id);
    Answer<Offset> for_time =
        offsets ? Answer<Offset>(offsets->high_watermark) : std::unexpected(offsets.error());
    if (for_time && request.has_timestamp_ms()) {
      for_time = co_await leader.OffsetForTime(id, {request.timestamp_ms()}, *for_time);
    }
    if (!for_time) {
      *response.add_unavailable() = PartitionErrorOf(index, for_time.error());
      continue;
    }
    auto& added = *response.add_partitions();
    added.set_offset_for_time(for_time->value());
    added.mutable_offsets()->set_partition(index);
    added.mutable_offsets()->set_log_start_offset(offsets->log_start.value());
    added.mutable_offsets()->set_high_watermark(offsets->high_watermark.value());
    added.mutable_offsets()->set_last_stable_offset(offsets->stable_end.value());
    added.set_is_dense(offsets->is_dense);
    added.set_local_start_offset(offsets->local_start.value());
    if (!request.has_retention()) continue;
    const auto start = co_await leader.StartUnder(
        id, RulesOf(request.retention()), offsets->high_watermark, {request.retention().now_ms()});
    if (start) added.set_retained_start_offset(start->value());
  }
  co_return response;
}

host::Task<Answer<void>> AwaitLogCommitted(LeaderRecords leader, PartitionId id) {
  const auto offsets = co_await leader.Offsets(id);
  if (!offsets) co_return std::unexpected(offsets.error());
  if (offsets->high_watermark == offsets->log_end) co_return Answer<void>();
  const broker::FetchCommand last{
      .partition = id, .offset = offsets->log_end - 1, .max_bytes = 1, .max_wait = kLeaderTimeout};
  const auto fetched = co_await leader.FetchUncounted(last);
  if (fetched && fetched->next >= offsets->log_end) co_return Answer<void>();
  co_return Refuse(ErrorCode::kRequestTimedOut, "an earlier batch is not replicated yet");
}

host::Task<Answer<admin::v1::ProduceRecordResponse>> ServeAppend(
    LeaderRecords leader, node::v1::LeaderAppendRequest request) {
  broker::AppendCommand command{.partition = PartitionIdOf(request.topic_id(), request.partition()),
                                .timeout = kLeaderTimeout};
  std::string& batch = *request.mutable_batch();
  if (request.has_first_position() && batch.size() >= records::kHeaderBytes) {
    // The base offset, which the checksum does not cover.
    codec::StoreBigEndian<int64_t>(request.first_position(), batch.data());
    command.origin = log::Origin::kResumable;
  }
  command.batch = Bytes::FromString(std::move(batch));
  const PartitionId id = command.partition;
  const auto appended = co_await leader.Append(std::move(command));
  if (!appended && IsSuperseded(appended.error().code)) {
    const Answer<void> committed = co_await AwaitLogCommitted(leader, id);
    if (!committed) co_return std::unexpected(committed.error());
  }
  if (!appended) co_return Refuse(appended.error().code, appended.error().message);
  admin::v1::ProduceRecordResponse response;
  response.set_partition(request.partition());
  response.set_offset(appended->first.value());
  co_return response;
}

host::Task<Answer<node::v1::LeaderTrimResponse>> ServeTrim(LeaderRecords leader,
                                                           node::v1::LeaderTrimRequest request) {
  std::vector<host::Task<Answer<Offset>>> deletions;
  for (const auto& each : request.partitions()) {
    deletions.push_back(leader.DeleteBefore(PartitionIdOf(request.topic_id(), each.partition()),
                                            Offset(each.new_log_start_offset())));
  }
  const auto deleted = co_await host::All(std::move(deletions));
  node::v1::LeaderTrimResponse response;
  for (int i = 0; i < request.partitions_size(); ++i) {
    const Answer<Offset>& each = deleted[static_cast<size_t>(i)];
    if (!each)
      *response.add_unavailable() =
          PartitionErrorOf(request.partitions(i).partition(), each.error());
  }
  co_return response;
}

WallTime FirstTimestampIn(const partition::FetchOutcome& fetched) {
  records::BatchRun batches(Join(fetched.records), records::BatchRun::Check::kHeaders);
  while (const auto batch = batches.Next().value_or(std::nullopt)) {
    const records::BatchHeader& header = batch->header;
    if (header.is_control() || header.count == 0) continue;
    // In these two cases the base timestamp is not that of a record.
    const bool has_first = !header.has_append_time() && !header.has_delete_horizon();
    return std::max(has_first ? header.base_timestamp : header.max_timestamp,
                    TimestampLookup::kUnknown);
  }
  return fetched.next >= fetched.high_watermark ? TimestampLookup::kNoRecord
                                                : TimestampLookup::kUnknown;
}

host::Task<WallTime> ReadTimestamp(LeaderRecords leader, PartitionId id, Offset offset) {
  broker::FetchCommand command{.partition = id,
                               .offset = offset,
                               .max_bytes = kTimestampReadBytes,
                               .download_wait = kTimestampDownloadWait};
  const auto fetched = co_await leader.FetchUncounted(std::move(command));
  co_return fetched ? FirstTimestampIn(*fetched) : TimestampLookup::kUnknown;
}

host::Task<Answer<node::v1::FindTimestampsResponse>> ServeTimestamps(
    LeaderRecords leader, node::v1::FindTimestampsRequest request) {
  if (request.positions_size() > TimestampLookup::kPositionsMax) {
    co_return Refuse(
        ErrorCode::kInvalidRequest,
        "a request has at most " + std::to_string(TimestampLookup::kPositionsMax) + " positions");
  }
  std::vector<host::Task<WallTime>> reads;
  for (const auto& each : request.positions()) {
    const auto id = partition::IdOf(each);
    if (!id || each.offset() < 0) {
      co_return Refuse(ErrorCode::kInvalidRequest,
                       "a position needs a topic_id of 16 bytes and an offset of 0 or more");
    }
    reads.push_back(ReadTimestamp(leader, *id, Offset(each.offset())));
  }
  const std::vector<WallTime> timestamps = co_await host::All(std::move(reads));
  node::v1::FindTimestampsResponse response;
  for (const WallTime at : timestamps) response.add_timestamps_ms(at.ms);
  co_return response;
}

}  // namespace

host::Methods InternalClientMethods(const LeaderRecords& leader) {
  return {edge::Serve(node::v1::LeaderRecords::kOffsets, leader, ServeOffsets),
          edge::Serve(node::v1::LeaderRecords::kAppend, leader, ServeAppend),
          edge::Serve(node::v1::LeaderRecords::kTrim, leader, ServeTrim),
          edge::Serve(node::v1::NodeStatistics::kFindTimestamps, leader, ServeTimestamps)};
}

}  // namespace weir::storage
