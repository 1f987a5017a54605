// SPDX-License-Identifier: Apache-2.0
// Later versions than 3 are for Kafka's brokers among themselves.
#include "storage/kafka/schema/add_partitions_to_txn.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/leaders.h"

namespace weir::kafka {
namespace {

constexpr int kKnowsFenced = 2;

// `errors` has one for each partition. Those without an error of their own get `code`.
void Respond(Call<AddPartitionsToTxnApi>& call, const std::vector<int16_t>& errors, int16_t code) {
  AddPartitionsToTxnResponse response;
  auto error = errors.begin();
  for (const auto& [name, indexes] : call.request().v3_and_below_topics) {
    auto& results = response.results_by_topic_v3_and_below.emplace_back(name).results_by_partition;
    for (int32_t index : indexes) {
      const int16_t own = *error++;
      results.push_back({index, own != 0 ? own : code});
    }
  }
  call.Answer(response);
}

// As in Kafka, no ACL lets a client add an internal topic.
Answer<void> AuthorizeAdding(const Broker& broker, const RequestAccess& access,
                             std::string_view topic) {
  if (!metadata::IsInternalTopic(topic)) return access.Topic(AclOperation::kWrite, topic);
  return Refuse(broker.access->is_enforcing() ? ErrorCode::kTopicAuthorizationFailed
                                              : ErrorCode::kUnknownTopicOrPartition,
                "only coordinators write to internal topics");
}

}  // namespace

void AddPartitionsToTxnApi::Serve(Broker& broker,
                                  std::shared_ptr<Call<AddPartitionsToTxnApi>> call) {
  const AddPartitionsToTxnRequest& request = call->request();
  txn::Enlist enlist{{ProducerId(request.v3_and_below_producer_id),
                      ProducerEpoch(request.v3_and_below_producer_epoch)}};
  constexpr auto kUnknown = static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition);
  const RequestAccess access(broker, *call);
  const auto transaction =
      access.TransactionalId(AclOperation::kWrite, request.v3_and_below_transactional_id);
  std::vector<int16_t> errors;
  for (const auto& [name, indexes] : request.v3_and_below_topics) {
    const metadata::Image& image = broker.catalog->image();
    const TopicId topic = TopicNamed(image, name).value_or(TopicId());
    const auto allowed = transaction ? AuthorizeAdding(broker, access, name) : transaction;
    for (int32_t index : indexes) {
      enlist.partitions.push_back({topic, PartitionIndex(index)});
      const bool is_unknown = allowed && !image.partitions.Contains(enlist.partitions.back());
      errors.push_back(is_unknown ? kUnknown : CodeOf(allowed));
    }
  }
  if (!transaction || std::ranges::any_of(errors, std::identity())) {
    return Respond(*call, errors, static_cast<int16_t>(ErrorCode::kOperationNotAttempted));
  }
  auto respond = [call, errors = std::move(errors)](const Answer<coordinator::Done>& enlisted) {
    Respond(*call, errors, CodeForProducer(enlisted, call->version() >= kKnowsFenced));
  };
  broker.coordinators->Ask(request.v3_and_below_transactional_id, std::move(enlist),
                           std::move(respond));
}

}  // namespace weir::kafka
