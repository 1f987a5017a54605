// SPDX-License-Identifier: Apache-2.0
// Transactional clients of a cluster that is backed up or restored.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "tests/cluster/restore_fixture.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::cluster {

using kafka::coordinated::Agent;
using kafka::coordinated::Transactor;
using KafkaTopic = kafka::coordinated::Topic;

inline constexpr PartitionIndex kOnly(0);

// A process with clients of Kafka's protocol.
class Clients {
 public:
  explicit Clients(Site& site)
      : site_(site), agent_(site.cluster.client_process().host(), site.cluster.kafka_bootstrap()) {}

  template <class T>
  T Run(host::Task<T> task) {
    std::optional<T> result;
    host::Spawn<T>(std::move(task), [&](T value) { result = std::move(value); });
    site_.cluster.world().RunUntil([&] { return result.has_value(); }, seconds(60));
    return result.value();
  }

  KafkaTopic TopicNamed(const std::string& name) {
    return {name, site_.cluster.metadata().TopicNamed(name)->id, 1};
  }
  Transactor& Start(const std::string& id) {
    Transactor& producer = producers_.emplace_back(agent_, id, seconds(600));
    host::Spawn(producer.Init());
    EXPECT_TRUE(site_.cluster.world().RunUntil([&] { return producer.is_ready(); }, seconds(60)));
    return producer;
  }
  void Write(Transactor& producer, const std::string& topic, const std::string& value) {
    EXPECT_TRUE(Run(producer.Produce(TopicNamed(topic), kOnly, {{value, value}})));
  }

  Values ReadCommitted(const std::string& topic) {
    Values values;
    Offset next(0);
    for (int attempt = 0; attempt < 1000; ++attempt) {
      const auto fetched = Run(FetchCommitted(agent_, TopicNamed(topic), kOnly, next));
      if (!fetched) continue;
      for (const auto& [offset, value] : fetched->values) values.push_back(value);
      next = fetched->next;
      if (next >= fetched->high_watermark) return values;
    }
    ADD_FAILURE() << topic << " cannot be read beyond offset " << next;
    return values;
  }

 private:
  Site& site_;
  Agent agent_;
  std::deque<Transactor> producers_;
};

}  // namespace weir::cluster
