// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore_point/restore_point_service.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "common/edge/serve.h"
#include "proto/node/restore_points.pb.h"
#include "storage/coordinator/coordinators.h"
#include "storage/features/backup/restore_point/log_cuts.h"
#include "storage/partition/proto_ids.h"
#include "storage/shard/read_shard.h"

namespace weir::tier {
namespace {

using Request = node::v1::RestorePointRequest;
using Response = node::v1::RestorePointResponse;

constexpr int64_t kPauseLeaseMsMax = 10'000;

using Unmarked = std::set<PartitionId>;
using MaybeCut = Answer<std::optional<node::v1::LogCut>>;

// What one shard has done for the partitions of a request that it hosts.
struct ShardPart {
  std::vector<PartitionId> done;
  std::vector<node::v1::LogCut> cuts;
};

// These two say nothing against the partition, so the whole backup is better repeated.
bool SkipsPartition(const Request& request, const Refusal& refusal) {
  return request.is_partial() && refusal.code != ErrorCode::kRequestTimedOut &&
         refusal.code != ErrorCode::kConcurrentTransactions;
}

template <class T, class From>
Answer<T> AsEmpty(const Answer<From>& outcome) {
  return outcome ? Answer<T>() : std::unexpected(outcome.error());
}

MaybeCut WithoutCut(const Answer<void>& outcome) { return AsEmpty<MaybeCut::value_type>(outcome); }

auto WithoutUnmarked(coordinator::PauseCallback done) {
  return
      [done = std::move(done)](const auto& outcome) mutable { done(AsEmpty<Unmarked>(outcome)); };
}

class RestorePoints {
 public:
  RestorePoints(host::Strand* strand, coordinator::Coordinators* coordinators,
                std::vector<CuttingShard> shards)
      : strand_(strand), coordinators_(coordinators), shards_(std::move(shards)) {}

  host::Task<Answer<Response>> Pause(host::Caller /*caller*/, Request request) {
    const coordinator::PauseRequest pause{.id = request.point_id(),
                                          .lease = std::chrono::milliseconds(std::clamp<int64_t>(
                                              request.lease_ms(), 0, kPauseLeaseMsMax)),
                                          .is_partial = request.is_partial()};
    return AtCoordinators(request, [this, pause](const PartitionId& id, auto done) {
      coordinators_->PauseCommits(id, pause, std::move(done));
    });
  }

  host::Task<Answer<Response>> Resume(host::Caller /*caller*/, Request request) {
    return AtCoordinators(
        request, [this, point = request.point_id()](const PartitionId& id, auto done) {
          coordinators_->ResumeCommits(id, point, WithoutUnmarked(std::move(done)));
        });
  }

  host::Task<Answer<Response>> SnapshotGroups(host::Caller /*caller*/, Request request) {
    return AtCoordinators(request,
                          [this, point = request.point_id()](const PartitionId& id, auto done) {
                            coordinators_->ReadGroupsSnapshot(id, point, /*is_first=*/true,
                                                              WithoutUnmarked(std::move(done)));
                          });
  }

  host::Task<Answer<Response>> Hold(host::Caller /*caller*/, Request request) {
    return AtLeaders(std::move(request),
                     [](LogCuts& cuts, const Request& /*request*/, const LogCuts::Key& key,
                        LeaderEpoch epoch) { return WithoutCut(cuts.HoldStart(key, epoch)); });
  }

  host::Task<Answer<Response>> Cut(host::Caller /*caller*/, Request request) {
    return AtLeaders(std::move(request), [](LogCuts& cuts, const Request& /*request*/,
                                            const LogCuts::Key& key, LeaderEpoch epoch) {
      if (cuts.IsHeld(key)) return WithoutCut(cuts.Cut(key, epoch));
      return WithoutCut(Refuse(ErrorCode::kRequestTimedOut,
                               "it went on deleting records before the backup was ready"));
    });
  }

  host::Task<Answer<Response>> Collect(host::Caller /*caller*/, Request request) {
    return AtLeaders(std::move(request),
                     [](LogCuts& cuts, const Request& request, const LogCuts::Key& key,
                        LeaderEpoch /*epoch*/) { return cuts.Collect(key, request); });
  }

 private:
  template <class Start>
  host::Task<Answer<Unmarked>> AtCoordinator(PartitionId id, LeaderEpoch epoch, Start start) {
    const metadata::Partition* known = coordinators_->image().partitions.Find(id);
    if (known == nullptr || known->leader_epoch != epoch) {
      co_return Refuse(ErrorCode::kRequestTimedOut, "a coordinator is changing");
    }
    co_return co_await host::Await<Answer<Unmarked>>(
        [&](auto done) { start(id, std::move(done)); });
  }

  template <class Start>
  host::Task<Answer<Response>> AtCoordinators(Request request, Start start) {
    std::vector<PartitionId> ids;
    std::vector<host::Task<Answer<Unmarked>>> calls;
    for (const Request::Partition& each : request.partitions()) {
      ids.push_back(partition::IdOf(each).value_or(PartitionId()));
      calls.push_back(AtCoordinator(ids.back(), LeaderEpoch(each.leader_epoch()), start));
    }
    const std::vector<Answer<Unmarked>> outcomes = co_await host::All(std::move(calls));
    Response response;
    for (size_t i = 0; i < outcomes.size(); ++i) {
      const Answer<Unmarked>& outcome = outcomes[i];
      if (outcome) {
        for (const PartitionId& id : *outcome) partition::PutId(id, response.add_unmarked());
      } else if (SkipsPartition(request, outcome.error())) {
        partition::PutId(ids[i], response.add_unavailable());
      } else {
        co_return std::unexpected(outcome.error());
      }
    }
    co_return response;
  }

  template <class Visit>
  static Answer<ShardPart> AtShard(LogCuts& cuts, const Request& request, const Visit& visit) {
    ShardPart part;
    for (const Request::Partition& each : request.partitions()) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      if (!cuts.Hosts(id)) continue;
      auto cut = visit(cuts, request, {request.point_id(), id}, LeaderEpoch(each.leader_epoch()));
      if (!cut && SkipsPartition(request, cut.error())) continue;
      if (!cut) return std::unexpected(cut.error());
      part.done.push_back(id);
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
    std::set<PartitionId> done;
    for (const auto awaited = co_await host::All(std::move(visits));
         const Answer<ShardPart>& part : awaited) {
      if (!part) co_return std::unexpected(part.error());
      done.insert(part->done.begin(), part->done.end());
      response.mutable_cuts()->Add(part->cuts.begin(), part->cuts.end());
    }
    for (const Request::Partition& each : request.partitions()) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      if (!done.contains(id)) partition::PutId(id, response.add_unavailable());
    }
    if (request.is_partial() || response.unavailable().empty()) co_return response;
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
