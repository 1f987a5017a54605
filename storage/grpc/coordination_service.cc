// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/coordination_service.h"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/gathered.h"
#include "common/edge/serve.h"
#include "common/host/task.h"
#include "storage/coordinator/hanging_transactions.h"
#include "storage/grpc/coordinated.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = node::v1;

PartitionId IdOf(const v1::LedPartition& said) {
  return partition::IdOf(said).value_or(PartitionId());
}

template <class Request>
records::ProducerLife ProducerOf(const Request& request) {
  return {ProducerId(request.producer_id()),
          ProducerEpoch(static_cast<int16_t>(request.producer_epoch()))};
}

// `ask(partition, done)` for each; then `add(response, result)` for each, in their order.
template <class Found, class Request, class Response, class Add, class Ask>
void ForEachPartition(const Request& request, edge::Respond<Response> respond, Add add, Ask ask) {
  if (request.partitions().empty()) return respond(host::CallStatus::Ok(), {});
  auto done = [add, respond = std::move(respond)](const std::vector<Found>& results) mutable {
    Response response;
    for (const Found& result : results) std::invoke(add, response, result);
    respond(host::CallStatus::Ok(), std::move(response));
  };
  auto all = std::make_shared<Gathered<Found>>(request.partitions().size(), std::move(done));
  size_t next = 0;
  for (const v1::LedPartition& each : request.partitions()) {
    ask(each, [all, place = next++](Found result) { all->Put(place, result); });
  }
}

void Enlist(Coordination with, const host::Caller&, const v1::EnlistRequest& request,
            edge::Respond<v1::EnlistResponse> respond) {
  using coordinator::txn::Enlist;
  const PartitionId home = with.desk->HomeOf<Enlist>(request.transactional_id());
  coordinator::Told<coordinator::txn::Outcome> told =
      [home, respond = std::move(respond)](const auto& answer, machine::Position at) mutable {
        if (!answer) return respond(edge::ToStatus(answer.error()), {});
        v1::EnlistResponse response;
        coordinator::PutSight({home, at}, response.mutable_sight());
        respond(host::CallStatus::Ok(), std::move(response));
      };
  with.desk->Submit(home, request.transactional_id(),
                    Enlist{ProducerOf(request), {IdOf(request.partition())}, request.verifies()},
                    std::move(told));
}

void WriteMarkers(Coordination with, const host::Caller&, const v1::WriteMarkersRequest& request,
                  edge::Respond<v1::WriteMarkersResponse> respond) {
  const records::Marker marker{ProducerOf(request), request.commits(),
                               LeaderEpoch(request.sight().home().leader_epoch())};
  auto write = [&](const v1::LedPartition& each, auto done) {
    with.desk->WriteMarker({IdOf(each), marker, LeaderEpoch(each.leader_epoch()),
                            coordinator::SightOf(request.sight())},
                           [done](const Answer<void>& how) {
                             done(how ? 0 : static_cast<int32_t>(how.error().code));
                           });
  };
  ForEachPartition<int32_t>(request, std::move(respond), &v1::WriteMarkersResponse::add_error_codes,
                            write);
}

void FindOffsets(Coordination with, const host::Caller& caller,
                 const v1::FindOffsetsRequest& request,
                 edge::Respond<v1::FindOffsetsResponse> respond) {
  struct Found {
    int64_t offset = -1;
    int64_t log_start = -1;
    Offset dense_from = Offset::Max();
    Offset stable_end = Offset::Max();
    bool may_have_gaps = false;
  };
  const WallTime at{request.timestamp_ms()};
  auto find = [&](const v1::LedPartition& each, auto done) {
    const PartitionId id = IdOf(each);
    with.records->Offsets(caller, id, [=](const Answer<partition::OffsetsOutcome>& ends) {
      if (!ends) return done(Found{});
      const int64_t start = ends->log_start.value();
      const Offset end = ends->high_watermark;
      // Only the local log remembers whether it has had transactions or gaps.
      auto found_at = [done, start, dense_from = ends->is_dense ? ends->local_start : Offset::Max(),
                       stable_end = ends->stable_end, gaps = ends->may_have_gaps](int64_t offset) {
        done(Found{offset, start, dense_from, stable_end, gaps});
      };
      if (at.ms < 0) return found_at(at == log::kEarliest ? start : end.value());
      with.records->CommittedOffsetForTime(id, at, [found_at, end](const auto& found) {
        found_at(found ? found->value_or(log::TimedOffset{end}).offset.value() : -1);
      });
    });
  };
  auto add = [](v1::FindOffsetsResponse& response, const Found& found) {
    response.add_offsets(found.offset);
    response.add_log_starts(found.log_start);
    response.add_dense_froms(found.dense_from.value());
    response.add_last_stable_offsets(found.stable_end.value());
    response.add_may_have_gaps(found.may_have_gaps);
  };
  ForEachPartition<Found>(request, std::move(respond), add, find);
}

}  // namespace

host::Methods CoordinationMethods(Coordination with) {
  host::Methods methods = GroupMethods(with);
  methods.merge(TransactionMethods(with));
  methods.merge(ShareStateMethods(with));
  methods[node::v1::Coordination::kEnlist] =
      edge::Unary<v1::EnlistRequest, v1::EnlistResponse>(std::bind_front(Enlist, with));
  methods[node::v1::Coordination::kWriteMarkers] =
      edge::Unary<v1::WriteMarkersRequest, v1::WriteMarkersResponse>(
          std::bind_front(WriteMarkers, with));
  methods[node::v1::Coordination::kFindOffsets] =
      edge::Unary<v1::FindOffsetsRequest, v1::FindOffsetsResponse>(
          std::bind_front(FindOffsets, with));
  methods.insert(
      edge::Serve(v1::Coordination::kFindProducers, with.desk, coordinator::FindProducers));
  return methods;
}

}  // namespace weir::grpc_edge
