// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/audit.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "proto/admin/coordinators.pb.h"
#include "proto/admin/routes.pb.h"
#include "tests/cluster/security_admin.h"
#include "tests/combined/actions.h"
#include "tests/combined/clients/replay.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;

constexpr Duration kHangingTime = std::chrono::seconds(1);
// In this time the queue's worker has fetched from every partition.
constexpr Duration kFetchRoundTime = std::chrono::milliseconds(600);
constexpr Duration kDrainPollPause = std::chrono::milliseconds(100);

// Writes one more record, and waits until no transaction before it is open.
Task<void> WriteLastRecord(Workload& workload, Writer& writer, PartitionIndex partition) {
  RecordId last = 0;
  do {
    last = workload.history.records.size();
  } while (!co_await writer.Write(kEvents, partition, {Draft()}));
  const Offset offset = *workload.history.records[last].offset;
  while (true) {
    const auto fetched =
        co_await FetchCommitted(writer.agent(), workload.topics.at(kEvents), partition, offset);
    if (fetched && fetched->last_stable_offset == fetched->high_watermark) co_return;
    co_await writer.agent().Sleep(kDrainPollPause);
  }
}

bool EndEvents(Deployment& deployment, PartitionIndex partition) {
  for (Duration waited{}; waited < kPatience; waited += kHangingTime) {
    Writer writer(deployment.workload(), "", {});
    if (deployment.site().Finish(WriteLastRecord(deployment.workload(), writer, partition),
                                 kHangingTime)) {
      return true;
    }
    AbortHangingTransactions(deployment);
  }
  return false;
}

// The copier has committed its last transaction, whose markers are in the invoices too.
Task<void> AwaitCopier(Workload& workload, Agent& agent) {
  const PartitionIndex only(0);
  const auto is_stable = [](const auto& fetched) {
    return fetched && fetched->last_stable_offset == fetched->high_watermark;
  };
  while (true) {
    const auto bookmark =
        co_await FetchBookmark(agent, kCopierGroup, workload.topics.at(kOrders), only);
    const auto orders =
        co_await FetchCommitted(agent, workload.topics.at(kOrders), only, Offset(0));
    const auto invoices =
        co_await FetchCommitted(agent, workload.topics.at(kInvoices), only, Offset(0));
    if (bookmark && is_stable(orders) && is_stable(invoices) &&
        std::max(bookmark->offset, Offset(0)) == orders->high_watermark) {
      co_return;
    }
    co_await agent.Sleep(kDrainPollPause);
  }
}

Task<void> AwaitForwarder(Workload& workload, Agent& agent) {
  const Topic clicks = workload.topics.at(kClicks);
  const PartitionIndex only(0);
  while (true) {
    const auto bookmark = co_await FetchBookmark(agent, kForwarderGroup, clicks, only);
    const Offset from = std::max(bookmark ? bookmark->offset : Offset(0), Offset(0));
    const auto fetched = co_await FetchCommitted(agent, clicks, only, from);
    if (bookmark && fetched && from == fetched->high_watermark) co_return;
    co_await agent.Sleep(kDrainPollPause);
  }
}

// `why_not` returns nothing once the wait is over.
void AwaitDrained(Deployment& deployment, const std::string& what,
                  const std::function<std::string(Site&)>& why_not) {
  std::string why;
  const bool is_drained = deployment.site().Await([&] {
    why = why_not(deployment.site());
    if (!why.empty()) deployment.site().RunFor(kDrainPollPause);
    return why.empty();
  });
  deployment.Require(is_drained, what + " does not catch up: " + why);
}

std::string QueueBacklog(Site& site) {
  const auto queue = site.Call<v1::Queue>("Queues/GetQueue", Named<v1::GetQueueRequest>(kQueue));
  if (!queue) return queue.error().message;
  for (const auto& partition : queue->partitions()) {
    if (partition.start_offset() != partition.high_watermark()) return partition.ShortDebugString();
  }
  const bool is_empty = queue->backlog().depth() == 0 && queue->backlog().in_flight() == 0 &&
                        queue->backlog().awaiting_dead_letter() == 0;
  return is_empty ? "" : "its backlog is " + queue->backlog().ShortDebugString();
}

std::string RouteBacklog(Site& site) {
  const auto found = site.Call<v1::GetRouteResponse>("Routes/GetRoute",
                                                     Named<v1::GetRouteRequest>("routes/sorter"));
  if (!found) return found.error().message;
  const bool is_done = found->route().lag() == 0 && found->route().unknown_partition_count() == 0;
  return is_done ? "" : found->route().ShortDebugString();
}

void ReadTopic(Deployment& deployment, const std::string& name) {
  Workload& workload = deployment.workload();
  if (!workload.topics.contains(name)) return;
  for (PartitionIndex index; index.value() < workload.topics.at(name).partitions; ++index) {
    Agent agent(workload.host, workload.nodes);
    Replay replay(workload, agent, name, index);
    deployment.Require(deployment.site().Finish(replay.Complete({}, true)),
                       name + "/" + std::to_string(index.value()) + " cannot be read to its end");
  }
}

// A new leader's high watermark may take a moment to reach `end`.
Task<void> ReadThrough(Replay& replay, Offset end) {
  co_await replay.Pass(end - 1);
  co_await replay.Complete({}, true);
}

// Lets each of the partition's replicas lead in turn.
void ReadEachReplica(Deployment& deployment, const Read& first) {
  Site& site = deployment.site();
  const PartitionIndex index = first.partition.index;
  std::vector<NodeId> nodes;
  const TopicId events(deployment.workload().topics.at(kEvents).id);
  const metadata::Partition partition = *site.image().partitions.Find({events, index});
  for (const metadata::Replica& replica : partition.replicas) nodes.push_back(replica.node);
  std::ranges::rotate(nodes, std::ranges::find(nodes, partition.leader));
  for (size_t i = 1; i < nodes.size() && !deployment.stall(); ++i) {
    std::ranges::rotate(nodes, nodes.begin() + 1);
    const bool leads = deployment.Reassign(index, nodes) && deployment.ElectPreferred(index) &&
                       cluster::SecurityAdmin(site.cluster()).AwaitNodes();
    Agent agent(site.app_host(), deployment.workload().nodes);
    Replay replay(deployment.workload(), agent, kEvents, index);
    deployment.Require(leads && site.Finish(ReadThrough(replay, first.end)),
                       "another replica cannot be read to its end");
  }
}

void EndAllEvents(Deployment& deployment) {
  const int32_t partitions = deployment.workload().topics.at(kEvents).partitions;
  for (PartitionIndex index; index.value() < partitions && !deployment.stall(); ++index) {
    deployment.Require(EndEvents(deployment, index),
                       "events/" + std::to_string(index.value()) + " has no stable end");
  }
}

void Drain(Deployment& deployment) {
  Workload& workload = deployment.workload();
  Site& site = deployment.site();
  const bool has_transactions = deployment.plan().Has(Feature::kTransactions);
  // New producers with the same ids end the transactions of the old ones.
  deployment.CrashApplications();
  deployment.StartApplications();
  workload.are_writers_paused = true;
  for (const char* id : {"ending", "open"}) {
    if (workload.unsettled[id].empty()) continue;
    Writer successor(workload, id, kPatience);
    deployment.Require(site.Finish(successor.Init()), "a transaction does not end");
  }
  EndAllEvents(deployment);
  if (has_transactions) {
    Agent agent(workload.host, workload.nodes);
    deployment.Require(site.Finish(AwaitCopier(workload, agent)), "the copier does not catch up");
  }
  if (workload.has_forwarder) {
    Agent agent(workload.host, workload.nodes);
    deployment.Require(site.Finish(AwaitForwarder(workload, agent)),
                       "the forwarder does not catch up");
  }
  if (!deployment.history().elections.empty()) site.RunFor(kFetchRoundTime);
  if (workload.has_queue) AwaitDrained(deployment, "the queue", QueueBacklog);
  if (workload.has_queue && !deployment.history().redrives.empty() && !deployment.stall()) {
    deployment.history().is_redriven_completely =
        deployment.Require(Redrive(deployment), "the last redrive fails");
    AwaitDrained(deployment, "the queue", QueueBacklog);
  }
  if (workload.has_route) AwaitDrained(deployment, "the route", RouteBacklog);
  deployment.CrashApplications();
}

// A loss in the bucket stays hidden while a disk has the records.
void Squeeze(Deployment& deployment) {
  deployment.Configure({{"remote.log.copy.disable", "false"},
                        {"local.retention.bytes", "1"},
                        {"min.compaction.lag.ms", "0"},
                        {"min.cleanable.dirty.ratio", "0.01"}});
  deployment.RunBetween(1000, 1500);
  ReadTopic(deployment, kEvents);
}

}  // namespace

void AbortHangingTransactions(Deployment& deployment) {
  // A cutover leaves none, whatever happened at the source.
  if (deployment.history().cutover.switched_at != kNever) return;
  std::set<PartitionId> partitions;
  for (const UncleanElection& each : deployment.history().elections)
    partitions.insert(each.partition);
  for (const PartitionId& id : partitions) {
    if (id != deployment.workload().IdOf(kEvents, id.index)) continue;
    v1::AbortHangingTransactionsRequest request;
    request.set_partition(NameOfPartition(id.index));
    const auto aborted = deployment.site().Call<v1::AbortHangingTransactionsResponse>(
        "Transactions/AbortHangingTransactions", request);
    if (aborted && aborted->hanging().empty()) continue;
    deployment.Tell("  abort hanging transactions: " +
                    (aborted ? aborted->ShortDebugString() : aborted.error().message));
  }
}

void ReadSchemas(Deployment& deployment, bool is_final) {
  if (!deployment.workload().has_schemas || deployment.stall()) return;
  SchemaClient client(deployment.workload());
  deployment.Require(deployment.site().Finish(client.ReadAll(is_final)),
                     "the schemas cannot be read");
}

void ReadAllTopics(Deployment& deployment) {
  const std::vector<Read>& reads = deployment.history().reads;
  const auto earlier = std::ssize(reads);
  for (const char* topic :
       {kEvents, kOrders, kInvoices, kClicks, kVisits, kRouteTarget, kDeadLetters}) {
    ReadTopic(deployment, topic);
  }
  for (const Read& read : std::vector(reads.begin() + earlier, reads.end())) {
    const bool is_of_events =
        read.partition == deployment.workload().IdOf(kEvents, read.partition.index);
    if (is_of_events) ReadEachReplica(deployment, read);
  }
}

void Audit(Deployment& deployment) {
  deployment.Tell("audit");
  deployment.Configure({{"retention.ms", "-1"}});
  if (!deployment.Heal()) return;
  Drain(deployment);
  if (deployment.stall()) return;
  ReadAllTopics(deployment);
  const metadata::TopicConfig config = deployment.events_config();
  if (config.is_compacted || config.tiering.is_enabled) Squeeze(deployment);
  ReadSchemas(deployment, true);
}

}  // namespace weir::combined
