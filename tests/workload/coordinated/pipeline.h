// SPDX-License-Identifier: Apache-2.0
// Topics that are written in transactions, and groups that read them or copy one into the next.
// Their clients come, leave, vanish, and are replaced while they still run. The cluster outlives
// this; nobody else writes to these topics.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/cluster/cluster.h"
#include "tests/workload/coordinated/actors.h"
#include "tests/workload/coordinated/crew.h"

namespace weir::workload {

struct GroupShape {
  std::string name;
  std::string topic;
  // Where it copies what it reads, if anywhere. One group at most copies a topic.
  std::optional<std::string> into;
  // None: each member draws its own.
  std::optional<coordinated::GroupProtocol> protocol;
  CrewShape crew;
};

// Of a topic that the active controller knows.
coordinated::Topic TopicNamed(cluster::Cluster& cluster, const std::string& name);
// Of "cluster" or "topics/orders", while nothing fails. Runs the world until the nodes have them.
void Configure(cluster::Cluster& cluster, const std::string& of,
               const std::map<std::string, std::string>& configs);

class Pipeline {
 public:
  // Configures the coordinators for the pace of its clients.
  explicit Pipeline(cluster::Cluster& cluster);
  ~Pipeline();

  // A topic is written, or copied into, before a group is added that reads it.
  void AddWriters(const std::string& topic, CrewShape shape);
  void AddGroup(GroupShape shape);
  void AllowCompaction(const std::string& topic) { stage_.transactions.AllowCompaction(topic); }

  // The writers vanish, and the groups go on undisturbed.
  void End();
  // After End: runs the world until no transaction is open and every group has come to its end, and
  // reads all once more. No client is left then.
  void Drain(Duration within);

  const Stage& stage() const { return stage_; }

 private:
  coordinated::Topic AddTopic(const std::string& name);
  Membership DrawMembership(const GroupShape& shape, const coordinated::Topic& topic,
                            const std::string& seat);
  host::Task<void> Audit();
  // One past the last committed record.
  host::Task<Offset> ReadToTheEnd(coordinated::Topic topic, PartitionIndex partition);
  host::Task<void> AwaitGroup(std::string group, coordinated::Topic topic, PartitionIndex partition,
                              Offset end);

  cluster::Cluster& cluster_;
  Stage stage_;
  // Upstream first.
  std::vector<coordinated::Topic> topics_;
  std::vector<GroupShape> groups_;
  std::vector<std::unique_ptr<Crew>> writers_;
  std::vector<std::unique_ptr<Crew>> readers_;
  Witness auditor_{stage_};
  // What the audit waits for, in words; none once it is over.
  std::optional<std::pair<checker::Place, std::string>> awaited_;
};

}  // namespace weir::workload
