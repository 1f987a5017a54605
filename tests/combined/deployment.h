// SPDX-License-Identifier: Apache-2.0
// All that one seed runs: the bucket, the current cluster with its topics and applications, and the
// history. Each call runs the world until it is done, or notes that the run has stalled.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/metadata/topic_config.h"
#include "tests/combined/clients/applications.h"
#include "tests/combined/clients/group_watch.h"
#include "tests/combined/plan.h"
#include "tests/combined/site.h"

namespace weir::combined {

inline constexpr std::chrono::milliseconds kLossWindow{1000};
inline constexpr std::chrono::milliseconds kTombstoneTime{2000};

// Of the events, as the admin API names it.
inline std::string NameOfPartition(PartitionIndex index) {
  return std::string("topics/") + kEvents + "/partitions/" + std::to_string(index.value());
}

class Deployment {
 public:
  // `tell` hears the story of the run, line by line. With `traces`, so does each event.
  Deployment(uint64_t seed, Plan plan, std::function<void(const std::string&)> tell, bool traces);
  ~Deployment();

  // Creates the cluster, the topics, the queue and the route, and starts the applications.
  void Install();
  // Loses the cluster with all of its disks, and boots an empty one on the same bucket.
  void ReplaceCluster();
  // An empty second cluster in the same world. It is lost when the first is replaced.
  void BootStandby();
  // Once the standby has the orders.
  void WatchGroups();
  // Crashes the applications. From now on, the site is the other of the two clusters.
  void SwitchSites();
  // A new id of the standby, which has the events. Nothing if the run has stalled.
  std::optional<ProducerId> TakeStandbyProducerId();
  void WriteAsNewProducer(ProducerId producer);
  void CreateEvents();
  // Grants the applications their rights, lets the queue find its topic, and starts them.
  void StartApplications();
  void CrashApplications() { applications_.reset(); }
  // Looks up the topics, and notes in the history which retention and compaction apply since `at`.
  void Describe(WallTime at);

  // Notes in the history that the queue is not ordered by key, or else what the metadata says.
  void EndKeyOrder();
  void NoteKeyOrder();

  const Plan& plan() const { return plan_; }
  sim::Chance& chance() { return chance_; }
  History& history() { return history_; }
  // The one that the applications use.
  Site& site() { return *site_; }
  // Null while there is only one.
  Site* other_site() { return site_ == primary_.get() ? standby_.get() : primary_.get(); }
  // What made processes of either cluster end by themselves.
  std::vector<std::string> failures();
  Workload& workload() { return *workload_; }
  Applications& applications() { return applications_.value(); }
  WallTime now() { return site_->now(); }
  WallTime installed_at() const { return installed_at_; }
  metadata::TopicConfig events_config();
  std::set<Feature> FeaturesInUse();
  PartitionIndex DrawPartition();
  std::string DrawFrom(std::initializer_list<const char*> values);
  void RunBetween(int least_ms, int most_ms);

  void Tell(const std::string& line);
  // Of the events topic. False if it is refused, because the settings contradict each other.
  bool Configure(const Settings& settings);
  bool Reassign(PartitionIndex partition, const std::vector<NodeId>& replicas);
  bool ElectPreferred(PartitionIndex partition);

  // The first of these that fails is the run's stall. Each returns whether it held.
  bool Require(bool holds, const std::string& what);
  template <class Response>
  bool Require(const client::Outcome<Response>& outcome, const std::string& what) {
    return outcome || Require(false, what + ": " + outcome.error().message);
  }
  bool Heal();
  const std::optional<std::string>& stall() const { return stall_; }

 private:
  void Boot(SiteShape shape, std::optional<WallTime> start);
  void ConfigureCoordinators(Site& site);
  bool IsCompactedAtOtherSite();
  void CreateTopic(const std::string& name, int partitions, int replicas, const Settings& settings);
  void CreateQueue();
  void CreateRoute();
  void GrantRights();
  bool HasQueueBegun();

  const Plan plan_;
  const std::function<void(const std::string&)> tell_;
  const bool traces_;
  sim::Chance chance_;
  std::shared_ptr<sim::SimBucket> bucket_;
  const Duration bucket_latency_;
  History history_;
  std::optional<std::string> stall_;
  WallTime booted_at_;
  WallTime installed_at_;
  std::unique_ptr<Site> primary_;
  std::unique_ptr<Site> standby_;
  Site* site_ = nullptr;
  std::optional<GroupWatch> group_watch_;
  std::optional<Workload> workload_;
  std::optional<Applications> applications_;
};

}  // namespace weir::combined
