// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/damage_reporter.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

#include "common/edge/methods.h"
#include "proto/node/node_tiering.pb.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr Duration kReportInterval = std::chrono::seconds(1);
constexpr Duration kReportTimeout = std::chrono::seconds(10);

}  // namespace

DamageReporter::DamageReporter(ReplicaServices& services)
    : services_(services), chore_(services.env.host, [this] { return Step(); }) {
  services.env.status.damage_found = [this](const DamagedObject& object) {
    Report(object);
    chore_.Wake();
  };
}

void DamageReporter::Report(const DamagedObject& object) {
  const auto marks = services_.marks.find(object.partition);
  if (marks != services_.marks.end() && Covers(marks->second.damaged, {object.start, object.end})) {
    return;
  }
  if (!in_flight_.emplace(object.partition, object.start).second) return;
  node::v1::RepairRequest request;
  partition::PutId(object.partition, &request);
  request.set_start_offset(object.start.value());
  request.set_end_offset(object.end.value());
  coordinator::Peers& peers = services_.env.peers;
  peers.Call(peers.LeaderOf(object.partition), node::v1::NodeTiering::kRepair,
             edge::Encode(request), kReportTimeout,
             lifetime_.Bind([this, object](const host::CallStatus& status, const Pieces& bytes) {
               in_flight_.erase({object.partition, object.start});
               if (status.ok()) Answered(object, bytes);
             }));
}

void DamageReporter::Answered(const DamagedObject& object, const Pieces& bytes) {
  node::v1::RepairResponse response;
  if (!edge::Decode(Join(bytes), &response)) return;
  const OffsetRange range{object.start, object.end};
  const bool is_damaged = std::ranges::any_of(response.damaged(), [&](const auto& each) {
    return range.Overlaps({Offset(each.start_offset()), Offset(each.end_offset())});
  });
  if (is_damaged) return;
  std::erase_if(services_.env.status.damaged, [&](const auto& each) {
    const DamagedObject& listed = each.second;
    return listed.partition == object.partition && range.Contains({listed.start, listed.end});
  });
}

host::Task<Chore::Pause> DamageReporter::Step() {
  const auto& damaged = services_.env.status.damaged;
  for (const auto& [key, object] : damaged) Report(object);
  co_return damaged.empty() ? Chore::Pause() : kReportInterval;
}

}  // namespace weir::tier
