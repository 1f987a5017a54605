// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/coordinated/pipeline.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "client/driver/admin.h"
#include "common/metadata/image.h"
#include "tests/cluster/consenting_call.h"

namespace weir::workload {
namespace {

using checker::Checker;
using coordinated::GroupProtocol;
using coordinated::Topic;
using host::Task;
using std::chrono::milliseconds;

constexpr Duration kHeardByAll = milliseconds(100);
constexpr Duration kAuditPause = milliseconds(100);

}  // namespace

Topic TopicNamed(cluster::Cluster& cluster, const std::string& name) {
  const metadata::Topic* topic = cluster.metadata().TopicNamed(name);
  CHECK(topic != nullptr) << "there is no topic " << name;
  return {name, topic->id, cluster.metadata().PartitionCount(topic->id)};
}

void Configure(cluster::Cluster& cluster, const std::string& of,
               const std::map<std::string, std::string>& configs) {
  admin::v1::UpdateConfigsRequest request;
  request.set_name("configs/" + of);
  for (const auto& [key, value] : configs) {
    auto* config = request.add_set();
    config->set_key(key);
    config->set_value(value);
  }
  bool is_answered = false;
  cluster::CallWithConsent<admin::v1::UpdateConfigsResponse>(
      cluster.admin(), "Configs/UpdateConfigs", request, [&](auto answer) {
        CHECK(answer) << answer.error().message;
        is_answered = true;
      });
  CHECK(cluster.world().RunUntil([&] { return is_answered; }));
  cluster.world().RunFor(kHeardByAll);
}

Pipeline::Pipeline(cluster::Cluster& cluster)
    : cluster_(cluster), stage_{cluster.client_process().host(), cluster.kafka_bootstrap()} {
  const coordinated::MemberConfig member;
  const std::string session = std::to_string(coordinated::MillisecondsOf(member.session_timeout));
  const std::string beat = std::to_string(coordinated::MillisecondsOf(member.heartbeat_interval));
  Configure(cluster, "cluster",
            {{"group.min.session.timeout.ms", session},
             {"group.consumer.session.timeout.ms", session},
             {"group.consumer.heartbeat.interval.ms", beat}});
}

Pipeline::~Pipeline() = default;

void Pipeline::AddWriters(const std::string& topic, CrewShape shape) {
  auto hire = [this, into = AddTopic(topic)](const std::string& seat) {
    return MakeWriter(stage_, seat, into);
  };
  writers_.push_back(std::make_unique<Crew>(stage_, topic + "-writer", shape, hire));
}

void Pipeline::AddGroup(GroupShape shape) {
  const Topic topic = TopicNamed(cluster_, shape.topic);
  const auto into = shape.into.transform([this](const auto& name) { return AddTopic(name); });
  auto hire = [this, shape, topic, into](const std::string& seat) {
    const Membership membership = DrawMembership(shape, topic, seat);
    return into ? MakeCopier(stage_, membership, seat, *into) : MakeSubscriber(stage_, membership);
  };
  readers_.push_back(std::make_unique<Crew>(stage_, shape.name, shape.crew, hire));
  groups_.push_back(std::move(shape));
}

Topic Pipeline::AddTopic(const std::string& name) {
  const Topic topic = topics_.emplace_back(TopicNamed(cluster_, name));
  auto hire = [this, topic](const std::string&) { return MakeBrowser(stage_, topic); };
  readers_.push_back(
      std::make_unique<Crew>(stage_, name + "-browser", CrewShape{.seats = 1}, hire));
  return topic;
}

Membership Pipeline::DrawMembership(const GroupShape& shape, const Topic& topic,
                                    const std::string& seat) {
  sim::Chance& chance = cluster_.world().chance();
  const GroupProtocol drawn = chance.Coin() ? GroupProtocol::kClassic : GroupProtocol::kConsumer;
  return {.config = {.group = shape.name,
                     .topic = topic,
                     .protocol = shape.protocol.value_or(drawn),
                     .instance = chance.Coin() ? std::optional(seat) : std::nullopt},
          .may_repeat_generations = !shape.protocol};
}

void Pipeline::End() {
  stage_.is_calm = true;
  writers_.clear();
}

void Pipeline::Drain(Duration within) {
  CHECK(stage_.is_calm) << "a pipeline that is still written to has no end";
  host::Spawn(Audit());
  if (!cluster_.world().RunUntil([this] { return !awaited_; }, within)) {
    stage_.findings.Add(Checker::kProgress, awaited_->first, ": ", awaited_->second);
  }
  readers_.clear();
}

Task<void> Pipeline::Audit() {
  for (const Topic& topic : topics_) {
    for (PartitionIndex partition; partition.value() < topic.partitions; ++partition) {
      const Offset end = co_await ReadToTheEnd(topic, partition);
      for (const GroupShape& group : groups_) {
        if (group.topic == topic.name) co_await AwaitGroup(group.name, topic, partition, end);
      }
    }
  }
  for (const GroupShape& group : groups_) {
    if (group.into) stage_.transactions.ExpectCopied(group.topic);
  }
  awaited_.reset();
}

Task<Offset> Pipeline::ReadToTheEnd(Topic topic, PartitionIndex partition) {
  const checker::Place place{topic.name, partition};
  for (Offset next, end;;) {
    awaited_ = {place, "committed reads hang at " + std::to_string(next.value())};
    const auto fetched = co_await auditor_.Read(topic, partition, next);
    if (!fetched) continue;
    if (!fetched->values.empty()) end = fetched->values.rbegin()->first + 1;
    if (fetched->next == next) co_await auditor_.Sleep(kAuditPause);
    next = fetched->next;
    if (next >= std::max(fetched->high_watermark, stage_.transactions.EndOf(place))) co_return end;
  }
}

Task<void> Pipeline::AwaitGroup(std::string group, Topic topic, PartitionIndex partition,
                                Offset end) {
  awaited_ = {{group, partition}, "no stable offset reaches " + std::to_string(end.value())};
  while (co_await auditor_.Recall(group, topic, partition) < end)
    co_await auditor_.Sleep(kAuditPause);
}

}  // namespace weir::workload
