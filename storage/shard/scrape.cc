// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/scrape.h"

#include <chrono>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "common/access/security_services.h"
#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "proto/node/load.pb.h"
#include "storage/coordinator/coordinators.h"
#include "storage/coordinator/lag_survey.h"
#include "storage/log/files.h"
#include "storage/metrics/series.h"
#include "storage/partition/proto_ids.h"
#include "storage/shard/feature_list.h"

namespace weir::storage {
namespace {

using metrics::ShardReading;

// For the leaders of what groups read: well below what scrapers wait.
constexpr Duration kPatience = std::chrono::milliseconds(500);
// A shard reads this many partitions in one turn, and serves its clients in between.
constexpr size_t kPartitionsPerTurn = 64;

uint64_t UploadedBytesOf(const partition::Partition& partition) {
  const metadata::RemoteLog* remote = partition.remote_log();
  if (remote == nullptr) return 0;
  const log::Log& log = *partition.log();
  return log.bytes() - std::min(log.bytes(), log.SuffixFrom(remote->end).bytes);
}

void ReadReplica(const partition::Partition& partition,
                 const coordinator::Coordinators& coordinators, ShardReading* out) {
  if (!partition.is_open()) return;
  const log::Log& log = *partition.log();
  out->replicas.push_back(
      {.id = partition.id(),
       .leads = partition.leads(),
       .bytes = log.bytes(),
       .start = partition.log_start(),
       .stable_end = partition.leads() ? partition.readable().end(partition::Isolation::kCommitted)
                                       : Offset(),
       .high_watermark = partition.high_watermark(),
       .is_damaged = !log.damages().empty(),
       .uploaded_bytes = UploadedBytesOf(partition),
       .has_damaged_objects = partition.state().damaged_start < partition.state().damaged_end});
  if (const auto* groups = coordinators.FindGroups(partition.id()); groups && groups->is_active()) {
    out->groups.push_back(groups->committed());
  }
  if (const auto* ids = coordinators.FindTransactions(partition.id()); ids && ids->is_active()) {
    out->transactions.push_back(ids->committed());
  }
}

// All that does not grow with the number of partitions.
ShardReading ReadTotals(const Shard& shard) {
  ShardReading out;
  const traffic::Traffic& traffic = shard.records()->traffic();
  out.traffic = {.partitions = {},
                 .produced = traffic.produced,
                 .fetched = traffic.fetched,
                 .produce = traffic.produce,
                 .fetch = traffic.fetch,
                 .refused_appends = traffic.refused_appends,
                 .refused_fetches = traffic.refused_fetches};
  out.rack_flows = traffic.racks.flows();
  out.requests = shard.clients()->requests();
  if (const auto& pushed = shard.clients()->broker().telemetry_clients) {
    out.telemetry = pushed->Read(shard.clients()->broker().host.clock.Now());
  }
  out.throttled = shard.security().quotas.counts();
  out.taken = {shard.records()->append_bytes(), shard.core().kept_records->read_bytes(),
               shard.clients()->request_bytes()};

  out.scrubbed_bytes = shard.replicas().scrubber().bytes();
  out.mended_bytes = shard.replicas().healer().mended_bytes();
  for (const auto& directory : shard.directories()) {
    const journal::Journal* journal = directory->journal();
    if (directory->is_owner()) {
      out.folders.push_back({directory->path(), directory->works(), directory->room(),
                             journal ? journal->usage() : journal::Usage()});
    }
    out.cleaning.push_back(directory->cleaner().totals());
  }
  return out;
}

// Each of these reads a slice that begins at `from`, and returns where the next one begins.
std::optional<PartitionId> ReadTraffic(const Shard& shard, PartitionId from, ShardReading* out) {
  const auto& all = shard.records()->traffic().partitions;
  auto at = all.lower_bound(from);
  for (size_t count = 0; at != all.end() && count < kPartitionsPerTurn; ++at, ++count) {
    out->traffic.partitions.insert(out->traffic.partitions.end(), *at);
  }
  return at == all.end() ? std::nullopt : std::optional(at->first);
}

std::optional<PartitionId> ReadReplicas(const Shard& shard, const broker::Directory& directory,
                                        PartitionId from, ShardReading* out) {
  using Bound = broker::Partitions::Bound;
  if (!directory.works()) return std::nullopt;
  const partition::Partition* at = shard.partitions()->FirstIn(directory, from, Bound::kFrom);
  for (size_t count = 0; at != nullptr && count < kPartitionsPerTurn; ++count) {
    ReadReplica(*at, *shard.coordinators(), out);
    at = shard.partitions()->FirstIn(directory, at->id(), Bound::kBehind);
  }
  return at == nullptr ? std::nullopt : std::optional(at->id());
}

template <class ReadSlice>
host::Task<void> InSlices(host::Strand& strand, ReadSlice read_slice) {
  for (auto next = read_slice(PartitionId()); next; next = read_slice(*next)) {
    co_await host::Yield(strand);
  }
}

// On the shard's strand.
host::Task<ShardReading> Read(Shard& shard) {
  if (shard.clients() == nullptr) co_return ShardReading();
  ShardReading out = ReadTotals(shard);
  out.replicas.reserve(shard.partitions()->size());
  co_await InSlices(shard.strand(),
                    [&](PartitionId from) { return ReadTraffic(shard, from, &out); });
  for (const auto& directory : shard.directories()) {
    co_await InSlices(shard.strand(), [&](PartitionId from) {
      return ReadReplicas(shard, *directory, from, &out);
    });
  }
  co_return out;
}

host::Task<std::vector<ShardReading>> ReadAll(host::Strand& here, std::vector<Shard*> shards) {
  std::vector<ShardReading> all;
  for (Shard* shard : shards) {
    ShardReading one = co_await host::Await<ShardReading>([&](auto done) {
      shard->strand().Post([shard, done = host::Homebound(here, Callback<void(ShardReading)>(
                                                                    std::move(done)))]() mutable {
        host::Spawn<ShardReading>(Read(*shard), std::move(done));
      });
    });
    all.push_back(std::move(one));
  }
  co_return all;
}

void PutRackLoad(const traffic::RackFlowKey& key, int64_t rate, node::v1::RackLoad& load) {
  load.set_topic_id(key.topic.ToBytes());
  admin::v1::CrossRackTraffic& out = *load.mutable_traffic();
  if (key.locality == traffic::Locality::kUnknownRack)
    return out.set_unknown_bytes_per_second(rate);
  switch (key.cause) {
    case traffic::Cause::kReplication:
      return out.set_replication_bytes_per_second(rate);
    case traffic::Cause::kReassignment:
      return out.set_reassignment_bytes_per_second(rate);
    case traffic::Cause::kProduce:
      return out.set_produce_bytes_per_second(rate);
    case traffic::Cause::kFetch:
      return out.set_fetch_bytes_per_second(rate);
  }
}

node::v1::GetLoadResponse LoadIn(const std::vector<ShardReading>& shards, Instant now) {
  std::map<PartitionId, std::pair<double, double>> rates;
  for (const ShardReading& shard : shards) {
    for (const auto& [id, counted] : shard.traffic.partitions) {
      rates[id].first += counted.produced.BytesPerSecond(now);
      rates[id].second += counted.fetched.BytesPerSecond(now);
    }
  }
  node::v1::GetLoadResponse response;
  for (const ShardReading& shard : shards) {
    for (const metrics::ReplicaReading& replica : shard.replicas) {
      node::v1::ReplicaLoad* load = response.add_replicas();
      partition::PutId(replica.id, load);
      load->set_size_bytes(static_cast<int64_t>(replica.bytes));
      load->set_uploaded_bytes(static_cast<int64_t>(replica.uploaded_bytes));
      load->set_is_damaged(replica.is_damaged || replica.has_damaged_objects);
      load->set_in_bytes_per_second(std::llround(rates[replica.id].first));
      load->set_out_bytes_per_second(std::llround(rates[replica.id].second));
    }
    for (const auto& [key, flow] : shard.rack_flows) {
      const int64_t rate = std::llround(flow.BytesPerSecond(now));
      if (rate > 0) PutRackLoad(key, rate, *response.add_rack_loads());
    }
  }
  return response;
}

host::Task<void> TellLoad(host::Host host, NodeId self, std::vector<Shard*> shards,
                          edge::Respond<node::v1::GetLoadResponse> respond) {
  const std::vector<ShardReading> read = co_await ReadAll(host.strand, std::move(shards));
  node::v1::GetLoadResponse response = LoadIn(read, host.clock.Now());
  response.set_node_id(self.value());
  respond(host::CallStatus::Ok(), std::move(response));
}

}  // namespace

host::Task<telemetry::Reading> Scrape(host::Host host, std::vector<Shard*> shards,
                                      metrics::Standing standing) {
  // Coordinators stamp with the time that the cluster agrees on.
  const WallTime now{host.clock.WallNow().ms - standing.tally.clock_ahead_ms.value_or(0)};
  auto node = std::make_shared<metrics::NodeReading>(std::move(standing), now);
  node->shards = co_await ReadAll(host.strand, shards);
  auto readers =
      co_await host::Computed(host.work, [node] { return metrics::ReadersOfGroups(*node); });
  if (!readers.empty()) {
    node->lags = co_await coordinator::SurveyLag(&shards.front()->coordinators()->peers(),
                                                 std::move(readers), kPatience);
  }
  std::vector<telemetry::Reading> features;
  if (shards.front()->clients() != nullptr)
    features = co_await shards.front()->features().ReadMetrics(kPatience);
  co_return [node, features = std::move(features)](telemetry::Sheet& sheet,
                                                   telemetry::Detail detail) mutable {
    metrics::PutNode(sheet, *node);
    metrics::PutClients(sheet, *node);
    metrics::PutTopics(sheet, *node, detail);
    metrics::PutCoordinators(sheet, *node, detail);
    for (telemetry::Reading& feature : features) feature(sheet, detail);
  };
}

host::Methods LoadMethods(host::Host host, NodeId self, std::vector<Shard*> shards) {
  auto get = [host, self, shards = std::move(shards)](const host::Caller&, const auto&,
                                                      auto respond) {
    host::Spawn(TellLoad(host, self, shards, std::move(respond)));
  };
  return {{node::v1::Load::kGetLoad,
           edge::Unary<node::v1::GetLoadRequest, node::v1::GetLoadResponse>(get)}};
}

}  // namespace weir::storage
