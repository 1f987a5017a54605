// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proto/admin/restore.pb.h"
#include "proto/admin/tiering.pb.h"
#include "storage/partition/partition.h"
#include "storage/storage_node.h"
#include "tests/cluster/quorum_recovery.h"
#include "tests/cluster/security_admin.h"
#include "tests/combined/actions.h"
#include "tests/combined/audit.h"
#include "tests/combined/clients/replay.h"

namespace weir::combined {
namespace {

namespace v1 = admin::v1;
using std::chrono::milliseconds;

// A scripted writer is given up after this, because its partition may be below its minimum ISR.
constexpr Duration kScriptTime = std::chrono::seconds(2);
// A backup that a fault has interrupted waits for seconds, however short the loss window is.
constexpr Duration kCalmTime = std::chrono::seconds(8);
constexpr Duration kLongTransactionTimeout = std::chrono::seconds(6);

std::string NameOf(NodeId node) { return "node-" + std::to_string(node.value()); }

// Leaves the last stable offset inside a transaction that has ended.
Task<void> Interleave(Writer& ending, Writer& open, PartitionIndex partition, bool commits) {
  co_await ending.Begin();
  co_await open.Begin();
  bool is_written = co_await ending.WriteNew(kEvents, partition, 1);
  co_await open.WriteNew(kEvents, partition, 1);
  if (is_written) is_written = co_await ending.WriteNew(kEvents, partition, 6);
  if (is_written) is_written = co_await ending.WriteNew(kOrders, PartitionIndex(0), 1);
  co_await ending.End(commits && is_written);
  co_await ending.Init();
}

void InterleaveTransactions(Deployment& deployment, PartitionIndex partition, bool commits) {
  deployment.Tell(std::string("  a transaction ") + (commits ? "commits" : "aborts") +
                  " around an open one");
  Writer ending(deployment.workload(), "ending", kLongTransactionTimeout);
  Writer open(deployment.workload(), "open", kLongTransactionTimeout);
  deployment.site().Finish(Interleave(ending, open, partition, commits), kScriptTime);
}

// The producer that aborted now commits, at the offsets that the election has freed.
Task<void> CommitAgain(Writer& ending, Writer& open, PartitionIndex partition) {
  co_await ending.Begin();
  co_await ending.End(co_await ending.WriteNew(kEvents, partition, 2));
  co_await ending.Init();
  co_await open.Init();
}

void ResumeTransactions(Deployment& deployment, PartitionIndex partition) {
  Writer ending(deployment.workload(), "ending", kLongTransactionTimeout);
  Writer open(deployment.workload(), "open", kLongTransactionTimeout);
  deployment.Require(deployment.site().Finish(CommitAgain(ending, open, partition)),
                     "transactions do not resume after the election");
}

// Kills the partition's other replicas, and elects `survivor`, which has been down.
bool ElectOnly(Deployment& deployment, const PartitionId& id, NodeId survivor, WallTime since) {
  Site& site = deployment.site();
  const metadata::Partition partition = *site.image().partitions.Find(id);
  for (const metadata::Replica& replica : partition.replicas) {
    if (replica.node != survivor) site.cluster().Kill(NameOf(replica.node));
  }
  site.cluster().Restart(NameOf(survivor));
  const bool is_ready = site.Await([&] {
    const metadata::Image& image = site.image();
    const NodeId leader = image.partitions.Find(id)->leader;
    return image.nodes.Find(survivor)->is_active() && (leader == kNoNode || leader == survivor);
  });
  if (!deployment.Require(is_ready, "the dead leader stays")) return false;
  const metadata::RemoteLog* remote = site.image().remote_logs.Find(id);
  const Offset remote_end = remote != nullptr && remote->is_active ? remote->end : Offset(0);
  const bool was_eligible = site.image().partitions.Find(id)->IsEligible(survivor);
  v1::ElectLeadersRequest request;
  request.add_names(NameOfPartition(id.index));
  request.set_election(v1::ElectLeadersRequest::ELECTION_UNCLEAN);
  const auto response = site.Call<v1::ElectLeadersResponse>("Partitions/ElectLeaders", request);
  if (!deployment.Require(response, "nobody is elected")) return false;
  if (!response->results(0).unclean()) return false;
  // Until it serves, it would give way to the others when they return. An eligible one is meant to.
  const bool serves = was_eligible || site.Await([&] {
    const storage::StorageNode* node = site.cluster().node(NameOf(survivor));
    const partition::Partition* replica = node != nullptr ? node->Find(id) : nullptr;
    return replica != nullptr && replica->leads();
  });
  if (!deployment.Require(serves, "the unclean leader does not serve")) return false;
  deployment.Tell("  it is elected, and the bucket ends at " + std::to_string(remote_end.value()));
  deployment.history().elections.push_back({id, remote_end, {since, site.now()}});
  return true;
}

bool WarnsOf(const v1::RestoreClusterResponse& preview, const std::string& topic) {
  return std::ranges::any_of(preview.warnings(), [&](const std::string& warning) {
    return warning.starts_with("Topic " + topic + " ") && warning.contains("incomplete");
  });
}

std::vector<PartitionId> UploadedPartitions(Deployment& deployment) {
  std::vector<PartitionId> partitions;
  for (const auto& [name, topic] : deployment.workload().topics) {
    const TopicId id(topic.id);
    const auto tiering = metadata::TopicConfigOf(deployment.site().image(), id).tiering;
    if (!tiering.is_enabled || tiering.is_copy_disabled) continue;
    for (int32_t i = 0; i < topic.partitions; ++i) partitions.push_back({id, PartitionIndex(i)});
  }
  return partitions;
}

// The loss window promises all that the partitions in `due` had before `due_until`, whatever the
// preview says of them.
Restore RestoreOf(const v1::RestoreClusterResponse& preview, Deployment& deployment, WallTime at,
                  WallTime due_until, const std::vector<PartitionId>& due) {
  const auto lacks_warning = [&](const std::string& start) {
    return std::ranges::none_of(preview.warnings(),
                                [&](const std::string& each) { return each.starts_with(start); });
  };
  Restore restore{.at = at,
                  .backed_up_at = {preview.backed_up_at_ms()},
                  .keeps_routes_exact = lacks_warning("Route "),
                  .has_current_groups = lacks_warning("Partitions of __consumer_offsets "),
                  .due_until = due_until};
  deployment.Tell("  the backup is " + std::to_string(at.ms - preview.backed_up_at_ms()) +
                  " ms old");
  for (const std::string& warning : preview.warnings()) deployment.Tell("  " + warning);
  for (const auto& topic : preview.topics()) {
    const metadata::Topic* restored = deployment.site().image().TopicNamed(topic.topic());
    if (!deployment.Require(restored != nullptr, topic.topic() + " is not restored")) break;
    for (const auto& each : topic.partitions()) {
      restore.tiered[{restored->id, PartitionIndex(each.partition())}] = {
          // The log ends with a new marker for each transaction that was open.
          .end = Offset(each.end_offset() - each.aborted_transaction_count()),
          .complete_until = WallTime{each.complete_until_ms()},
          .reaches_restore_point =
              preview.has_restore_point() && each.missing_count() == 0 && !each.unavailable(),
          .splits_transactions = WarnsOf(preview, topic.topic())};
      deployment.Tell("  " + topic.topic() + "/" + std::to_string(each.partition()) +
                      " is restored: " + each.ShortDebugString());
    }
  }
  for (const PartitionId& partition : due) restore.tiered[partition].due_until = due_until;
  return restore;
}

bool AwaitFirstBackup(Deployment& deployment) {
  Site& site = deployment.site();
  return !deployment.history().restores.empty() || site.Await([&] {
    const auto bucket = site.Call<v1::Bucket>("Tiering/GetBucket", v1::GetBucketRequest());
    return bucket && bucket->maintenance().backed_up_at_ms() > deployment.installed_at().ms;
  });
}

Task<void> WriteBase(Writer& writer, PartitionIndex partition) {
  co_await writer.WriteNew(kEvents, partition, 12);
}

Task<void> WriteDrafts(Writer& writer, PartitionIndex partition, std::vector<Draft> drafts) {
  if (!drafts.empty()) co_await writer.Write(kEvents, partition, std::move(drafts));
  co_await writer.WriteNew(kEvents, partition, 3);
}

// Moves a base of records into the bucket, and deletes the first of them with tombstones that stay
// on disk, where they are a larger part of the log. Returns the offset of the last deleted record.
std::optional<Offset> DeleteOldKeys(Deployment& deployment, PartitionIndex partition) {
  Site& site = deployment.site();
  Writer writer(deployment.workload(), "", {});
  deployment.Configure({{"remote.log.copy.disable", "false"},
                        {"local.retention.bytes", "1"},
                        {"min.compaction.lag.ms", "0"},
                        {"min.cleanable.dirty.ratio", "0.01"}});
  const std::deque<Record>& records = deployment.history().records;
  const PartitionId id = deployment.workload().IdOf(kEvents, partition);
  const RecordId first = records.size();
  if (!site.Finish(WriteBase(writer, partition), kScriptTime)) return std::nullopt;
  const Record& victim = records.at(first);
  if (victim.partition != id || !victim.offset) return std::nullopt;
  deployment.RunBetween(1000, 1400);
  deployment.Configure({{"local.retention.bytes", "-2"}, {"min.cleanable.dirty.ratio", "0.5"}});
  if (!site.Finish(WriteDrafts(writer, partition, {{victim.key, true}}), kScriptTime)) {
    return std::nullopt;
  }
  return victim.offset;
}

// The consumer has the old value, and waits while the log is compacted everywhere.
void ReplayAcrossCompaction(Deployment& deployment, PartitionIndex partition, Offset old_value) {
  Site& site = deployment.site();
  Writer writer(deployment.workload(), "", {});
  Agent agent(site.app_host(), deployment.workload().nodes);
  const WallTime resume_at{site.now().ms + (kTombstoneTime.count() * 3 / 4)};
  Replay replay(deployment.workload(), agent, kEvents, partition);
  if (!site.Finish(replay.Pass(old_value), kScriptTime)) return;
  deployment.Configure({{"min.cleanable.dirty.ratio", "0.01"}});
  while (site.now().ms + 400 < resume_at.ms) {
    if (!site.Finish(WriteDrafts(writer, partition, {}), kScriptTime)) return;
    site.RunFor(milliseconds(350));
  }
  deployment.Require(site.Finish(replay.Complete({}, false)), "a replay does not end");
}

}  // namespace

// The only controller comes back with an older copy of its log, and the nodes know the rest.
bool RecoverQuorum(Deployment& deployment) {
  Site& site = deployment.site();
  if (site.shape().controllers > 1 || !deployment.Heal()) return false;
  const std::string name = site.cluster().controller_names().front();
  const quorum::MemoryQuorumDisk older = site.cluster().quorum_disk(name);
  deployment.RunBetween(100, 1500);
  site.cluster().Kill(name);
  site.cluster().quorum_disk(name) = older;
  deployment.RunBetween(100, 1500);
  const std::string failure = cluster::RecoverQuorumOn(site.cluster(), name);
  return deployment.Require(failure.empty(), "the quorum is not recovered: " + failure) &&
         deployment.Require(cluster::SecurityAdmin(site.cluster()).AwaitNodes(), "the nodes lag");
}

bool ElectUncleanly(Deployment& deployment) {
  Site& site = deployment.site();
  sim::Chance& chance = deployment.chance();
  // One compaction run then meets records from both sides of the election.
  if (deployment.events_config().is_compacted && chance.Happens(0.6)) {
    deployment.Configure({{"min.compaction.lag.ms", "3600000"}});
  }
  if (!deployment.Heal()) return false;
  const PartitionId id = deployment.workload().IdOf(kEvents, deployment.DrawPartition());
  const std::vector<NodeId> isr = site.image().partitions.Find(id)->isr;
  if (isr.size() < 2) return false;
  const NodeId survivor = isr[chance.Below(isr.size())];
  deployment.Tell("  " + NameOf(survivor) + " falls behind in " + std::to_string(id.index.value()));
  const WallTime since = site.now();
  site.cluster().Kill(NameOf(survivor));
  deployment.RunBetween(50, 400);
  const bool interleaves = deployment.plan().Has(Feature::kTransactions) && chance.Happens(0.7);
  if (interleaves) InterleaveTransactions(deployment, id.index, chance.Happens(0.25));
  deployment.RunBetween(300, 1000);
  // These consumers name no leader epoch, so they would not notice that the log is truncated.
  deployment.CrashApplications();
  const bool is_unclean = ElectOnly(deployment, id, survivor, since);
  site.EndFaults();
  if (interleaves) ResumeTransactions(deployment, id.index);
  deployment.StartApplications();
  if (chance.Coin() && deployment.Heal()) AbortHangingTransactions(deployment);
  return is_unclean;
}

bool DestroyAndRestore(Deployment& deployment) {
  if (!deployment.Require(AwaitFirstBackup(deployment), "no backup is written")) return false;
  if (deployment.plan().Has(Feature::kTransactions) && deployment.chance().Coin()) {
    InterleaveTransactions(deployment, deployment.DrawPartition(), true);
    deployment.RunBetween(300, 1200);
  }
  const bool is_calm = deployment.chance().Happens(0.3) && deployment.Heal();
  if (is_calm) deployment.site().RunFor(kCalmTime);
  const auto due = is_calm ? UploadedPartitions(deployment) : std::vector<PartitionId>();
  const WallTime destroyed_at = deployment.now();
  const WallTime due_until{is_calm ? destroyed_at.ms - kLossWindow.count() : 0};
  deployment.Tell("  the cluster is lost");
  deployment.ReplaceCluster();
  Site& site = deployment.site();
  v1::RestoreClusterRequest request;
  request.set_validate_only(true);
  const auto preview = site.Call<v1::RestoreClusterResponse>("Restores/RestoreCluster", request);
  if (!deployment.Require(preview, "there is no preview")) return false;
  request.set_validate_only(false);
  const bool rewinds_queue =
      deployment.chance().Coin() && std::ranges::count(preview->rewinds(), "workers",
                                                       [](auto& each) { return each.group(); }) > 0;
  if (rewinds_queue) request.add_rewind_groups("workers");
  const auto restored = site.Call<v1::RestoreClusterResponse>("Restores/RestoreCluster", request);
  if (!deployment.Require(restored, "the restore fails")) return false;
  deployment.history().restores.push_back(
      RestoreOf(*preview, deployment, destroyed_at, due_until, due));
  deployment.history().restores.back().rewinds_queue = rewinds_queue;
  // The backup may be from the moment at which the topic was being recreated.
  if (site.image().TopicNamed(kEvents) == nullptr) deployment.CreateEvents();
  deployment.Require(cluster::SecurityAdmin(site.cluster()).AwaitNodes(), "the nodes lag");
  deployment.Describe(destroyed_at);
  deployment.StartApplications();
  ReadSchemas(deployment, false);
  return true;
}

bool ReplaySlowly(Deployment& deployment) {
  if (!deployment.events_config().is_compacted) return false;
  const PartitionIndex partition = deployment.DrawPartition();
  deployment.workload().are_writers_paused = true;
  const std::optional<Offset> old_value = DeleteOldKeys(deployment, partition);
  if (old_value) {
    deployment.site().RunFor(kTombstoneTime * deployment.chance().Between(2, 5) / 4);
    ReplayAcrossCompaction(deployment, partition, *old_value);
  }
  deployment.workload().are_writers_paused = false;
  return old_value.has_value();
}

}  // namespace weir::combined
