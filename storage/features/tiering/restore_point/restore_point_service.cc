// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore_point/restore_point_service.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "common/edge/serve.h"
#include "proto/node/restore_points.pb.h"
#include "storage/coordinator/coordinators.h"
#include "storage/features/tiering/restore_point/log_cuts.h"
#include "storage/partition/proto_ids.h"
#include "storage/shard/read_shard.h"

namespace weir::tier {
namespace {

using Request = node::v1::RestorePointRequest;
using Response = node::v1::RestorePointResponse;

constexpr int64_t kPauseLeaseMsMax = 10'000;

// What one shard has done for the partitions of a request that it hosts.
struct ShardPart {
  int partition_count = 0;
  std::vector<node::v1::LogCut> cuts;
};

Answer<std::optional<node::v1::LogCut>> WithoutCut(const Answer<void>& outcome) {
  if (!outcome) return std::unexpected(outcome.error());
  return std::nullopt;
}

template <class Start>
host::Task<Answer<void>> AwaitCoordinator(PartitionId id, Start start) {
  co_return co_await host::Await<Answer<void>>([&](auto done) { start(id, std::move(done)); });
}

class RestorePoints {
 public:
  RestorePoints(host::Strand* strand, coordinator::Coordinators* coordinators,
                std::vector<CuttingShard> shards)
      : strand_(strand), coordinators_(coordinators), shards_(std::move(shards)) {}

  host::Task<Answer<Response>> Pause(host::Caller /*caller*/, Request request) {
    const std::chrono::milliseconds lease(
        std::clamp<int64_t>(request.lease_ms(), 0, kPauseLeaseMsMax));
    return AtCoordinators(
        request, [this, point = request.point_id(), lease](const PartitionId& id, auto done) {
          coordinators_->PauseCommits(id, point, lease, std::move(done));
        });
  }

  host::Task<Answer<Response>> Resume(host::Caller /*caller*/, Request request) {
    return AtCoordinators(request,
                          [this, point = request.point_id()](const PartitionId& id, auto done) {
                            coordinators_->ResumeCommits(id, point, std::move(done));
                          });
  }

  host::Task<Answer<Response>> SnapshotGroups(host::Caller /*caller*/, Request request) {
    return AtCoordinators(
        request, [this, point = request.point_id()](const PartitionId& id, auto done) {
          coordinators_->ReadGroupsSnapshot(
              id, point, /*is_first=*/true, [done = std::move(done)](const auto& state) mutable {
                done(state ? Answer<void>() : std::unexpected(state.error()));
              });
        });
  }

  host::Task<Answer<Response>> Hold(host::Caller /*caller*/, Request request) {
    return AtLeaders(std::move(request),
                     [](LogCuts& cuts, const LogCuts::Key& key, LeaderEpoch epoch) {
                       return WithoutCut(cuts.HoldStart(key, epoch));
                     });
  }

  host::Task<Answer<Response>> Cut(host::Caller /*caller*/, Request request) {
    auto cut = [needs_hold = request.needs_hold()](LogCuts& cuts, const LogCuts::Key& key,
                                                   LeaderEpoch epoch) {
      if (!needs_hold || cuts.IsHeld(key)) return WithoutCut(cuts.Cut(key, epoch));
      return WithoutCut(Refuse(ErrorCode::kRequestTimedOut,
                               "it went on deleting records before the backup was ready"));
    };
    return AtLeaders(std::move(request), cut);
  }

  host::Task<Answer<Response>> Collect(host::Caller /*caller*/, Request request) {
    auto collect = [folder = request.tail_folder(), is_overdue = request.is_overdue()](
                       LogCuts& cuts, const LogCuts::Key& key, LeaderEpoch /*epoch*/) {
      return cuts.Collect(key, folder, is_overdue);
    };
    return AtLeaders(std::move(request), std::move(collect));
  }

 private:
  template <class Start>
  host::Task<Answer<Response>> AtCoordinators(Request request, Start start) {
    std::vector<host::Task<Answer<void>>> calls;
    for (const Request::Partition& each : request.partitions()) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      const metadata::Partition* known = coordinators_->image().partitions.Find(id);
      if (known == nullptr || known->leader_epoch != LeaderEpoch(each.leader_epoch())) {
        co_return Refuse(ErrorCode::kNotCoordinator, "a coordinator is changing");
      }
      calls.push_back(AwaitCoordinator(id, start));
    }
    for (const Answer<void>& outcome : co_await host::All(std::move(calls))) {
      if (!outcome) co_return std::unexpected(outcome.error());
    }
    co_return Response();
  }

  template <class Visit>
  static Answer<ShardPart> AtShard(LogCuts& cuts, const Request& request, const Visit& visit) {
    ShardPart part;
    for (const Request::Partition& each : request.partitions()) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      if (!cuts.Hosts(id)) continue;
      auto cut = visit(cuts, {request.point_id(), id}, LeaderEpoch(each.leader_epoch()));
      if (!cut) return std::unexpected(cut.error());
      ++part.partition_count;
      if (*cut) part.cuts.push_back(**std::move(cut));
    }
    return part;
  }

  template <class Visit>
  host::Task<Answer<Response>> AtLeaders(Request request, Visit visit) {
    auto at_shard = [shared = std::make_shared<const Request>(request), visit](
                        const CuttingShard& shard) { return AtShard(*shard.cuts, *shared, visit); };
    std::vector<host::Task<Answer<ShardPart>>> visits;
    for (const CuttingShard& shard : shards_) {
      visits.push_back(storage::ReadShard(strand_, shard.strand, &shard, at_shard));
    }
    Response response;
    int partition_count = 0;
    for (const Answer<ShardPart>& part : co_await host::All(std::move(visits))) {
      if (!part) co_return std::unexpected(part.error());
      partition_count += part->partition_count;
      response.mutable_cuts()->Add(part->cuts.begin(), part->cuts.end());
    }
    if (partition_count == request.partitions_size()) co_return response;
    co_return Refuse(ErrorCode::kNotLeaderOrFollower, "a tiered partition is not open");
  }

  host::Strand* const strand_;
  coordinator::Coordinators* const coordinators_;
  const std::vector<CuttingShard> shards_;
};

}  // namespace

host::Methods RestorePointMethods(host::Strand* strand, coordinator::Coordinators* coordinators,
                                  std::vector<CuttingShard> shards) {
  const auto service = std::make_shared<RestorePoints>(strand, coordinators, std::move(shards));
  return {edge::Serve(node::v1::RestorePoints::kHoldLogStarts, service, &RestorePoints::Hold),
          edge::Serve(node::v1::RestorePoints::kPauseCommits, service, &RestorePoints::Pause),
          edge::Serve(node::v1::RestorePoints::kResumeCommits, service, &RestorePoints::Resume),
          edge::Serve(node::v1::RestorePoints::kSnapshotGroups, service,
                      &RestorePoints::SnapshotGroups),
          edge::Serve(node::v1::RestorePoints::kCutLogs, service, &RestorePoints::Cut),
          edge::Serve(node::v1::RestorePoints::kCollectCuts, service, &RestorePoints::Collect)};
}

}  // namespace weir::tier
