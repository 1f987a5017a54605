// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/hanging_transactions.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/base/excerpt.h"
#include "proto/node/coordination.pb.h"

namespace weir::coordinator {
namespace {

using node::v1::FindProducersRequest;
using node::v1::FindProducersResponse;

// The id is only shown to people, and may have 32 KiB.
constexpr size_t kTransactionalIdBytesMax = 200;

std::map<NodeId, FindProducersRequest> RequestsFor(const metadata::Image& image,
                                                   const std::vector<OpenTransaction>& open) {
  std::map<NodeId, FindProducersRequest> requests;
  const TopicId* topic = image.topic_ids.Find(metadata::kTransactionsTopic);
  if (topic == nullptr || open.empty()) return requests;
  image.ForEachPartition(*topic, [&](const PartitionId& id, const metadata::Partition& partition) {
    node::v1::LedPartition* led = requests[partition.leader].add_partitions();
    partition::PutId(id, led);
    led->set_leader_epoch(partition.leader_epoch.value());
  });
  std::set<int64_t> producers;
  for (const OpenTransaction& each : open) producers.insert(each.producer.id.value());
  for (auto& [node, request] : requests) {
    request.mutable_producer_ids()->Add(producers.begin(), producers.end());
  }
  return requests;
}

bool WillGetMarker(const FindProducersResponse::Producer& producer, const PartitionId& id,
                   const metadata::Image& image) {
  return std::ranges::any_of(producer.partitions(), [&](const auto& each) {
    return TopicPartition{each.topic(), each.partition()}.IdIn(image) == id;
  });
}

// A coordinator of an earlier epoch than the caller knows may lack the transaction in question.
host::Task<Answer<txn::State>> ReadState(Desk* desk, node::v1::LedPartition led) {
  co_return co_await host::Await<Answer<txn::State>>([&](auto done) {
    Told<txn::Outcome> told = [epoch = led.leader_epoch(), done = std::move(done)](
                                  Answer<txn::Outcome> answer, machine::Position at) mutable {
      if (!answer) return done(std::unexpected(answer.error()));
      if (at.epoch >= epoch) return done(std::get<txn::State>(*std::move(answer)));
      done(Refuse(ErrorCode::kCoordinatorLoadInProgress, "the coordinator is changing; try again"));
    };
    desk->Submit(partition::IdOf(led).value_or(PartitionId()), "", txn::List{}, std::move(told));
  });
}

void AddProducer(ProducerId producer, const std::string& id, const txn::Transaction& transaction,
                 FindProducersResponse& response) {
  FindProducersResponse::Producer* out = response.add_producers();
  out->set_producer_id(producer.value());
  out->set_transactional_id(Excerpt(id, kTransactionalIdBytesMax));
  // Markers carry the current producer id, and end nothing that the previous one left open.
  if (producer != transaction.producer.id) return;
  for (const auto& [topic, index] : transaction.partitions) {
    FindProducersResponse::Partition* partition = out->add_partitions();
    partition->set_topic(topic);
    partition->set_partition(index);
  }
}

}  // namespace

host::Task<Answer<std::vector<HangingTransaction>>> FindHanging(Peers* peers,
                                                                std::vector<OpenTransaction> open) {
  std::vector<host::Task<Answer<FindProducersResponse>>> calls;
  for (auto& [node, request] : RequestsFor(peers->image(), open)) {
    calls.push_back(peers->Ask(node, node::v1::Coordination::kFindProducers, std::move(request)));
  }
  const auto responses = co_await host::All(std::move(calls));
  std::map<ProducerId, FindProducersResponse::Producer> known;
  for (const auto& response : responses) {
    if (!response) {
      co_return Refuse(
          ErrorCode::kCoordinatorNotAvailable,
          "not every transaction coordinator has answered: " + response.error().message);
    }
    for (const auto& each : response->producers()) known[ProducerId(each.producer_id())] = each;
  }
  std::vector<HangingTransaction> hanging;
  for (const OpenTransaction& each : open) {
    const FindProducersResponse::Producer& producer = known[each.producer.id];
    if (WillGetMarker(producer, each.partition, peers->image())) continue;
    hanging.push_back({each, producer.transactional_id()});
  }
  co_return hanging;
}

host::Task<Answer<FindProducersResponse>> FindProducers(Desk* desk, FindProducersRequest request) {
  const std::set<int64_t> wanted(request.producer_ids().begin(), request.producer_ids().end());
  FindProducersResponse response;
  for (const node::v1::LedPartition& led : request.partitions()) {
    const auto state = co_await ReadState(desk, led);
    if (!state) co_return std::unexpected(state.error());
    for (const auto& [id, transaction] : *state) {
      for (const ProducerId producer : {transaction.producer.id, transaction.previous_id}) {
        if (wanted.contains(producer.value())) AddProducer(producer, id, transaction, response);
      }
    }
  }
  co_return response;
}

}  // namespace weir::coordinator
