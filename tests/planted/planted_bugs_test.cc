// SPDX-License-Identifier: Apache-2.0
// Each planted bug is found by the scenario that is named beside it, within that many seeds. Tables
// at the end say by which checkers.
#include <gtest/gtest.h>

#include <fstream>
#include <iomanip>
#include <iostream>
#include <map>
#include <set>
#include <sstream>

#include "tests/checker/findings.h"
#include "tests/planted/planted_fixture.h"
#include "tests/scenario/hunt.h"

namespace weir {
namespace {

struct Planted {
  const char* bug;
  const char* scenario;
  uint64_t seeds_max;
  // It is tried first, which only saves time. The table at the end shows the current one.
  uint64_t likely_seed = 1;
};

constexpr Planted kPlanted[] = {
    {"log: durable before the sync", "power_fails_everywhere", 20},
    {"log: the journal overtakes a segment", "one_replica_alone", 50, 3},
    {"log: epochs outlive a cut", "deposed_leaders", 20, 11},
    {"log: a follower forgets producers", "leaders_are_killed", 50, 9},
    {"log: recovery forgets producers", "nodes_come_and_go", 50, 8},
    {"log: what is found counts as synced", "one_replica_alone", 200, 2},
    {"log: a checkpoint before what it tells of", "machines_fail_together", 50, 2},
    {"log: the name of a segment is not synced", "machines_fail_together", 50, 2},
    {"journal: committed before the sync", "power_fails_everywhere", 20},
    {"journal: room is made before the segments are synced", "power_fails_everywhere", 50},
    {"journal: what is found counts as synced", "one_replica_alone", 1000, 232},
    {"shards: a record counts as committed when the journal receives it",
     "shards_change_at_restarts", 50, 2},
    {"shards: the journal's tails are not handed over", "shards_change_at_restarts", 20, 2},
    {"shards: one removes the replicas of another", "shards_change_at_restarts", 20},
    {"replica: visible below the minimum", "an_eligible_replica_leads", 5, 2},
    {"replica: the leader counts what it has not synced", "one_replica_alone", 50, 2},
    {"replica: followers are not waited for", "nodes_come_and_go", 50},
    {"replica: the page cache counts as the disk", "power_fails_everywhere", 50},
    {"replica: a follower says synced for written", "machines_fail_together", 200, 2},
    {"replica: any follower is taken for the same", "deposed_leaders", 20},
    {"partition: a deposed leader acknowledges", "deposed_leaders", 20},
    {"partition: acks=1 waits for no follower", "a_leader_is_isolated", 20, 2},
    {"degradation: load counts as slowness", "load_is_no_fault", 40, 6},
    {"degradation: an idle disk counts as fast", "equal_disks_are_slow", 20, 2},
    {"health: a stalled partition goes unreported", "a_follower_is_cut_off", 5},
    {"health: an offline node is taken for ended", "a_follower_is_cut_off", 5},
    {"decide: every stop was clean", "two_nodes_lose_power", 200, 11},
    {"decide: a copy counts as the original", "disks_are_restored", 200, 70},
    {"decide: requests are forgotten", "topics_while_controllers_die", 20, 4},
    {"decide: two replicas on one node", "leaders_are_killed", 5},
    {"elect: anybody", "nodes_come_and_go", 300, 3},
    {"elect: the leader epoch stays", "leaders_are_killed", 5, 2},
    {"elect: once eligible, always eligible", "a_stale_replica_returns_first", 5},
    {"machine: answers before the commit", "controllers_come_and_go", 50, 2},
    {"sessions: the suffix lacks its first entry", "controllers_come_and_go", 20, 2},
    {"socket reader: new bytes overtake buffered ones", "thousands_in_flight", 50},
    {"client: a retry is a new batch", "leaders_are_killed", 50, 9},
    {"partition: fetches above the high watermark", "deposed_leaders", 50},
    {"raft: a vote is told before it is saved", "controllers_come_and_go", 50, 2},
    {"raft: votes are asked for in a term that may be forgotten", "controllers_come_and_go", 20, 2},
    {"raft: entries are acknowledged before they are saved", "controllers_come_and_go", 50, 2},
    {"raft: an old term is committed by count", "controllers_come_and_go", 50, 3},
    {"raft: a leader counts what it has not saved", "controllers_come_and_go", 50},
    {"raft: votes for who has less", "two_sides_of_a_cut", 50, 3},
    {"raft: votes for two in one term", "two_sides_of_a_cut", 200, 24},
    {"raft: two voters change at once", "admins_replace_voters", 100, 2},
    {"quorum: a snapshot lacks a record", "voters_come_and_go", 50},
    {"quorum: what was replaced is told", "voters_save_late", 150},
    {"quorum: a read without a quorum", "a_deposed_controller_is_asked", 300},
    {"replica: a new follower cuts to its high watermark", "leaders_die_in_a_row", 100, 19},
    {"replica: joins below the high watermark", "nodes_come_and_go", 100},
    {"isr: who came back counts as who followed", "nobody_hears_of_it", 200, 30},
    {"decide: what has moved stays where it was", "replicas_move", 20, 2},
    {"clock: one decides alone", "a_clock_is_wrong", 5, 2},
    {"group: a partition is given before it is released", "members_come_and_go", 20},
    {"group: any generation may commit", "members_come_and_go", 20, 2},
    {"group: unstable offsets are told", "a_chain_is_exactly_once", 100, 39},
    {"group: aborted offsets count", "a_chain_is_exactly_once", 20, 2},
    {"coordinator: leads before its log is folded", "members_come_and_go", 20, 2},
    {"coordinator: transactional offsets join a plain batch", "a_chain_is_exactly_once", 20, 2},
    {"transaction: an old epoch goes on", "a_chain_is_exactly_once", 20, 2},
    {"transaction: complete before all markers", "a_chain_is_exactly_once", 120, 78},
    {"transaction: appends are not verified", "a_chain_is_exactly_once", 20},
    {"log: aborted transactions are forgotten", "transactions_are_compacted", 20},
    {"partition: committed reads pass open transactions", "a_chain_is_exactly_once", 20, 2},
    {"compaction: aborted records supersede", "transactions_are_compacted", 20},
    {"route: a target accepts every batch", "a_route_is_exactly_once", 20, 2},
    {"route: a batch that overlaps is dropped whole", "a_route_is_exactly_once", 50, 2},
    {"route: new partitions are used at once", "a_route_is_exactly_once", 50, 2},
    {"route: aborted records are routed", "a_route_is_exactly_once", 5, 2},
    {"share: confirms before the write", "queue_leaders_fail", 20, 7},
    {"share: two members get one record", "queue_leaders_fail", 5},
    {"share: delivers early", "queue_leaders_fail", 5},
    {"share: ignores key order", "queue_leaders_fail", 20, 5},
    {"share: archives before the dead letter is durable", "queue_leaders_fail", 100, 4},
    {"share: forgets unfinished records on load", "queue_leaders_fail", 20},
    {"login: a deleted user stays connected", "acls_change_under_faults", 10},
    {"acl: Produce is not authorized", "acls_change_under_faults", 5},
    {"acl: a waiting fetch ignores a revocation", "acls_change_under_faults", 20},
    {"acl: removing an ACL drops a DENY beside it", "acls_change_under_faults", 20},
    {"tier: retention counts uploaded bytes twice", "tiered_topics_expire", 20, 2},
    {"tier: the floor passes uploads in flight", "tiered_leaders_are_deposed", 150, 59},
    {"tier: a failed remote read is out of range", "tiered_leaders_are_deposed", 50, 7},
    {"tier: a failed upload is not retried", "tiered_leaders_are_deposed", 50},
    {"tier: a leader behind the bucket does not restart", "tiered_elections_are_unclean", 50, 2},
    {"tier: aborted transactions are not indexed", "tiered_topics_are_compacted", 20},
    {"tiering: a replacement drops its neighbour", "tiered_topics_are_compacted", 20},
    {"tiering: a tombstone leaves the bucket before the replicas are clean",
     "tiered_topics_are_compacted", 100, 3},
    {"tiering: the sweep uses a newer image than the backup", "tiered_topics_are_compacted", 20, 2},
    {"tiering: a deposed leader's objects stay", "tiered_elections_are_unclean", 20, 2},
};

std::string TextOf(const std::string& scenario) {
  std::ifstream in("tests/scenario/" + scenario + ".txt");
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

// What was found, and by whom, for the tables at the end.
class Tally : public testing::Environment {
 public:
  void Add(const Planted& planted, const scenario::Outcome& failed) {
    const auto& wrong = failed.verdict.wrong;
    std::set<checker::Checker> finders;
    for (const checker::Finding& finding : wrong) finders.insert(finding.by);
    for (checker::Checker finder : finders) ++found_[finder];
    table_ << std::left << std::setw(60) << planted.bug << std::setw(30) << planted.scenario
           << "seed " << std::setw(4) << failed.seed << ' ' << Shown(wrong.front()) << '\n';
  }

  void TearDown() override {
    std::cout << table_.str() << "\nPlanted bugs that each checker found:\n";
    for (size_t i = 0; i < checker::kCheckerNames.size(); ++i) {
      auto finder = static_cast<checker::Checker>(i);
      std::cout << std::setw(14) << NameOf(finder) << found_[finder] << '\n';
    }
  }

 private:
  static std::string Shown(const checker::Finding& finding) {
    std::ostringstream shown;
    shown << finding;
    return shown.str().substr(0, 110);
  }

  std::ostringstream table_;
  std::map<checker::Checker, int> found_;
};
Tally* const tally =
    static_cast<Tally*>(testing::AddGlobalTestEnvironment(new Tally));  // Owned by GoogleTest.

class PlantedBug : public PlantedTest<Planted> {};

TEST_P(PlantedBug, IsFound) {
  const Planted& planted = GetParam();
  planted_bug = planted.bug;
  scenario::HuntPlan plan;
  plan.scenario = planted.scenario;
  plan.text = TextOf(planted.scenario);
  plan.first = plan.last = planted.likely_seed;
  plan.shrinks = false;
  std::ostringstream told;
  scenario::HuntTally hunt = scenario::Hunt(plan, told);
  if (hunt.failed.empty()) {
    plan.first = 1;
    plan.last = planted.seeds_max;
    plan.jobs = 2;
    hunt = scenario::Hunt(plan, told);
  }
  planted_bug = "";
  ASSERT_FALSE(hunt.failed.empty())
      << "nobody found \"" << planted.bug << "\" in " << hunt.seeds << " seeds";
  tally->Add(planted, hunt.failed.front());
}

std::string NameOf(const testing::TestParamInfo<Planted>& info) {
  return NameOfBug(info.param.bug);
}

INSTANTIATE_TEST_SUITE_P(All, PlantedBug, testing::ValuesIn(kPlanted), NameOf);

}  // namespace
}  // namespace weir
