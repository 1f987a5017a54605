// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/coordination_service.h"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "common/base/gathered.h"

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

// `ask(partition, done)` for each; their numbers are added to the response.
template <class Request, class Response, class Number, class Ask>
void ForEachPartition(const Request& request, edge::Respond<Response> respond,
                      void (Response::*add)(Number), Ask ask) {
  if (request.partitions().empty()) return respond(host::CallStatus::Ok(), {});
  auto done = [add, respond = std::move(respond)](const std::vector<Number>& numbers) mutable {
    Response response;
    for (Number number : numbers) (response.*add)(number);
    respond(host::CallStatus::Ok(), std::move(response));
  };
  auto all = std::make_shared<Gathered<Number>>(request.partitions().size(), std::move(done));
  size_t next = 0;
  for (const v1::LedPartition& each : request.partitions()) {
    ask(each, [all, place = next++](Number number) { all->Put(place, number); });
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
  ForEachPartition(request, std::move(respond), &v1::WriteMarkersResponse::add_error_codes, write);
}

void FindOffsets(Coordination with, const host::Caller& caller,
                 const v1::FindOffsetsRequest& request,
                 edge::Respond<v1::FindOffsetsResponse> respond) {
  const WallTime at{request.timestamp_ms()};
  auto find = [&](const v1::LedPartition& each, auto done) {
    const PartitionId id = IdOf(each);
    with.records->Offsets(caller, id, [=](const Answer<partition::OffsetsOutcome>& ends) {
      if (!ends) return done(-1);
      const Offset end = ends->high_watermark;
      if (at.ms < 0) return done((at == log::kEarliest ? ends->log_start : end).value());
      with.records->OffsetForTime(caller, id, at, [done, end](const auto& found) {
        done(found ? found->value_or(log::TimedOffset{end}).offset.value() : -1);
      });
    });
  };
  ForEachPartition(request, std::move(respond), &v1::FindOffsetsResponse::add_offsets, find);
}

}  // namespace

host::Methods CoordinationMethods(Coordination with) {
  host::Methods methods = GroupMethods(with);
  methods.merge(TransactionMethods(with));
  methods[coordinator::kEnlistMethod] =
      edge::Unary<v1::EnlistRequest, v1::EnlistResponse>(std::bind_front(Enlist, with));
  methods[coordinator::kWriteMarkersMethod] =
      edge::Unary<v1::WriteMarkersRequest, v1::WriteMarkersResponse>(
          std::bind_front(WriteMarkers, with));
  methods[coordinator::kFindOffsetsMethod] =
      edge::Unary<v1::FindOffsetsRequest, v1::FindOffsetsResponse>(
          std::bind_front(FindOffsets, with));
  return methods;
}

}  // namespace weir::grpc_edge
