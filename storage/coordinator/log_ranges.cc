// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/log_ranges.h"

#include <utility>
#include <vector>

#include "proto/node/coordination.pb.h"

namespace weir::coordinator {
namespace {

using RangesById = std::map<PartitionId, metrics::LogRange>;

host::Task<RangesById> FindRangesAt(Peers* peers, NodeId leader,
                                    std::vector<PartitionId> partitions, int64_t timestamp_ms,
                                    Duration timeout) {
  node::v1::FindOffsetsRequest request;
  request.set_timestamp_ms(timestamp_ms);
  for (const PartitionId& id : partitions) partition::PutId(id, request.add_partitions());
  const auto found = co_await peers->Ask(leader, node::v1::Coordination::kFindOffsets,
                                         std::move(request), timeout);
  RangesById ranges;
  if (!found || found->offsets_size() != std::ssize(partitions)) co_return ranges;
  int index = 0;
  for (const PartitionId& id : partitions) {
    if (const auto range = metrics::RangeIn(*found, index++)) ranges.emplace(id, *range);
  }
  co_return ranges;
}

}  // namespace

host::Task<RangesById> FindLogRanges(Peers* peers, std::set<PartitionId> partitions,
                                     int64_t timestamp_ms, Duration timeout) {
  std::map<NodeId, std::vector<PartitionId>> by_leader;
  for (const PartitionId& id : partitions) by_leader[peers->LeaderOf(id)].push_back(id);
  std::vector<host::Task<RangesById>> requests;
  for (auto& [leader, led] : by_leader) {
    requests.push_back(FindRangesAt(peers, leader, std::move(led), timestamp_ms, timeout));
  }
  RangesById ranges;
  for (auto awaited = co_await host::All(std::move(requests)); auto& some : awaited)
    ranges.merge(some);
  co_return ranges;
}

}  // namespace weir::coordinator
