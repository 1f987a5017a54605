// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/client_rules.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/codec/message.h"
#include "common/codec/payload.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/records.pb.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/admin/statistics.pb.h"
#include "proto/admin/tiering.pb.h"
#include "proto/log/log.pb.h"

namespace weir::access::rules {
namespace {

using security::Identity;
using security::Operation;
using security::Resource;
using security::ResourceType;

std::unexpected<Refusal> Malformed(const google::protobuf::MessageLite& request) {
  return Refuse(ErrorCode::kInvalidRequest, "the request is no valid " + request.GetTypeName());
}

// Parses a Request, and returns `rule(request)`.
template <class Request, class Rule>
Answer<Requirements> Parsed(const Bytes& bytes, Rule rule) {
  Request request;
  if (!codec::ParseMessage(bytes.view(), &request)) return Malformed(request);
  return rule(request);
}

// A name without its prefix is authorized as it stands. The method then refuses it, and explains.
Resource ResourceNamed(ResourceType type, std::string_view name) {
  const std::string_view prefix = type == ResourceType::kTopic   ? "topics/"
                                  : type == ResourceType::kGroup ? "groups/"
                                                                 : "transactions/";
  return {type, name.starts_with(prefix) ? name.substr(prefix.size()) : name};
}

template <class Request>
Answer<Requirements> ByName(const Bytes& bytes, ResourceType type, Operation operation) {
  return Parsed<Request>(bytes, [&](const Request& request) {
    return Requirements{Requirement::On(ResourceNamed(type, request.name()), operation)};
  });
}

Answer<Requirements> OnTopicId(const std::string& topic_id, Operation operation) {
  if (const auto id = TopicId::FromBytes(topic_id)) {
    return Requirements{Requirement::OnTopic(*id, operation)};
  }
  return Refuse(ErrorCode::kInvalidRequest, "topic_id must be 16 bytes, as Locate gives them; " +
                                                std::to_string(topic_id.size()) + " came");
}

template <class Request>
Answer<Requirements> ByTopicId(const Bytes& bytes, Operation operation) {
  return Parsed<Request>(
      bytes, [&](const Request& request) { return OnTopicId(request.topic_id(), operation); });
}

Resource ConfigResource(std::string_view name) {
  constexpr std::string_view kOfTopic = "configs/topics/";
  constexpr std::string_view kOfGroup = "configs/groups/";
  if (name.starts_with(kOfTopic)) return Resource::Topic(name.substr(kOfTopic.size()));
  if (name.starts_with(kOfGroup)) return Resource::Group(name.substr(kOfGroup.size()));
  return Resource::Cluster();
}

template <class Request>
Answer<Requirements> ByConfigName(const Bytes& bytes, Operation operation) {
  return Parsed<Request>(bytes, [&](const Request& request) {
    return Requirements{Requirement::On(ConfigResource(request.name()), operation)};
  });
}

template <class Request>
Answer<Requirements> DescribeTopicIfNamed(const Bytes& bytes) {
  return Parsed<Request>(bytes, [](const Request& request) {
    if (request.topic().empty()) return Requirements();
    return Requirements{Requirement::On(Resource::Topic(request.topic()), Operation::kDescribe)};
  });
}

Requirement OnQueue(std::string_view name, Operation operation) {
  constexpr std::string_view kPrefix = "queues/";
  if (name.starts_with(kPrefix)) name.remove_prefix(kPrefix.size());
  return Requirement::On(Resource::Group(name), operation);
}

// As Kafka's ShareFetch and ShareAcknowledge.
template <class Request>
Answer<Requirements> ReadQueueAndTopic(const Bytes& bytes) {
  return Parsed<Request>(bytes, [](const Request& request) {
    return Requirements{OnQueue(request.name(), Operation::kRead),
                        Requirement::On(Resource::Topic(request.topic()), Operation::kRead)};
  });
}

Requirements OrOnCluster(Requirements requirements, Operation operation) {
  for (Requirement& each : requirements) each.or_on_cluster = operation;
  return requirements;
}

bool IsAboutSelf(const admin::v1::ExplainAccessRequest& request, const Identity& identity) {
  auto is_own = [&](const std::string& group) {
    return std::ranges::count(identity.groups, group) > 0;
  };
  return (request.principal().empty() || request.principal() == identity.principal) &&
         std::ranges::all_of(request.groups(), is_own);
}

}  // namespace

Answer<Requirements> InitProducer(const Bytes&, const Identity&) {
  return Requirements{Requirement::On(Resource::Cluster(), Operation::kIdempotentWrite)};
}

Answer<Requirements> Append(const Bytes& bytes, const Identity&) {
  using Request = log::v1::AppendRequest;
  Request request;
  if (!codec::SplitPayload(bytes, Request::kRecordsFieldNumber, &request)) {
    return Malformed(request);
  }
  return OnTopicId(request.topic_id(), Operation::kWrite);
}

Answer<Requirements> Fetch(const Bytes& bytes, const Identity&) {
  return ByTopicId<log::v1::FetchRequest>(bytes, Operation::kRead);
}

Answer<Requirements> Offsets(const Bytes& bytes, const Identity&) {
  return ByTopicId<log::v1::OffsetsRequest>(bytes, Operation::kDescribe);
}

Answer<Requirements> OffsetForTime(const Bytes& bytes, const Identity&) {
  return ByTopicId<log::v1::OffsetForTimeRequest>(bytes, Operation::kDescribe);
}

Answer<Requirements> DeleteRecords(const Bytes& bytes, const Identity&) {
  return ByTopicId<log::v1::DeleteRecordsRequest>(bytes, Operation::kDelete);
}

Answer<Requirements> ListOffsets(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::ListOffsetsRequest>(bytes, ResourceType::kTopic, Operation::kDescribe);
}

Answer<Requirements> SearchRecords(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::SearchRecordsRequest>(bytes, ResourceType::kTopic, Operation::kRead);
}

Answer<Requirements> DownloadRecord(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::DownloadRecordRequest>(bytes, ResourceType::kTopic, Operation::kRead);
}

Answer<Requirements> ProduceRecord(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::ProduceRecordRequest>(bytes, ResourceType::kTopic, Operation::kWrite);
}

Answer<Requirements> TrimRecords(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::TrimRecordsRequest>(bytes, ResourceType::kTopic, Operation::kDelete);
}

Answer<Requirements> CreateTopic(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::CreateTopicRequest>(bytes, [](const auto& request) {
    return OrOnCluster({Requirement::On(Resource::Topic(request.topic()), Operation::kCreate)},
                       Operation::kCreate);
  });
}

Answer<Requirements> GetTopic(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::GetTopicRequest>(bytes, ResourceType::kTopic, Operation::kDescribe);
}

Answer<Requirements> DeleteTopic(const Bytes& bytes, const Identity&) {
  auto on_topic = [](const admin::v1::DeleteTopicRequest& request) -> Answer<Requirements> {
    if (!request.topic_id().empty()) return OnTopicId(request.topic_id(), Operation::kDelete);
    const Resource topic = ResourceNamed(ResourceType::kTopic, request.name());
    return Requirements{Requirement::On(topic, Operation::kDelete)};
  };
  auto requirements = Parsed<admin::v1::DeleteTopicRequest>(bytes, on_topic);
  if (!requirements) return requirements;
  return OrOnCluster(*std::move(requirements), Operation::kDelete);
}

Answer<Requirements> AddPartitions(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::AddPartitionsRequest>(bytes, ResourceType::kTopic, Operation::kAlter);
}

Answer<Requirements> ListPartitions(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::ListPartitionsRequest>(bytes, [](const auto& request) {
    // The method filters the listing of all topics.
    if (request.parent() == "topics/-") return Requirements();
    const Resource topic = ResourceNamed(ResourceType::kTopic, request.parent());
    return Requirements{Requirement::On(topic, Operation::kDescribe)};
  });
}

Answer<Requirements> GetConfigs(const Bytes& bytes, const Identity&) {
  return ByConfigName<admin::v1::GetConfigsRequest>(bytes, Operation::kDescribeConfigs);
}

Answer<Requirements> UpdateConfigs(const Bytes& bytes, const Identity&) {
  return ByConfigName<admin::v1::UpdateConfigsRequest>(bytes, Operation::kAlterConfigs);
}

Answer<Requirements> GetGroup(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::GetGroupRequest>(bytes, ResourceType::kGroup, Operation::kDescribe);
}

// If the request names no topic, the method checks those in which the group has offsets.
Answer<Requirements> SeekGroup(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::SeekGroupRequest>(bytes, [](const auto& request) {
    const Resource group = ResourceNamed(ResourceType::kGroup, request.name());
    Requirements requirements = {Requirement::On(group, Operation::kRead)};
    for (const std::string& topic : request.topics()) {
      requirements.push_back(Requirement::On(Resource::Topic(topic), Operation::kRead));
    }
    return requirements;
  });
}

Answer<Requirements> DeleteGroup(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::DeleteGroupRequest>(bytes, ResourceType::kGroup, Operation::kDelete);
}

Answer<Requirements> GetTransaction(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::GetTransactionRequest>(bytes, ResourceType::kTransactionalId,
                                                  Operation::kDescribe);
}

// In Kafka, whoever may write with a transactional id can end its transaction by InitProducerId.
Answer<Requirements> AbortTransaction(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::AbortTransactionRequest>(bytes, ResourceType::kTransactionalId,
                                                    Operation::kWrite);
}

// As Kafka's WriteTxnMarkers.
Answer<Requirements> AbortHangingTransactions(const Bytes&, const Identity&) {
  return OrOnCluster({Requirement::On(Resource::Cluster(), Operation::kAlter)},
                     Operation::kClusterAction);
}

Answer<Requirements> ListTopicStatistics(const Bytes& bytes, const Identity&) {
  return DescribeTopicIfNamed<admin::v1::ListTopicStatisticsRequest>(bytes);
}

Answer<Requirements> ListGroupStatistics(const Bytes& bytes, const Identity&) {
  return DescribeTopicIfNamed<admin::v1::ListGroupStatisticsRequest>(bytes);
}

Answer<Requirements> GetGroupLag(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::GetGroupLagRequest>(bytes, ResourceType::kGroup, Operation::kDescribe);
}

Answer<Requirements> CreateRoute(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::CreateRouteRequest>(bytes, [](const auto& request) {
    std::set<std::string_view> targets = {request.invalid_target()};
    for (const auto& rule : request.rules()) targets.insert(rule.target());
    targets.erase("");
    Requirements needed = {Requirement::On(Resource::Topic(request.source()), Operation::kRead)};
    for (const std::string_view target : targets) {
      needed.push_back(Requirement::On(Resource::Topic(target), Operation::kWrite));
    }
    return needed;
  });
}

// The method itself checks the source of a route that the request names.
Answer<Requirements> TestRoute(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::TestRouteRequest>(bytes, [](const auto& request) {
    if (request.topic().empty()) return Requirements();
    return Requirements{Requirement::On(Resource::Topic(request.topic()), Operation::kRead)};
  });
}

Answer<Requirements> GetTopicTiering(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::GetTopicTieringRequest>(bytes, ResourceType::kTopic,
                                                   Operation::kDescribe);
}

Answer<Requirements> DiscardLostRecords(const Bytes& bytes, const Identity&) {
  return ByName<admin::v1::DiscardLostRecordsRequest>(bytes, ResourceType::kTopic,
                                                      Operation::kDelete);
}

Answer<Requirements> GetQueue(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::GetQueueRequest>(bytes, [](const auto& request) {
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
  return Parsed<admin::v1::PurgeQueueRequest>(bytes, [](const auto& request) {
    Requirements requirements = {OnQueue(request.name(), Operation::kRead)};
    for (const std::string& topic : request.topics()) {
      requirements.push_back(Requirement::On(Resource::Topic(topic), Operation::kRead));
    }
    return requirements;
  });
}

// The method checks the dead-letter topic and the queue's topics.
Answer<Requirements> RedriveQueue(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::RedriveQueueRequest>(bytes, [](const auto& request) {
    return Requirements{OnQueue(request.name(), Operation::kRead)};
  });
}

Answer<Requirements> ExplainAccess(const Bytes& bytes, const Identity& identity) {
  return Parsed<admin::v1::ExplainAccessRequest>(bytes, [&](const auto& request) {
    if (IsAboutSelf(request, identity)) return Requirements();
    return Requirements{Requirement::On(Resource::Cluster(), Operation::kDescribe)};
  });
}

}  // namespace weir::access::rules
