// SPDX-License-Identifier: Apache-2.0
// Later versions than 3 are for Kafka's brokers among themselves.
#include "storage/kafka/schema/add_partitions_to_txn.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/leaders.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsFenced = 2;

// `known` says it of each partition.
void Respond(Call<AddPartitionsToTxnApi>& call, const std::vector<bool>& known, int16_t code) {
  constexpr auto kUnknown = static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition);
  AddPartitionsToTxnResponse response;
  auto is_known = known.begin();
  for (const auto& [name, indexes] : call.request().v3_and_below_topics) {
    auto& results = response.results_by_topic_v3_and_below.emplace_back(name).results_by_partition;
    for (int32_t index : indexes) results.push_back({index, *is_known++ ? code : kUnknown});
  }
  call.Answer(response);
}

}  // namespace

void AddPartitionsToTxnApi::Serve(Broker& broker,
                                  std::shared_ptr<Call<AddPartitionsToTxnApi>> call) {
  const AddPartitionsToTxnRequest& request = call->request();
  txn::Enlist enlist{{ProducerId(request.v3_and_below_producer_id),
                      ProducerEpoch(request.v3_and_below_producer_epoch)}};
  std::vector<bool> known;
  for (const auto& [name, indexes] : request.v3_and_below_topics) {
    const metadata::Image& image = broker.catalog->image();
    const TopicId topic = TopicNamed(image, name).value_or(TopicId());
    const bool is_internal = metadata::IsInternalTopic(name);
    for (int32_t index : indexes) {
      enlist.partitions.push_back({topic, PartitionIndex(index)});
      known.push_back(!is_internal && image.partitions.Contains(enlist.partitions.back()));
    }
  }
  if (std::ranges::count(known, false) > 0) {
    return Respond(*call, known, static_cast<int16_t>(ErrorCode::kOperationNotAttempted));
  }
  auto respond = [call, known = std::move(known)](const Answer<coordinator::Done>& enlisted) {
    Respond(*call, known, CodeForProducer(enlisted, call->version() >= kKnowsFenced));
  };
  broker.coordinators->Ask(request.v3_and_below_transactional_id, std::move(enlist),
                           std::move(respond));
}

}  // namespace weir::kafka
