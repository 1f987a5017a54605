// SPDX-License-Identifier: Apache-2.0
// What the requests of groups and transactions have in common.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/desk.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/each_asked.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

namespace group = coordinator::group;
namespace txn = coordinator::txn;

template <class T>
int16_t CodeOf(const Answer<T>& answer) {
  return static_cast<int16_t>(answer ? ErrorCode::kNone : answer.error().code);
}

// Of one item of a command.
inline int16_t CodeOf(const Answer<group::Verdicts>& verdicts, size_t place) {
  return verdicts ? static_cast<int16_t>(verdicts->at(place)) : CodeOf(verdicts);
}

// For a client that may not know PRODUCER_FENCED.
template <class T>
int16_t CodeForProducer(const Answer<T>& answer, bool knows_fenced) {
  const bool is_unheard =
      !answer && answer.error().code == ErrorCode::kProducerFenced && !knows_fenced;
  return is_unheard ? static_cast<int16_t>(ErrorCode::kInvalidProducerEpoch) : CodeOf(answer);
}

inline std::optional<std::string> Owned(std::optional<std::string_view> text) {
  return std::optional<std::string>(text);
}

template <class Request>
group::Claim ClaimOf(const Request& request, int32_t epoch) {
  return {std::string(request.member_id), Owned(request.group_instance_id), epoch};
}

template <class Request>
records::ProducerLife ProducerOf(const Request& request) {
  return {ProducerId(request.producer_id), ProducerEpoch(request.producer_epoch)};
}

// Kafka's tools show a host as Java writes it.
inline group::Client ClientOf(const host::Caller& caller) {
  return {caller.client_id, "/" + caller.address.substr(0, caller.address.rfind(':'))};
}

// Asks the coordinator of a group or a transactional id, if the caller may perform `operation` on
// it. A denial comes within the call.
template <class Command>
void AskIfAllowed(Broker& broker, const RequestAccess& access, AclOperation operation,
                  std::string_view key, Command command, coordinator::Hearer<Command> done) {
  const Answer<void> allowed = coordinator::OfGroups<Command>
                                   ? access.Group(operation, key)
                                   : access.TransactionalId(operation, key);
  if (!allowed) return done(std::unexpected(allowed.error()));
  broker.coordinators->Ask(key, std::move(command), std::move(done));
}

// WRITE on the transactional id, and READ on the group whose offsets the transaction commits.
template <class Request>
Answer<void> AuthorizeOffsetsInTransaction(const RequestAccess& access, const Request& request) {
  auto allowed = access.TransactionalId(AclOperation::kWrite, request.transactional_id);
  return allowed ? access.Group(AclOperation::kRead, request.group_id) : allowed;
}

// The same command for each of `keys`, which live until `done`, as the request does.
template <class Command>
void AskEach(Broker& broker, const RequestAccess& access, AclOperation operation,
             const std::vector<std::string_view>& keys,
             Callback<void(std::vector<Answer<typename Command::Outcome>>)> done) {
  auto ask = [&broker, access, operation, &keys, repeats = RepeatLimit<std::string_view>()](
                 size_t place, auto told) mutable {
    if (auto may = repeats.Count(keys[place]); !may) return told(std::unexpected(may.error()));
    AskIfAllowed(broker, access, operation, keys[place], Command{}, std::move(told));
  };
  constexpr size_t kAtOnce = 100;
  Gather<Answer<typename Command::Outcome>>(keys.size(), std::move(ask), std::move(done), kAtOnce);
}

// The same for each coordinator of this node.
template <class Command>
void AskAll(Broker& broker, Callback<void(std::vector<Answer<typename Command::Outcome>>)> done) {
  const metadata::Image& image = broker.catalog->image();
  std::vector<PartitionId> led;
  if (const TopicId* topic = image.topic_ids.Find(coordinator::kTopicOf<Command>)) {
    image.ForEachPartition(*topic, [&](const PartitionId& id, const metadata::Partition& each) {
      if (each.leader == broker.self) led.push_back(id);
    });
  }
  auto ask = [&broker, led](size_t place, auto told) {
    broker.coordinators->AskAt(led[place], "", Command{}, std::move(told));
  };
  Gather<Answer<typename Command::Outcome>>(led.size(), std::move(ask), std::move(done));
}

}  // namespace weir::kafka
