// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/history_service.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "proto/node/statistics.pb.h"
#include "storage/internal_client/lookups.h"

namespace weir::statistics {
namespace {

using node::v1::GetSamplesResponse;

// A newer point could lack the nodes whose timers are about to fire.
constexpr std::chrono::milliseconds kSettleTime(500);

// Its cost does not depend on the number of partitions or groups.
Totals TotalsOf(const storage::ShardCore& shard) {
  const traffic::Traffic& traffic = shard.records->traffic();
  Totals totals{.in_bytes = traffic.produced.bytes,
                .out_bytes = traffic.fetched.bytes,
                .in_records = traffic.produced.records,
                .out_records = traffic.fetched.records,
                .produce = traffic.produce.whole};
  for (const auto& directory : *shard.directories) {
    if (!directory->is_owner() || !directory->works()) continue;
    const broker::RoomLeft& space = directory->room();
    totals.disks.push_back({space.file_system,
                            static_cast<int64_t>(space.total - std::min(space.total, space.free)),
                            static_cast<int64_t>(space.free)});
  }
  return totals;
}

Answer<std::vector<NodeId>> RequestedNodes(const metadata::Image& image,
                                           const admin::v1::GetHistoryRequest& request) {
  RETURN_IF_ERROR(storage::CheckHasMetadata(image));
  std::vector<NodeId> nodes;
  for (const auto& [id, node] : image.nodes) {
    if (!request.has_node_id() || request.node_id() == id.value()) nodes.push_back(id);
  }
  if (request.has_node_id() && nodes.empty()) {
    return Refuse(ErrorCode::kBrokerIdNotRegistered,
                  "there is no node " + std::to_string(request.node_id()));
  }
  return nodes;
}

// The time after which the requested points lie.
Answer<WallTime> StartOf(const admin::v1::GetHistoryRequest& request, WallTime now) {
  const int64_t duration_ms = request.duration_ms();
  if (duration_ms < 0 || duration_ms > kHistoryLength.count() || request.after_ms() < 0) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "duration_ms must be 0 to 3600000 (nodes keep one hour), and after_ms 0 or more");
  }
  const int64_t earliest = now.ms - (duration_ms == 0 ? kHistoryLength.count() : duration_ms);
  return WallTime{std::max(earliest, request.after_ms())};
}

}  // namespace

HistoryService::HistoryService(const storage::ShardCore& core)
    : core_(core),
      history_(core.host.clock.Now()),
      timer_(core.host.strand, [this] { host::Spawn(Sample()); }) {}

void HistoryService::StartSampling() {
  const host::Clock& clock = core_.host.clock;
  timer_.Set(clock.Now() + TimeToNextSample(clock.WallNow()));
}

host::Task<void> HistoryService::Sample() {
  Totals totals;
  for (const auto awaited = co_await core_.ReadShards(TotalsOf); const Totals& shard : awaited)
    totals += shard;
  history_.Record(totals, core_.host.clock.Now(), core_.host.clock.WallNow());
  StartSampling();
}

host::Task<Answer<GetSamplesResponse>> HistoryService::GetSamples(
    host::Caller /*caller*/, node::v1::GetSamplesRequest request) {
  co_return history_.SamplesAfter(WallTime{request.after_ms()});
}

host::Task<Answer<admin::v1::GetHistoryResponse>> HistoryService::GetHistory(
    host::Caller /*caller*/, admin::v1::GetHistoryRequest request) {
  const WallTime now = core_.host.clock.WallNow();
  const auto start = StartOf(request, now);
  if (!start) co_return std::unexpected(start.error());
  const auto nodes = RequestedNodes(core_.image(), request);
  if (!nodes) co_return std::unexpected(nodes.error());

  node::v1::GetSamplesRequest samples_request;
  samples_request.set_after_ms(start->ms);
  std::vector<NodeId> called;
  std::vector<host::Task<Answer<Bytes>>> calls;
  for (const NodeId node : *nodes) {
    if (!core_.peers->IsReachable(node)) continue;
    called.push_back(node);
    calls.push_back(core_.peers->AskForBytes(node, node::v1::NodeStatistics::kGetSamples,
                                             edge::Encode(samples_request),
                                             coordinator::Peers::kPollPatience));
  }
  auto results = co_await host::All(std::move(calls));
  std::map<NodeId, Bytes> responses;
  for (size_t i = 0; i < called.size(); ++i) {
    if (results[i]) responses[called[i]] = *std::move(results[i]);
  }

  auto merge = [all = *nodes, responses = std::move(responses), now] {
    admin::v1::GetHistoryResponse response;
    std::map<NodeId, GetSamplesResponse> histories;
    for (const NodeId node : all) {
      const auto found = responses.find(node);
      if (found != responses.end() && edge::Decode(found->second, &histories[node])) continue;
      histories[node].Clear();
      response.add_unavailable_nodes(node.value());
    }
    for (auto& point : MergeHistories(histories, WallTime{now.ms - kSettleTime.count()})) {
      *response.add_points() = std::move(point);
    }
    response.set_interval_ms(kSampleInterval.count());
    response.set_now_ms(now.ms);
    return response;
  };
  co_return co_await host::Computed(core_.host.work, std::move(merge));
}

}  // namespace weir::statistics
