// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/client_rules.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/access/grpc/rules/request_rules.h"
#include "common/codec/message.h"
#include "common/codec/payload.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/log/log.pb.h"

namespace weir::access::rules {
namespace {

using security::Identity;
using security::Operation;
using security::Resource;
using security::ResourceType;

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

Answer<Requirements> DeleteGroupOffsets(const Bytes& bytes, const Identity&) {
  return Parsed<admin::v1::DeleteGroupOffsetsRequest>(bytes, [](const auto& request) {
    const Resource group = ResourceNamed(ResourceType::kGroup, request.name());
    return Requirements{Requirement::On(group, Operation::kDelete),
                        Requirement::On(Resource::Topic(request.topic()), Operation::kRead)};
  });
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

Answer<Requirements> ExplainAccess(const Bytes& bytes, const Identity& identity) {
  return Parsed<admin::v1::ExplainAccessRequest>(bytes, [&](const auto& request) {
    if (IsAboutSelf(request, identity)) return Requirements();
    return Requirements{Requirement::On(Resource::Cluster(), Operation::kDescribe)};
  });
}

}  // namespace weir::access::rules
