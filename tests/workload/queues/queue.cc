// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/queues/queue.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "client/driver/admin.h"
#include "tests/checker/queues/queue_rules.h"
#include "tests/kafka/queues/share_group.h"
#include "tests/kafka/queues/topic_messages.h"
#include "tests/workload/coordinated/pipeline.h"
#include "tests/workload/queues/queue_clients.h"

namespace weir::workload {
namespace {

constexpr Duration kOperatorPause = std::chrono::milliseconds(200);
constexpr int kRewindMax = 50;
constexpr int kReplicationFactor = 3;

bool IsCompacted(const QueueShape& shape) {
  const auto policy = shape.topic_configs.find("cleanup.policy");
  return policy != shape.topic_configs.end() && policy->second == "compact";
}

// Replicas compact at different times, so an earlier leader may not have had these any more.
void DropSuperseded(std::map<Offset, checker::Message>& messages) {
  std::map<std::optional<std::string>, Offset> latest;
  for (const auto& [offset, message] : messages) latest[message.key] = offset;
  std::erase_if(messages, [&](const auto& each) { return latest[each.second.key] != each.first; });
}

}  // namespace

void ConfigureFastShareGroups(cluster::Cluster& cluster) {
  Configure(cluster, "cluster",
            {{"group.share.min.heartbeat.interval.ms", "300"},
             {"group.share.heartbeat.interval.ms", "300"},
             {"group.share.min.session.timeout.ms", "1500"},
             {"group.share.session.timeout.ms", "1500"},
             {"group.share.assignment.interval.ms", "200"},
             {"group.share.min.record.lock.duration.ms", "1000"}});
}

Queue::Queue(cluster::Cluster& cluster, QueueShape shape)
    : cluster_(cluster),
      shape_(std::move(shape)),
      stage_(cluster),
      topic_(TopicNamed(cluster, shape_.topic)) {
  ConfigureFastShareGroups(cluster);
  Configure(cluster, "groups/" + shape_.group, shape_.group_configs);
  stage_.history = {
      .group = shape_.group,
      .topic = shape_.topic,
      .config = metadata::ShareGroupConfigOf(cluster.metadata(), shape_.group),
      .keeps_records = !IsCompacted(shape_) && !shape_.topic_configs.contains("retention.ms")};
  for (const bool transacts : {false, true}) {
    const int seats = transacts ? shape_.transactional_producers : shape_.producers;
    if (seats == 0) continue;
    auto hire = [this, transacts](const std::string& seat) {
      return MakeQueueProducer(stage_, topic_, transacts ? std::optional(seat) : std::nullopt);
    };
    producers_.push_back(
        std::make_unique<Crew>(stage_, shape_.topic + "-producer", CrewShape{seats}, hire));
  }
  StartConsumers();
  const auto interval = shape_.reset_interval ? shape_.reset_interval : shape_.recreate_interval;
  if (interval) host::Spawn(Operate(*interval));
}

void Queue::StartConsumers() {
  auto hire = [this](const std::string&) { return MakeQueueConsumer(stage_); };
  consumers_ = std::make_unique<Crew>(stage_, shape_.group, shape_.consumers, hire);
}

host::Task<void> Queue::Operate(Duration interval) {
  while (true) {
    co_await operator_.Sleep(interval * operator_.Draw(50, 150) / 100);
    if (stage_.is_calm) co_return;
    is_operating_ = true;
    co_await (shape_.reset_interval ? ResetOffsets() : RecreateTopic());
    is_operating_ = false;
  }
}

// To any recent offset, also inside a batch or a transaction.
host::Task<void> Queue::ResetOffsets() {
  if (stage_.history.deliveries.empty()) co_return;
  consumers_.reset();
  std::map<PartitionId, Offset> offsets;
  for (PartitionIndex index; index.value() < topic_.partitions; ++index) {
    offsets[{TopicId(topic_.id), index}];
  }
  for (const checker::ShareDelivery& delivery : stage_.history.deliveries) {
    offsets[delivery.partition] = std::max(offsets[delivery.partition], delivery.offset);
  }
  for (auto& [partition, offset] : offsets) {
    offset = std::max(Offset(0), offset - operator_.Draw(0, kRewindMax));
  }
  while (
      !co_await kafka::queues::AlterShareOffsets(operator_, shape_.group, topic_.name, offsets)) {
    co_await operator_.Sleep(kOperatorPause);
  }
  stage_.history.resets.push_back(offsets);
  StartConsumers();
}

host::Task<void> Queue::RecreateTopic() {
  admin::v1::DeleteTopicRequest deletion;
  deletion.set_name("topics/" + topic_.name);
  admin::v1::CreateTopicRequest creation;
  creation.set_topic(topic_.name);
  creation.set_partition_count(topic_.partitions);
  creation.set_replication_factor(kReplicationFactor);
  for (const auto& [key, value] : shape_.topic_configs) {
    auto* config = creation.add_configs();
    config->set_key(key);
    config->set_value(value);
  }
  // An earlier attempt may have succeeded without a response.
  auto succeeds_or = [this](std::string reason, Callback<void(bool)> done) {
    return lifetime_.Bind([reason, done = std::move(done)](auto outcome) mutable {
      done(outcome || outcome.error().reason == reason);
    });
  };
  while (!co_await host::Await<bool>([&](auto done) {
    cluster_.admin().DeleteTopic(deletion,
                                 succeeds_or("UNKNOWN_TOPIC_OR_PARTITION", std::move(done)));
  })) {
    co_await operator_.Sleep(kOperatorPause);
  }
  do {
    co_await operator_.Sleep(kOperatorPause * operator_.Draw(0, 2));
  } while (!co_await host::Await<bool>([&](auto done) {
    cluster_.admin().CreateTopic(creation, succeeds_or("TOPIC_ALREADY_EXISTS", std::move(done)));
  }));
}

void Queue::End() {
  stage_.is_calm = true;
  producers_.clear();
}

void Queue::Drain(Duration within) {
  CHECK(stage_.is_calm) << "a queue that is still written to has no end";
  awaited_ = "the operator does not finish";
  host::Spawn(Audit());
  const bool is_drained = cluster_.world().RunUntil([this] { return awaited_.empty(); }, within);
  consumers_.reset();
  checker::CheckQueue(stage_.history, stage_.findings);
  if (!is_drained) stage_.findings.Add(checker::Checker::kProgress, shape_.group, ": ", awaited_);
}

host::Task<void> Queue::Audit() {
  while (is_operating_ || cluster_.active() == nullptr) co_await operator_.Sleep(kOperatorPause);
  topic_ = TopicNamed(cluster_, shape_.topic);
  std::map<PartitionId, checker::DrainedPartition> drained;
  for (PartitionIndex index; index.value() < topic_.partitions; ++index) {
    checker::DrainedPartition partition = co_await AwaitDrained(index);
    drained[{TopicId(topic_.id), index}] = std::move(partition);
  }
  checker::QueueHistory& history = stage_.history;
  if (const std::string& name = history.config.dead_letter_topic; !name.empty()) {
    awaited_ = "its dead letters cannot be read";
    const coordinated::Topic topic = TopicNamed(cluster_, name);
    for (PartitionIndex index; index.value() < topic.partitions; ++index) {
      const auto read = co_await kafka::queues::ReadPartition(operator_, topic, index, false);
      for (const auto& [offset, letter] : read.messages) history.dead_letters.push_back(letter);
    }
  }
  history.drained = std::move(drained);
  history.drained_at = operator_.now();
  awaited_.clear();
}

// The lag counts only if the log has not grown between the reads before and after it.
host::Task<checker::DrainedPartition> Queue::AwaitDrained(PartitionIndex partition) {
  const std::string name = "partition " + std::to_string(partition.value());
  awaited_ = name + " cannot be read or described";
  const checker::QueueHistory& history = stage_.history;
  std::optional<Offset> end;
  while (true) {
    const auto progress = co_await kafka::queues::DescribeShareOffset(operator_, shape_.group,
                                                                      topic_.name, partition);
    const Instant read_at = operator_.now();
    auto log = co_await kafka::queues::ReadPartition(operator_, topic_, partition,
                                                     history.config.reads_committed);
    if (std::exchange(end, log.high_watermark) != log.high_watermark || !progress) continue;
    const auto parked = std::ranges::count_if(log.messages, [&](const auto& record) {
      return record.first >= progress->start_offset &&
             history.sent.at(*record.second.value).due > operator_.now() + std::chrono::hours(1);
    });
    if (progress->lag == parked) {
      if (IsCompacted(shape_)) DropSuperseded(log.messages);
      co_return checker::DrainedPartition{std::move(log.messages), progress->start_offset, read_at};
    }
    awaited_ = name + " stays at offset " + std::to_string(progress->start_offset.value()) +
               " of " + std::to_string(end->value()) + " with a lag of " +
               std::to_string(progress->lag) + ", and " + std::to_string(parked) +
               " records are not due";
    co_await operator_.Sleep(2 * kOperatorPause);
  }
}

size_t Queue::confirmed() const {
  return std::ranges::count_if(stage_.history.deliveries, [](const auto& delivery) {
    const auto& acks = delivery.acknowledgements;
    return !acks.empty() && acks.back().outcome == checker::Acknowledgement::Outcome::kConfirmed;
  });
}

}  // namespace weir::workload
