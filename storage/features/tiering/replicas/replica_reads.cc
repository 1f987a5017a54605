// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/replica_reads.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/records/batch.h"
#include "storage/partition/batch_end.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr size_t kReplicaReadBytes = 1 << 20;

template <class Request>
partition::Partition* OpenReplica(const ReplicaServices& services, const Request& request) {
  const std::optional<PartitionId> id = partition::IdOf(request);
  partition::Partition* partition = id ? services.env.find(*id) : nullptr;
  return partition != nullptr && partition->settled_log() != nullptr ? partition : nullptr;
}

std::unexpected<Refusal> ReplicaIsClosed() {
  return Refuse(ErrorCode::kReplicaNotAvailable, "its replica is not open, or has changed");
}

// Callers ask only for records below the remote end, whose markers are committed. So the high
// watermark, which lags after a restart, need not limit it.
Offset StableEndOf(const log::Log& log) { return log.transactions().StableEnd(log.written()); }

Offset SegmentStartOf(const log::Log& log, Offset offset) {
  Offset start = log.start();
  for (const log::ClosedSegment& segment : log.ClosedSegments()) {
    if (segment.end <= offset) start = std::max(start, segment.end);
  }
  return start;
}

// Null unless it can serve the request.
log::Log* LogFor(const ReplicaServices& services, const node::v1::ReadReplicaRequest& request) {
  partition::Partition* partition = OpenReplica(services, request);
  if (partition == nullptr) return nullptr;
  log::Log* log = partition->settled_log();
  const LeaderEpoch epoch = partition->shared_log().epoch().value_or(kNoLeaderEpoch);
  const bool holds = log->start() <= Offset(request.from()) && request.from() < request.to() &&
                     Offset(request.to()) <= StableEndOf(*log);
  return holds && epoch == LeaderEpoch(request.shared_epoch()) ? log : nullptr;
}

Result<ReplicaBatches> Verified(Bytes batches, OffsetRange& unread) {
  ReplicaBatches read{.batches = batches, .aborted = {}};
  records::BatchRun run(std::move(batches));
  while (true) {
    const auto batch = run.Next();
    if (!batch) return Fail(Error::Kind::kUnavailable, batch.error().message);
    if (!*batch) return read;
    const records::BatchHeader& header = (*batch)->header;
    if (header.end_offset() <= unread.start || header.base_offset >= unread.end) {
      return Fail(Error::Kind::kUnavailable, "a replica has sent other offsets than requested");
    }
    unread.start = header.end_offset();
    read.last_epoch = header.leader_epoch;
    read.largest_timestamp = std::max(read.largest_timestamp, header.max_timestamp);
  }
}

}  // namespace

host::Task<Answer<node::v1::ReplicaExtent>> ServeExtent(ReplicaServices& services,
                                                        node::v1::GetReplicaRequest request) {
  partition::Partition* partition = OpenReplica(services, request);
  if (partition == nullptr) co_return ReplicaIsClosed();
  // This deletes nothing, but waits for the deletions that are under way.
  const auto settled = co_await services.scope.Await<Result<void>>(
      [&](auto done) { partition->settled_log()->DeleteBefore(Offset(0), std::move(done)); });
  partition = OpenReplica(services, request);
  if (!settled || partition == nullptr) co_return ReplicaIsClosed();
  const log::Log& log = *partition->log();
  node::v1::ReplicaExtent extent;
  extent.set_shared_epoch(partition->shared_log().epoch().value_or(kNoLeaderEpoch).value());
  extent.set_log_start(log.start().value());
  extent.set_stable_end(StableEndOf(log).value());
  extent.set_segment_start(SegmentStartOf(log, Offset(request.offset())).value());
  if (const auto* remote = partition->remote_log()) extent.set_generation(remote->generation);
  extent.set_has_downloaded(partition->has_downloaded());
  co_return extent;
}

host::Task<Answer<node::v1::ReadReplicaResponse>> ServeRecords(
    ReplicaServices& services, node::v1::ReadReplicaRequest request) {
  log::Log* log = LogFor(services, request);
  if (log == nullptr) co_return ReplicaIsClosed();
  const Offset from(request.from());
  const auto batches = co_await services.scope.Await<Result<Bytes>>([&](auto done) {
    log->Read(from, Offset(request.to()), kReplicaReadBytes, std::move(done));
  });
  if (!batches) co_return Refuse(ErrorCode::kKafkaStorageError, batches.error().message);
  log = LogFor(services, request);
  if (log == nullptr) co_return ReplicaIsClosed();
  node::v1::ReadReplicaResponse response;
  response.set_records(batches->ToString());
  const std::optional<Offset> end = partition::EndOfBatches(batches->view());
  if (!end || !log->transactions().has_any()) co_return response;
  const auto aborted = co_await services.scope.Await<Result<std::vector<log::AbortedTransaction>>>(
      [&](auto done) { log->FindAborted(from, *end, std::move(done)); });
  if (!aborted) co_return Refuse(ErrorCode::kKafkaStorageError, aborted.error().message);
  for (const log::AbortedTransaction& each : *aborted) {
    auto& out = *response.add_aborted();
    out.set_producer_id(each.producer.value());
    out.set_first_offset(each.first.value());
    out.set_marker_offset(each.marker.value());
    out.set_last_stable_offset(each.stable_end.value());
  }
  co_return response;
}

host::Task<Result<node::v1::ReplicaExtent>> GetReplicaExtent(ReplicaServices& services, NodeId node,
                                                             PartitionId id, Offset offset) {
  node::v1::GetReplicaRequest request;
  partition::PutId(id, &request);
  request.set_offset(offset.value());
  return services.Call<node::v1::ReplicaExtent>(node, node::v1::NodeTiering::kGetReplica,
                                                std::move(request));
}

host::Task<Result<ReplicaBatches>> ReplicaReader::Next() {
  if (unread_.start >= unread_.end) co_return ReplicaBatches();
  node::v1::ReadReplicaRequest request;
  partition::PutId(id_, &request);
  request.set_shared_epoch(epoch_.value());
  request.set_from(unread_.start.value());
  request.set_to(unread_.end.value());
  auto response = co_await services_.Call<node::v1::ReadReplicaResponse>(
      node_, node::v1::NodeTiering::kReadReplica, std::move(request));
  if (!response) {
    co_return std::unexpected(
        response.error().While("reading from node " + std::to_string(node_.value())));
  }
  auto read = Verified(Bytes::FromString(std::move(*response->mutable_records())), unread_);
  if (!read) co_return read;
  for (const auto& each : response->aborted()) {
    read->aborted.push_back({ProducerId(each.producer_id()), Offset(each.first_offset()),
                             Offset(each.marker_offset()), Offset(each.last_stable_offset())});
  }
  co_return read;
}

}  // namespace weir::tier
