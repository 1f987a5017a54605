// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_producers.h"

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/each_asked.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Active = std::vector<partition::ActiveProducer>;

void Respond(Call<DescribeProducersApi>& call, const std::vector<Answer<Active>>& answers) {
  DescribeProducersResponse response;
  auto answer = answers.begin();
  for (const auto& asked : call.request().topics) {
    auto& topic = response.topics.emplace_back();
    topic.name = asked.name;
    for (int32_t index : asked.partition_indexes) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = index;
      const Answer<Active>& active = *answer++;
      Tell(active, partition);
      if (!active) continue;
      for (const partition::ActiveProducer& each : *active) {
        partition.active_producers.push_back(
            {.producer_id = each.id.value(),
             .producer_epoch = each.epoch.value(),
             .last_sequence = each.last_sequence,
             .last_timestamp = each.last_timestamp.ms,
             // Coordinators are fenced by other means.
             .coordinator_epoch = -1,
             .current_txn_start_offset = each.transaction_first.value()});
      }
    }
  }
  call.Answer(response);
}

}  // namespace

void DescribeProducersApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeProducersApi>> call) {
  const auto all =
      PartitionsIn(call->request().topics, &DescribeProducersRequest::Topic::partition_indexes);
  auto twice =
      NamedTwice(all, [](const auto& each) { return std::pair(each.topic.name, each.partition); });
  auto ask = [&broker, call, all, twice = std::move(twice)](size_t place,
                                                            Callback<void(Answer<Active>)> done) {
    const auto& [asked, partition] = all[place];
    const auto allowed = RequestAccess(broker, *call).Topic(AclOperation::kRead, asked.name);
    if (!allowed) return done(std::unexpected(allowed.error()));
    if (twice.contains({asked.name, partition})) return done(RefuseTwice());
    auto id = FindPartition(broker.catalog->image(), asked.name, partition, -1);
    if (!id) return done(std::unexpected(id.error()));
    broker.records->Producers(call->caller(), *id, std::move(done));
  };
  Gather<Answer<Active>>(
      all.size(), std::move(ask),
      [call](const std::vector<Answer<Active>>& answers) { Respond(*call, answers); });
}

}  // namespace weir::kafka
