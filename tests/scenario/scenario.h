// SPDX-License-Identifier: Apache-2.0
// Runs a scenario file against a simulated cluster: what happens to it, in lines that read like
// English, and what must hold in the end.
//
//   cluster controllers=3 nodes=3
//   topic orders partitions=6 replicas=3 min.insync.replicas=2
//   produce orders rate=200 keys=12
//   run 2s
//   kill busiest node
//   restart all
//   stop producing
//   heal within 30s
//   expect all
//
// Verbs: cluster, topic, produce, consume, create topics, recreate a topic, move a topic,
// administer, replace voters, run, kill, power loss, pause, resume, cut A from B, cut A from
// everyone, heal network, restart, stop in order, stop producing, heal within, expect all; "jump
// -3600s busiest node", which sets its wall clock back; and "faults for 60s", which runs as long,
// with faults that the seed draws (tests/scenario/swarm.h). A line that begins with # is a comment.
// What a setting is may be drawn too: nodes=3..5, acks=1|all. Who produces or consumes with
// protocol=kafka does it as Kafka's own clients do. A node has disks=2 where the cluster
// says so, and disks fail one by one: the first of each. It has as many shards as disks, or
// threads=3 if that is more. With threads_max=4 it draws from 1 to 4 shards at each start.
//
// A Kafka producer without idempotence, with all requests of a burst in flight:
//
//   burst orders requests=2000 pause=1s
//
// Load on disks that have a throughput, and a check that the cluster takes it for no fault:
//
//   cluster disk_rate=2000000 disk_bytes=200000000 scrub=1000000 sync_min=1ms sync=2ms
//   expect no harm
//   flood clicks bytes=3000000 acks=1
//   reread clicks clients=4
//
// Corrupt files (tests/scenario/storage_faults.h), which "heal within" also waits to be repaired.
// With upkeep=1s, nodes scrub and compact that often. Large records are up to 135 KB:
//
//   cluster scrub=4000000 upkeep=1s
//   produce images rate=4 size=large
//   trim events every=1s
//   faults for 8s kinds=corrupt-crash,corrupt-segment
//
// Health is checked whenever a request is stuck (tests/checker/true_health.h). After "watch health"
// its advice is checked all the time.
//
// "isolate busiest node" cuts it off from the other nodes, and leaves its session alone.
//
// Groups and transactions (tests/workload/coordinated/pipeline.h), after configs of the cluster:
//
//   configure cluster offsets.topic.num.partitions=2
//   transact orders clients=3 turnover=2s
//   group audit reads orders clients=4 protocol=classic|consumer|mixed
//   group billing copies orders to invoices
//
// A share group with its producers (tests/scenario/queue_statement.h):
//
//   queue workers reads jobs clients=3 share.delivery.count.limit=2..5
//
// A route with its writers, and an operator who pauses it and adds partitions to its targets:
//
//   route sorter reads events into large common broken rate=50 transactors=1 operator=1s
//
// A cluster with bucket=1s has a bucket and that loss window. tests/scenario/tiered_topics.h has
// the statements for its tiered topics.
//
// A cluster with security=certificates or security=sasl enforces ACLs, and its processes know each
// other by certificates. With the first, all clients are a super user by their certificate. With
// the second, Kafka's port takes passwords, which only tenants have (tests/workload/tenants):
//
//   tenants secrets every=200ms
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/consumer.h"
#include "common/base/error_code.h"
#include "tests/checker/coordinated/folds.h"
#include "tests/checker/everything.h"
#include "tests/checker/findings.h"
#include "tests/checker/history.h"
#include "tests/checker/liveness.h"
#include "tests/checker/no_harm.h"
#include "tests/checker/replicas.h"
#include "tests/checker/true_health.h"
#include "tests/cluster/cluster.h"
#include "tests/scenario/settings.h"
#include "tests/scenario/swarm.h"
#include "tests/scenario/tiered_topics.h"
#include "tests/scenario/trimming.h"
#include "tests/workload/administering.h"
#include "tests/workload/bursting.h"
#include "tests/workload/consuming.h"
#include "tests/workload/coordinated/pipeline.h"
#include "tests/workload/creating.h"
#include "tests/workload/load.h"
#include "tests/workload/moving.h"
#include "tests/workload/producing.h"
#include "tests/workload/queues/queue.h"
#include "tests/workload/recreating.h"
#include "tests/workload/replacing_voters.h"
#include "tests/workload/routes/routed_events.h"
#include "tests/workload/tenants/tenancy.h"

namespace weir::scenario {

struct Verdict {
  // What went wrong; empty: nothing.
  std::vector<checker::Finding> wrong;
  // What a checker gave up on, in words: it may be wrong all the same.
  std::string unjudged;
  uint64_t trace_hash = 0;
  uint64_t events = 0;
  size_t sent = 0;
  size_t acknowledged = 0;
};

struct Options {
  // A line for each event of the world, to the standard error.
  bool trace = false;
  // These faults, and not those that the seed draws.
  std::optional<std::vector<sim::Fault>> schedule;
  // Of the faults only those with these numbers, from 1; all if empty.
  std::set<size_t> keep;
  // Told the faults before they happen, with their numbers.
  std::function<void(size_t number, const sim::Fault& fault)> on_fault;
};

class Scenario {
 public:
  Scenario(std::string text, uint64_t seed, Options options = {})
      : text_(std::move(text)),
        seed_(seed),
        options_(std::move(options)),
        shape_(seed ^ 0x5eedc1a5) {}

  Verdict Run();

 private:
  using Words = std::vector<std::string>;

  void Do(const Words& words);
  void MakeCluster(const Words& words);
  void MakeTopic(const Words& words);
  void RunFor(Duration time);
  void RunFaults(const Words& words);
  void Produce(const Words& words);
  void Burst(const Words& words);
  void Consume(const Words& words);
  void AddLoad(const Words& words);
  void ShapeDisks(const Settings& settings);
  void Transact(const Words& words);
  void AddGroup(const Words& words);
  void GiveToPipeline(const std::string& topic);
  void AddQueue(const Words& words);
  void AddRoute(const Words& words);
  void AddTenants(const Words& words);
  void AddTieredClient(const Words& words);
  void Trim(const Words& words);
  void JudgeTenants();
  void Administer();
  void ReplaceVoters(const Words& words);
  void Recreate(const Words& words);
  void Move(const Words& words);
  bool IsSettled() const;
  std::vector<std::string> PendingRequests() const;
  void Fault(const Words& words);
  void CutOff(const std::string& name);
  void Restart(const Words& words);
  void EndProducing();
  void EndLoad();
  void Heal(Duration within);
  void ExpectAll();
  void ExpectOfWorkloads();
  void ReadBack(const std::string& topic);
  Answer<void> ReadAll(const std::string& topic,
                       std::vector<std::pair<PartitionIndex, client::ReadRecord>>* found);
  void Wrong(checker::Checker by, const std::string& words) {
    verdict_.wrong.push_back({by, words});
  }
  void Wrong(checker::Checker by, const std::vector<std::string>& all) {
    for (const std::string& words : all) Wrong(by, words);
  }
  void Wrong(const checker::Findings& found) {
    verdict_.wrong.insert(verdict_.wrong.end(), found.all().begin(), found.all().end());
  }

  const std::string text_;
  const uint64_t seed_;
  const Options options_;
  // Draws what the settings leave open.
  sim::Chance shape_;
  Verdict verdict_;
  std::unique_ptr<cluster::Cluster> cluster_;
  std::unique_ptr<checker::Everything> everything_;
  checker::Probations probations_;
  std::unique_ptr<checker::NoHarm> no_harm_;
  std::unique_ptr<checker::TrueHealth> true_health_;
  std::vector<std::unique_ptr<workload::Flooding>> flooding_;
  std::vector<std::unique_ptr<workload::Rereading>> rereading_;
  std::vector<std::unique_ptr<workload::ReplacingVoters>> replacing_;
  std::unique_ptr<workload::Recreating> recreating_;
  std::unique_ptr<workload::Moving> moving_;
  std::unique_ptr<workload::Pipeline> pipeline_;
  std::unique_ptr<workload::Queue> queue_;
  std::unique_ptr<workload::RoutedEvents> route_;
  std::unique_ptr<checker::Folds> folds_;
  std::unique_ptr<workload::Tenancy> tenancy_;
  std::unique_ptr<TieredTopics> tiered_;
  std::unique_ptr<Trimming> trimming_;
  int voters_ = 3;
  std::map<std::string, checker::History> histories_;
  std::map<std::string, std::unique_ptr<workload::Producing>> producing_;
  std::map<std::string, std::unique_ptr<workload::Consuming>> consuming_;
  std::unique_ptr<workload::Bursting> bursting_;
  std::unique_ptr<workload::Creating> creating_;
  checker::AdminHistory admin_history_;
  std::unique_ptr<workload::Administering> administering_;
  std::unique_ptr<Swarm> swarm_;
  // Topics with their configs: what they promise to keep.
  std::map<std::string, Settings> topics_;
  // Topics that their workload alone may write to.
  std::set<std::string> judged_elsewhere_;
  bool has_ended_producing_ = false;
  std::vector<std::string> down_;
};

}  // namespace weir::scenario
