// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/repairer.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "storage/partition/proto_ids.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

using LostList = google::protobuf::RepeatedPtrField<admin::v1::LostRecords>;

constexpr Duration kRepairPollInterval = std::chrono::milliseconds(200);
// A replica may come back, or an operator put the object back.
constexpr Duration kRepairBackoffMin = std::chrono::seconds(1);
constexpr Duration kRepairBackoffMax = std::chrono::minutes(5);

std::unexpected<Refusal> NotRepairingLeader() {
  return Refuse(ErrorCode::kNotLeaderOrFollower,
                "this node does not lead the partition with a bucket; try again");
}

void PutRanges(const PartitionId& id, const OffsetRanges& ranges, LostList& out) {
  for (const OffsetRange& range : ranges) {
    admin::v1::LostRecords& added = *out.Add();
    added.set_partition(id.index.value());
    added.set_start_offset(range.start.value());
    added.set_end_offset(range.end.value());
  }
}

OffsetRanges DamagedRanges(const RepairReport& report) {
  OffsetRanges ranges;
  for (const auto& [key, object] : report.damaged) {
    AddRange(ranges, {object.start, object.end}, SIZE_MAX);
  }
  return ranges;
}

Answer<node::v1::RepairResponse> ResponseOf(const PartitionId& id,
                                            const Result<RepairReport>& report) {
  if (!report) return Refuse(ErrorCode::kKafkaStorageError, "the bucket cannot be read now");
  node::v1::RepairResponse response;
  PutRanges(id, DamagedRanges(*report), *response.mutable_damaged());
  PutRanges(id, report->lost, *response.mutable_lost());
  PutRanges(id, report->discarded, *response.mutable_discarded());
  for (const NodeId node : report->unavailable) response.add_unavailable_nodes(node.value());
  return response;
}

}  // namespace

Repairer::Repairer(ReplicaServices& services)
    : services_(services), chore_(services.env.host, [this] { return Step(); }) {}

void Repairer::Serve(const node::v1::RepairRequest& request, Done done) {
  const std::optional<PartitionId> id = partition::IdOf(request);
  Damaged* damaged = id ? Track(*id) : nullptr;
  if (damaged == nullptr) return done(NotRepairingLeader());
  const OffsetRange reported{Offset(std::max<int64_t>(request.start_offset(), 0)),
                             Offset(request.end_offset())};
  AddRange(damaged->marked, reported);
  AddRange(damaged->reported, reported);
  for (const admin::v1::LostRecords& range : request.discarded()) {
    AddRange(damaged->given_up, {Offset(range.start_offset()), Offset(range.end_offset())},
             SIZE_MAX);
  }
  damaged->waiting.push_back(std::move(done));
  services_.env.uploader.SetDamaged(*id, damaged->marked);
  chore_.Wake();
}

Repairer::Damaged* Repairer::Track(const PartitionId& id) {
  const partition::Partition* leader = services_.Leader(id);
  const bool leads = leader != nullptr && services_.env.host.objects != nullptr;
  if (const auto known = partitions_.find(id); known != partitions_.end()) {
    if (leads && leader->leading() == known->second.epoch) return &known->second;
    for (Done& done : known->second.waiting) done(NotRepairingLeader());
    partitions_.erase(known);
  }
  if (!leads) return nullptr;
  Damaged& damaged = partitions_.emplace(id, Damaged{.epoch = *leader->leading()}).first->second;
  const auto marks = services_.marks.find(id);
  if (marks != services_.marks.end()) damaged.marked = marks->second.damaged;
  // The uploader is about to mark these offsets, which a narrower report must not undo.
  if (leader->state().is_remote_log_recovered)
    AddRange(damaged.marked, {leader->log()->start(), services_.RemoteLogOf(id).end});
  return &damaged;
}

void Repairer::Reconcile() {
  std::vector<PartitionId> ids;
  for (const auto& [id, damaged] : partitions_) ids.push_back(id);
  for (const auto& [id, marks] : services_.marks) {
    if (!marks.damaged.empty()) ids.push_back(id);
  }
  for (const PartitionId& id : ids) {
    Damaged* damaged = Track(id);
    if (damaged == nullptr) continue;
    const metadata::RemoteLog remote = services_.RemoteLogOf(id);
    damaged->marked = Overlapping(std::move(damaged->marked), {remote.start, remote.end});
    services_.env.uploader.SetDamaged(id, damaged->marked);
    const auto marks = services_.marks.find(id);
    const bool is_marked = marks != services_.marks.end() && !marks->second.damaged.empty();
    if (!is_marked && damaged->marked.empty() && damaged->waiting.empty()) partitions_.erase(id);
  }
}

// A pass waits for the mark's commit, which also stops compaction in the bucket.
bool Repairer::IsDue(const PartitionId& id, const Damaged& damaged) const {
  const auto marks = services_.marks.find(id);
  const OffsetRanges committed =
      marks != services_.marks.end() ? marks->second.damaged : OffsetRanges();
  if (committed != damaged.marked) return false;
  return !damaged.waiting.empty() || (!committed.empty() && damaged.due <= services_.Now());
}

host::Task<Chore::Pause> Repairer::Step() {
  rewrite_.reset();
  Reconcile();
  std::vector<PartitionId> due;
  for (const auto& [id, damaged] : partitions_) {
    if (IsDue(id, damaged)) due.push_back(id);
  }
  for (const PartitionId& id : due) co_await Pass(id);
  if (!partitions_.empty()) co_return kRepairPollInterval;
  // This shard may come to lead one of them.
  co_return services_.marks.empty() ? Chore::Pause() : kRepairBackoffMin;
}

host::Task<void> Repairer::Pass(PartitionId id) {
  Damaged* damaged = Track(id);
  if (damaged == nullptr || !IsDue(id, *damaged)) co_return;
  const LeaderEpoch epoch = damaged->epoch;
  const OffsetRanges checked = damaged->marked;
  std::vector<Done> waiting = std::exchange(damaged->waiting, {});
  damaged->reported.clear();
  const auto report = co_await RepairObjects(
      services_, {id, checked, std::exchange(damaged->given_up, {}), rewrite_});
  damaged = Track(id);
  const bool has_led = damaged != nullptr && damaged->epoch == epoch;
  for (Done& done : waiting) done(has_led ? ResponseOf(id, report) : NotRepairingLeader());
  if (!has_led) co_return;
  damaged->backoff = std::clamp(damaged->backoff * 2, kRepairBackoffMin, kRepairBackoffMax);
  // Looking for a replica that is offline costs little, and it waits for the repair to rejoin.
  if (report && !report->unavailable.empty()) damaged->backoff = kRepairBackoffMin * 10;
  damaged->due = services_.Now() + damaged->backoff;
  if (!report) co_return;
  UpdateStatus(id, checked, *report);
  damaged->marked = damaged->reported;
  for (const OffsetRange& range : DamagedRanges(*report)) AddRange(damaged->marked, range);
  services_.env.uploader.SetDamaged(id, damaged->marked);
}

void Repairer::UpdateStatus(const PartitionId& id, const OffsetRanges& checked,
                            const RepairReport& report) {
  auto& listed = services_.env.status.damaged;
  std::erase_if(listed, [&](const auto& each) {
    const auto& [key, object] = each;
    return object.partition == id && Covers(checked, {object.start, object.end}) &&
           !report.damaged.contains(key);
  });
  for (const auto& each : report.damaged) {
    if (listed.size() < Status::kDamagedMax) listed.insert(each);
  }
}

}  // namespace weir::tier
