// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/access_rules.h"

#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/access/grpc/rules/rule_kinds.h"
#include "proto/admin/queues.pb.h"
#include "proto/node/node_queues.pb.h"

namespace weir::queues {
namespace {

using access::Requirement;
using access::Requirements;
using security::Identity;
using security::Operation;
using security::Resource;

Requirement OnQueue(std::string_view name, Operation operation) {
  constexpr std::string_view kPrefix = "queues/";
  if (name.starts_with(kPrefix)) name.remove_prefix(kPrefix.size());
  return Requirement::On(Resource::Group(name), operation);
}

// As Kafka's ShareFetch and ShareAcknowledge.
template <class Request>
Answer<Requirements> ReadQueueAndTopic(const Bytes& bytes) {
  return access::rules::Parsed<Request>(bytes, [](const Request& request) {
    return Requirements{OnQueue(request.name(), Operation::kRead),
                        Requirement::On(Resource::Topic(request.topic()), Operation::kRead)};
  });
}

Answer<Requirements> GetQueue(const Bytes& bytes, const Identity&) {
  return access::rules::Parsed<admin::v1::GetQueueRequest>(bytes, [](const auto& request) {
    return Requirements{OnQueue(request.name(), Operation::kDescribe)};
  });
}

Answer<Requirements> ReceiveRecords(const Bytes& bytes, const Identity&) {
  return ReadQueueAndTopic<admin::v1::ReceiveRecordsRequest>(bytes);
}

Answer<Requirements> AcknowledgeRecords(const Bytes& bytes, const Identity&) {
  return ReadQueueAndTopic<admin::v1::AcknowledgeRecordsRequest>(bytes);
}

// As Kafka's AlterShareGroupOffsets. If the request names no topic, the method checks the queue's.
Answer<Requirements> PurgeQueue(const Bytes& bytes, const Identity&) {
  return access::rules::Parsed<admin::v1::PurgeQueueRequest>(bytes, [](const auto& request) {
    Requirements requirements = {OnQueue(request.name(), Operation::kRead)};
    for (const std::string& topic : request.topics()) {
      requirements.push_back(Requirement::On(Resource::Topic(topic), Operation::kRead));
    }
    return requirements;
  });
}

// The method checks the dead-letter topic and the queue's topics.
Answer<Requirements> RedriveQueue(const Bytes& bytes, const Identity&) {
  return access::rules::Parsed<admin::v1::RedriveQueueRequest>(bytes, [](const auto& request) {
    return Requirements{OnQueue(request.name(), Operation::kRead)};
  });
}

constexpr std::pair<std::string_view, access::MethodRule> kRules[] = {
    {admin::v1::Queues::kListQueues, access::kCheckedPerItem},
    {admin::v1::Queues::kGetQueue, access::Clients(GetQueue)},
    {admin::v1::Queues::kReceiveRecords, {.clients = ReceiveRecords, .is_long_poll = true}},
    {admin::v1::Queues::kAcknowledgeRecords, access::Clients(AcknowledgeRecords)},
    {admin::v1::Queues::kPurgeQueue, access::Clients(PurgeQueue)},
    {admin::v1::Queues::kRedriveQueue, access::Clients(RedriveQueue)},
    {node::v1::NodeQueues::kListShareGroups, access::kNodes},
    {node::v1::NodeQueues::kMeasureQueues, access::kNodes},
    {node::v1::NodeQueues::kRedrive, access::kNodes},
    {node::v1::NodeQueues::kAcquire, access::kNodes},
    {node::v1::NodeQueues::kCancelAcquire, access::kNodes},
    {node::v1::NodeQueues::kReturnRecords, access::kNodes},
    {node::v1::NodeQueues::kAcknowledge, access::kNodes},
    {node::v1::NodeQueues::kPurge, access::kNodes},
    {node::v1::NodeQueues::kGetLeaderViews, access::kNodes},
    {node::v1::NodeQueues::kWakeSharePartitions, access::kNodes},
    {node::v1::NodeQueues::kReadDeadLetters, access::kNodes},
};

}  // namespace

access::RuleTable AccessRules() { return kRules; }

}  // namespace weir::queues
