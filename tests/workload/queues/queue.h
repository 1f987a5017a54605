// SPDX-License-Identifier: Apache-2.0
// A topic that is used as a queue: its producers, the share group that reads it, and an operator
// who resets the group or recreates the topic. The cluster outlives this, and nobody else writes to
// the topic or to its dead letter topic.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/workload/coordinated/crew.h"
#include "tests/workload/queues/queue_stage.h"

namespace weir::workload {

struct QueueShape {
  std::string group;
  std::string topic;
  std::map<std::string, std::string> group_configs;
  std::map<std::string, std::string> topic_configs;
  CrewShape consumers;
  int producers = 1;
  int transactional_producers = 0;
  // At most one of these. A topic that is recreated has no transactional producers.
  std::optional<Duration> reset_interval;
  std::optional<Duration> recreate_interval;
};

// Lets share groups use the short sessions and locks of a simulated minute.
void ConfigureFastShareGroups(cluster::Cluster& cluster);

class Queue {
 public:
  Queue(cluster::Cluster& cluster, QueueShape shape);

  // Called after every event of the world.
  void Look() { stage_.MeasureClocks(); }
  // The producers vanish, and the consumers accept what they get.
  void End();
  // After End: runs the world until the group has finished every record that is due, and checks
  // the history. No client is left then.
  void Drain(Duration within);

  const checker::Findings& findings() const { return stage_.findings; }
  // Empty if there is none.
  const std::string& dead_letter_topic() const { return stage_.history.config.dead_letter_topic; }
  size_t sent() const { return stage_.history.sent.size(); }
  size_t confirmed() const;

 private:
  void StartConsumers();
  host::Task<void> Operate(Duration interval);
  host::Task<void> ResetOffsets();
  host::Task<void> RecreateTopic();
  host::Task<void> Audit();
  host::Task<checker::DrainedPartition> AwaitDrained(PartitionIndex partition);

  cluster::Cluster& cluster_;
  const QueueShape shape_;
  QueueStage stage_;
  coordinated::Topic topic_;
  std::vector<std::unique_ptr<Crew>> producers_;
  std::unique_ptr<Crew> consumers_;
  Witness operator_{stage_};
  bool is_operating_ = false;
  // What the audit waits for, in words. Empty once it is over.
  std::string awaited_;
  Lifetime lifetime_;
};

}  // namespace weir::workload
