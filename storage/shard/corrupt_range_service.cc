// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/corrupt_range_service.h"

#include <glog/logging.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <ranges>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/edge/serve.h"
#include "common/host/homebound.h"
#include "common/host/network.h"
#include "common/host/task.h"
#include "proto/node/health.pb.h"
#include "storage/log/damage.h"
#include "storage/partition/healer.h"
#include "storage/partition/partition.h"
#include "storage/partition/proto_ids.h"
#include "storage/shard/read_shard.h"
#include "storage/shard/shard.h"
#include "storage/shard/shard_core.h"

namespace weir::storage {
namespace {

using node::v1::DescribeReplicasRequest;
using node::v1::DescribeReplicasResponse;
using node::v1::GiveUpRequest;
using node::v1::GiveUpResponse;

// What is left out passes for intact, so it is not given up until a later call.
constexpr size_t kDescribedReplicasMax = 1000;
constexpr size_t kDescribedRangesMax = 100;

DescribeReplicasResponse DescribeShard(const DescribeReplicasRequest& request, const Shard& shard) {
  std::vector<PartitionId> ids;
  for (const auto& named : request.partitions()) {
    if (const auto id = partition::IdOf(named)) ids.push_back(*id);
  }
  if (request.partitions().empty())
    ids = shard.replicas().healer().Unrepaired(kDescribedReplicasMax);
  DescribeReplicasResponse response;
  for (const PartitionId& id : ids) {
    partition::Partition* replica = shard.replicas().partitions().Find(id);
    if (replica == nullptr || !replica->is_open()) continue;
    const auto epoch = replica->shared_log().epoch();
    if (!epoch) continue;
    DescribeReplicasResponse::Replica& out = *response.add_replicas();
    partition::PutId(id, &out);
    out.set_leader_epoch(epoch->value());
    out.mutable_offsets()->set_start_offset(replica->log()->start().value());
    out.mutable_offsets()->set_end_offset(replica->log()->written().value());
    for (const log::Damage& damage :
         replica->log()->damages() | std::views::take(kDescribedRangesMax)) {
      node::v1::OffsetSpan& span = *out.add_corrupt();
      span.set_start_offset(damage.from.value());
      span.set_end_offset(damage.to.value());
    }
  }
  return response;
}

// It runs on the partition's shard.
void DeleteThrough(partition::Partition* leader, partition::Healer::AcceptedLoss loss) {
  // The controller waits for three seconds.
  constexpr Duration kTimeout = std::chrono::seconds(2);
  if (leader == nullptr || leader->leading() != loss.epoch || loss.ranges.empty()) {
    return loss.done(Refuse(ErrorCode::kNotLeaderOrFollower, "it no longer leads the partition"));
  }
  leader->DeleteRecords(loss.ranges.all().back().to, kTimeout,
                        [done = std::move(loss.done)](const Answer<Offset>& start) mutable {
                          done(start ? Answer<void>() : std::unexpected(start.error()));
                        });
}

struct CorruptRangeService {
  const Shard* here;
  std::vector<Shard*> shards;

  [[nodiscard]] host::Task<Answer<DescribeReplicasResponse>> Describe(
      DescribeReplicasRequest request) const {
    DescribeReplicasResponse response;
    for (const Shard* shard : shards) {
      response.MergeFrom(co_await ReadShard(&here->strand(), &shard->strand(), shard,
                                            std::bind_front(DescribeShard, request)));
    }
    co_return response;
  }

  [[nodiscard]] host::Task<Answer<GiveUpResponse>> GiveUp(GiveUpRequest request) const {
    const auto id = partition::IdOf(request);
    if (!id) co_return Refuse(ErrorCode::kInvalidRequest, "topic_id must have 16 bytes");
    partition::Healer::AcceptedLoss loss{.epoch = LeaderEpoch(request.leader_epoch())};
    for (const node::v1::OffsetSpan& span : request.ranges()) {
      LOG(WARNING) << *id << ": an operator gives up the corrupt records from offset "
                   << span.start_offset() << " to before " << span.end_offset();
      loss.ranges.Add({.from = Offset(span.start_offset()), .to = Offset(span.end_offset())});
    }
    const Shard* keeper = shards[here->core().KeeperOf(*id)];
    CO_RETURN_IF_ERROR(co_await host::Await<Answer<void>>([&](auto done) {
      loss.done = host::Homebound(here->strand(), Callback<void(Answer<void>)>(std::move(done)));
      keeper->strand().Post([keeper, id, deletes = request.deletes_earlier_records(),
                             accepted = std::move(loss)]() mutable {
        auto& replicas = keeper->replicas();
        if (deletes) return DeleteThrough(replicas.partitions().Find(*id), std::move(accepted));
        replicas.healer().GiveUp(*id, std::move(accepted));
      });
    }));
    co_return GiveUpResponse();
  }
};

}  // namespace

host::Methods CorruptRangeMethods(const Shard* shard, const std::vector<Shard*>& shards) {
  const CorruptRangeService service{shard, shards};
  return {edge::Serve(node::v1::CorruptRanges::kDescribeReplicas, service,
                      &CorruptRangeService::Describe),
          edge::Serve(node::v1::CorruptRanges::kGiveUp, service, &CorruptRangeService::GiveUp)};
}

}  // namespace weir::storage
