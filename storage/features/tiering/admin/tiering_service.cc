// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/admin/tiering_service.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/concat.h"
#include "common/consent/plan.h"
#include "common/edge/serve.h"
#include "proto/admin/tiering.pb.h"
#include "proto/node/node_tiering.pb.h"
#include "storage/features/tiering/admin/descriptions.h"
#include "storage/features/tiering/admin/node_service.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/replicas/replica_services.h"
#include "storage/internal_client/lookups.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr std::string_view kTopicNamePrefix = "topics/";
constexpr Duration kBucketCheckTimeout = std::chrono::minutes(2);
constexpr Duration kDiscardTimeout = std::chrono::minutes(2);
constexpr int kDamagedObjectsListedMax = 100;

admin::v1::BucketCheck FailedCheck(NodeId node, const Refusal& refusal) {
  admin::v1::BucketCheck check;
  check.set_node_id(node.value());
  admin::v1::BucketCheck::Step& step = *check.add_steps();
  step.set_name("node");
  step.set_error(refusal.message);
  return check;
}

Answer<void> CheckDiscardRequest(const admin::v1::DiscardLostRecordsRequest& request) {
  if (!request.name().starts_with(kTopicNamePrefix)) {
    return Refuse(ErrorCode::kInvalidRequest, "name must be \"topics/{topic}\"");
  }
  if (request.ranges().empty() && !request.validate_only() && request.consent_token().empty()) {
    return Refuse(
        ErrorCode::kInvalidRequest,
        "ranges is empty: call with validate_only first, and pass its token or its ranges");
  }
  for (const admin::v1::LostRecords& range : request.ranges()) {
    if (range.start_offset() >= 0 && range.start_offset() < range.end_offset()) continue;
    return Refuse(ErrorCode::kInvalidRequest, "each range needs 0 <= start_offset < end_offset");
  }
  return {};
}

// Only a partition with reported damage can have lost records.
std::map<PartitionId, node::v1::RepairRequest> RepairRequestsOf(
    const metadata::Image& image, const TopicId& topic,
    const admin::v1::DiscardLostRecordsRequest& request) {
  std::map<PartitionId, node::v1::RepairRequest> repairs;
  auto at = image.remote_logs.LowerBound({topic, PartitionIndex(0)});
  for (; at != image.remote_logs.end() && at->first.topic == topic; ++at) {
    if (DecodeRoot(at->second.root).value_or(Root()).damaged.empty()) continue;
    partition::PutId(at->first, &repairs[at->first]);
  }
  if (request.validate_only()) return repairs;
  for (const admin::v1::LostRecords& range : request.ranges()) {
    const auto repair = repairs.find({topic, PartitionIndex(range.partition())});
    if (repair != repairs.end()) *repair->second.add_discarded() = range;
  }
  std::erase_if(repairs, [](const auto& each) { return each.second.discarded().empty(); });
  return repairs;
}

// The token stands for the ranges, which a caller may send as well.
Answer<admin::v1::Effect> EffectOfDiscard(admin::v1::DiscardLostRecordsRequest request,
                                          const TopicId& topic,
                                          const admin::v1::DiscardLostRecordsResponse& lost) {
  request.clear_ranges();
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) return std::unexpected(plan.error());
  plan->Bind("topic", topic.ToBytes());
  if (lost.ranges().empty()) return plan->Settle();
  for (const admin::v1::LostRecords& range : lost.ranges()) {
    plan->Bind(Concat(range.partition(), '@', range.start_offset()), range.end_offset());
  }
  plan->Add(consent::Loss{
      .kind = consent::kRecords,
      .resource = request.name(),
      .count = lost.record_count(),
      .description = Concat("gives up at most ", consent::Counted(lost.record_count(), "record"),
                            " of ", request.name().substr(kTopicNamePrefix.size()),
                            ", which no available replica has")});
  for (const int32_t node : lost.unavailable_nodes()) {
    plan->Add(consent::Dependent{Concat("nodes/", node),
                                 Concat("node ", node, " could not be asked, and may have them")});
  }
  return plan->Settle();
}

class Tiering {
 public:
  explicit Tiering(const storage::ShardCore& core) : core_(core) {}

  host::Task<Answer<admin::v1::TopicTiering>> GetTopic(host::Caller /*caller*/,
                                                       admin::v1::GetTopicTieringRequest request) {
    if (!request.name().starts_with(kTopicNamePrefix)) {
      co_return Refuse(ErrorCode::kInvalidRequest, "name must be \"topics/{topic}\"");
    }
    const auto topic = IdOfTopic(request.name().substr(kTopicNamePrefix.size()));
    if (!topic) co_return std::unexpected(topic.error());
    admin::v1::TopicTiering sum;
    sum.set_state(TieringStateOf(core_.image(), *topic));
    if (sum.state() == admin::v1::TopicTiering::STATE_OFF) co_return sum;
    node::v1::NodeTopicRequest of_topic;
    of_topic.set_topic_id(topic->ToBytes());
    const auto parts = co_await CallNodes(node::v1::NodeTiering::kGetTopicTiering, of_topic);
    for (const auto& [node, part] : parts) {
      if (part) AddTopicPart(*part, sum);
    }
    admin::v1::TopicTiering response = DescribeTopic(core_.image(), *topic, sum);
    for (const auto& [node, part] : parts) {
      if (!part) response.add_unavailable_nodes(node.value());
    }
    co_return response;
  }

  host::Task<Answer<admin::v1::Bucket>> GetBucket(host::Caller caller,
                                                  admin::v1::GetBucketRequest /*request*/) {
    auto sum = co_await CollectBucket();
    if (!sum) co_return sum;
    admin::v1::Bucket bucket = DescribeBucket(core_.image(), *std::move(sum));
    google::protobuf::RepeatedPtrField<admin::v1::Bucket::DamagedObject> damaged;
    damaged.Swap(bucket.mutable_damaged_objects());
    for (auto& object : damaged) {
      if (bucket.damaged_objects_size() == kDamagedObjectsListedMax) break;
      if (!access::MayDescribe(*core_.access, caller, security::Resource::Topic(object.topic())))
        continue;
      *bucket.add_damaged_objects() = std::move(object);
    }
    co_return bucket;
  }

  host::Task<Answer<admin::v1::CheckBucketResponse>> Check(host::Caller /*caller*/,
                                                           admin::v1::CheckBucketRequest request) {
    CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
    if (request.validate_only()) co_return admin::v1::CheckBucketResponse();
    const auto checks =
        co_await CallNodes(node::v1::NodeTiering::kCheckBucket, request, kBucketCheckTimeout);
    admin::v1::CheckBucketResponse response;
    for (const auto& [node, check] : checks) {
      *response.add_nodes() = check ? *check : FailedCheck(node, check.error());
    }
    co_return response;
  }

  host::Task<Answer<admin::v1::StartScrubResponse>> StartScrub(
      host::Caller /*caller*/, admin::v1::StartScrubRequest request) {
    node::v1::NodeTopicRequest of_topic;
    if (!request.topic().empty()) {
      const auto topic = IdOfTieredTopic(request.topic());
      if (!topic) co_return std::unexpected(topic.error());
      of_topic.set_topic_id(topic->ToBytes());
    }
    const auto bucket = co_await CollectBucket();
    if (!bucket) co_return std::unexpected(bucket.error());
    if (!bucket->has_maintenance()) co_return NoMaintenance();
    admin::v1::StartScrubResponse preview;
    preview.set_node_id(bucket->maintenance().node_id());
    if (request.validate_only()) co_return preview;
    const auto started = co_await CallNodes(node::v1::NodeTiering::kStartScrub, of_topic);
    const auto found = started.find(NodeId(preview.node_id()));
    if (found == started.end() || (found->second && found->second->started_at_ms() == 0)) {
      co_return NoMaintenance();
    }
    co_return found->second;
  }

  host::Task<Answer<admin::v1::DiscardLostRecordsResponse>> Discard(
      host::Caller /*caller*/, admin::v1::DiscardLostRecordsRequest request) {
    CO_RETURN_IF_ERROR(CheckDiscardRequest(request));
    const auto topic = IdOfTopic(request.name().substr(kTopicNamePrefix.size()));
    if (!topic) co_return std::unexpected(topic.error());
    // Without a token the request's ranges say what may go, so they need not be listed first.
    const bool has_token = !request.validate_only() && !request.consent_token().empty();
    admin::v1::DiscardLostRecordsRequest first = request;
    if (has_token) first.set_validate_only(true);
    auto response = co_await Repair(*topic, first);
    if (!response) co_return response;
    const auto effect = EffectOfDiscard(request, *topic, *response);
    if (!effect) co_return std::unexpected(effect.error());
    if (has_token) {
      if (request.ranges().empty()) *request.mutable_ranges() = response->ranges();
      response = co_await Repair(*topic, request);
    }
    if (response) *response->mutable_effect() = *effect;
    co_return response;
  }

 private:
  // Lists the lost records, or gives up the request's ranges.
  host::Task<Answer<admin::v1::DiscardLostRecordsResponse>> Repair(
      TopicId topic, admin::v1::DiscardLostRecordsRequest request) {
    admin::v1::DiscardLostRecordsResponse response;
    std::set<int32_t> unavailable;
    for (const auto& [id, repair] : RepairRequestsOf(core_.image(), topic, request)) {
      const auto repaired = co_await core_.peers->Ask(
          core_.peers->LeaderOf(id), node::v1::NodeTiering::kRepair, repair, kDiscardTimeout);
      if (!repaired) co_return std::unexpected(repaired.error());
      for (const auto& range : request.validate_only() ? repaired->lost() : repaired->discarded()) {
        *response.add_ranges() = range;
        response.set_record_count(response.record_count() + range.end_offset() -
                                  range.start_offset());
      }
      unavailable.insert(repaired->unavailable_nodes().begin(),
                         repaired->unavailable_nodes().end());
    }
    response.mutable_unavailable_nodes()->Add(unavailable.begin(), unavailable.end());
    co_return response;
  }

  static std::unexpected<Refusal> NoMaintenance() {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "no node maintains a bucket that this cluster owns; weir bucket status shows "
                  "each node's state");
  }

  Answer<TopicId> IdOfTopic(const std::string& name) const {
    const auto known = storage::CheckHasMetadata(core_.image());
    if (!known) return std::unexpected(known.error());
    const auto topic = storage::FindTopic(core_.image(), name);
    if (!topic) return std::unexpected(topic.error());
    return topic->id;
  }

  Answer<TopicId> IdOfTieredTopic(const std::string& name) const {
    auto topic = IdOfTopic(name);
    if (!topic || TieringStateOf(core_.image(), *topic) != admin::v1::TopicTiering::STATE_OFF) {
      return topic;
    }
    return Refuse(ErrorCode::kInvalidRequest,
                  "topic '" + name + "' is not tiered, so it has no objects to scrub");
  }

  // Has an entry for every node of the cluster.
  template <class Request, class Response>
  host::Task<std::map<NodeId, Answer<Response>>> CallNodes(
      rpc::Method<Request, Response> method, Request request,
      Duration timeout = coordinator::Peers::kPollPatience) const {
    std::map<NodeId, Answer<Response>> responses;
    std::map<NodeId, Request> requests;
    for (const auto& [id, node] : core_.image().nodes) {
      if (core_.peers->IsReachable(id)) {
        requests.emplace(id, request);
      } else {
        responses.emplace(id, Refuse(ErrorCode::kBrokerNotAvailable, "the node is offline"));
      }
    }
    responses.merge(co_await core_.peers->AskEach(method, std::move(requests), timeout));
    co_return responses;
  }

  host::Task<Answer<admin::v1::Bucket>> CollectBucket() const {
    CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core_.image()));
    const auto parts =
        co_await CallNodes(node::v1::NodeTiering::kGetBucket, admin::v1::GetBucketRequest());
    admin::v1::Bucket sum;
    for (const auto& [node, part] : parts) {
      if (part) {
        AddBucketPart(*part, sum);
      } else {
        sum.add_unavailable_nodes(node.value());
      }
    }
    co_return sum;
  }

  const storage::ShardCore& core_;
};

}  // namespace

host::Methods TieringMethods(const storage::ShardCore& core) {
  const auto service = std::make_shared<Tiering>(core);
  return {edge::Serve(admin::v1::Tiering::kGetTopicTiering, service, &Tiering::GetTopic),
          edge::Serve(admin::v1::Tiering::kGetBucket, service, &Tiering::GetBucket),
          edge::Serve(admin::v1::Tiering::kCheckBucket, service, &Tiering::Check),
          edge::Serve(admin::v1::Tiering::kStartScrub, service, &Tiering::StartScrub),
          edge::Serve(admin::v1::Tiering::kDiscardLostRecords, service, &Tiering::Discard)};
}

}  // namespace weir::tier
