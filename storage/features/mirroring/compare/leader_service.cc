// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/leader_service.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "common/edge/serve.h"
#include "common/host/homebound.h"
#include "proto/node/mirror_comparison.pb.h"
#include "storage/internal_client/leader_records.h"

namespace weir::mirror {
namespace {

// For memory or for the bucket. It is below the caller's patience, and the caller asks again.
constexpr Duration kSliceWait = std::chrono::seconds(1);
constexpr int32_t kSliceBytesMax = 4 << 20;

PartitionId IdOf(const node::v1::ComparedPartition& partition) {
  return storage::PartitionIdOf(partition.topic_id(), partition.partition());
}

std::unexpected<Refusal> NotReadableYet(Offset offset) {
  return Refuse(ErrorCode::kOffsetNotAvailable,
                "offset " + std::to_string(offset.value()) + " cannot be read yet");
}

host::Task<Answer<node::v1::ReadLogBoundsResponse>> ServeLogBounds(
    storage::LeaderRecords leader, node::v1::ReadLogBoundsRequest request) {
  node::v1::ReadLogBoundsResponse response;
  for (const node::v1::ComparedPartition& each : request.partitions()) {
    const auto offsets = co_await leader.Offsets(IdOf(each));
    auto& bounds = *response.add_partitions();
    if (!offsets) {
      bounds.set_error(std::string(NameOf(offsets.error().code)) + ": " + offsets.error().message);
      continue;
    }
    bounds.set_log_start(offsets->log_start.value());
    bounds.set_high_watermark(offsets->high_watermark.value());
    bounds.set_log_end(offsets->log_end.value());
    bounds.set_leader_epoch(offsets->leader_epoch.value());
    bounds.set_may_be_compacted_beyond_bucket(offsets->may_be_compacted_beyond_bucket);
  }
  co_return response;
}

host::Task<Answer<node::v1::ReadLogSliceResponse>> ServeAborted(storage::LeaderRecords leader,
                                                                PartitionId id, Offset end) {
  const auto offsets = co_await leader.Offsets(id);
  if (!offsets) co_return std::unexpected(offsets.error());
  node::v1::ReadLogSliceResponse response;
  // A fetch lists only the transactions of producers that have a batch in it.
  const broker::FetchCommand command{.partition = id,
                                     .offset = std::min(end, offsets->stable_end - int64_t{1}),
                                     .max_bytes = kSliceBytesMax,
                                     .max_wait = kSliceWait,
                                     .isolation = partition::Isolation::kCommitted};
  if (command.offset < offsets->log_start) co_return response;
  const auto fetched = co_await leader.FetchUncounted(command);
  if (!fetched) co_return std::unexpected(fetched.error());
  if (fetched->next <= command.offset) co_return NotReadableYet(command.offset);
  if (fetched->next < offsets->stable_end) response.set_next_offset(fetched->next.value());
  for (const auto& each : fetched->aborted) {
    if (each.first < end && each.marker >= end) response.add_aborted_from(each.first.value());
  }
  co_return response;
}

host::Task<Answer<node::v1::ReadLogSliceResponse>> ServeLogSlice(
    storage::LeaderRecords leader, node::v1::ReadLogSliceRequest request) {
  const broker::FetchCommand command{
      .partition = IdOf(request.partition()),
      .offset = Offset(request.offset()),
      .max_bytes = static_cast<size_t>(std::clamp(request.max_bytes(), 1, kSliceBytesMax)),
      .max_wait = kSliceWait};
  if (request.wants_aborted())
    co_return co_await ServeAborted(leader, command.partition, command.offset);
  const auto fetched = co_await leader.FetchUncounted(command);
  node::v1::ReadLogSliceResponse response;
  if (!fetched) {
    const auto offsets = co_await leader.Offsets(command.partition);
    if (!offsets || offsets->log_start <= command.offset)
      co_return std::unexpected(fetched.error());
    response.set_is_deleted(true);
    response.set_next_offset(offsets->log_start.value());
    co_return response;
  }
  if (fetched->next <= command.offset) co_return NotReadableYet(command.offset);
  for (const Bytes& piece : fetched->records) response.mutable_batches()->append(piece.view());
  response.set_next_offset(fetched->next.value());
  co_return response;
}

host::Task<Answer<node::v1::FindEpochEndResponse>> ServeEpochEnd(
    const storage::ShardCore* core, node::v1::FindEpochEndRequest request) {
  using Found = partition::LeaderOffsets::EpochEndAnswer;
  const Found found = co_await host::Await<Found>([&](auto done) {
    core->records->EndOf(
        {}, IdOf(request.partition()), LeaderEpoch(request.leader_epoch()),
        host::Homebound(core->host.strand, Callback<void(Found)>(std::move(done))));
  });
  if (!found) co_return std::unexpected(found.error());
  node::v1::FindEpochEndResponse response;
  response.set_leader_epoch(*found ? (*found)->epoch.value() : -1);
  if (*found) response.set_end_offset((*found)->end.value());
  co_return response;
}

}  // namespace

host::Methods ComparisonMethods(const storage::ShardCore& core) {
  const storage::LeaderRecords leader(core.host.strand, *core.records);
  return {edge::Serve(node::v1::MirrorComparison::kReadLogBounds, leader, ServeLogBounds),
          edge::Serve(node::v1::MirrorComparison::kReadLogSlice, leader, ServeLogSlice),
          edge::Serve(node::v1::MirrorComparison::kFindEpochEnd, &core, ServeEpochEnd)};
}

}  // namespace weir::mirror
