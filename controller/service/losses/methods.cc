// SPDX-License-Identifier: Apache-2.0
#include "controller/service/losses/methods.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/consent/plan.h"
#include "common/edge/methods.h"
#include "common/host/host.h"
#include "common/host/network.h"
#include "common/host/task.h"
#include "common/metadata/image.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/node.h"
#include "common/metadata/topic.h"
#include "controller/decide/commands.h"
#include "controller/decide/draft.h"
#include "controller/decide/outcomes.h"
#include "controller/service/admin_calls.h"
#include "controller/service/losses/assessment.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/names.h"
#include "proto/admin/admin.pb.h"
#include "proto/node/health.pb.h"

namespace weir::service {
namespace {

using admin::v1::AcceptLossRequest;
using admin::v1::AcceptLossResponse;
using node::v1::CorruptRanges;
using node::v1::DescribeReplicasRequest;
using Replicas = std::map<PartitionId, DescribedReplicas>;

constexpr int kAcceptedPartitionsMax = 1000;
// A client waits five seconds for one attempt.
constexpr Duration kDescribeTimeout = std::chrono::seconds(1);
constexpr Duration kGiveUpTimeout = std::chrono::seconds(3);

// A lost record may have outdated any earlier one, and a coordinator that acted on an outdated
// transaction could commit a part of it. Each later record has the whole state of its id.
bool DeletesEarlierRecords(const metadata::Image& image, const PartitionId& id) {
  return image.topics.Find(id.topic)->name == metadata::kTransactionsTopic;
}

struct ClearSuspectedLosses {
  static constexpr bool kIsOfFeature = true;
  // As the operator was shown them.
  std::map<PartitionId, std::vector<metadata::SuspectedLoss>> shown;
};

decide::Decision Decide(const metadata::Image& tip, const ClearSuspectedLosses& command,
                        machine::Now /*now*/) {
  decide::Draft draft(tip);
  for (const auto& [id, losses] : command.shown) {
    const metadata::Partition* known = tip.partitions.Find(id);
    if (known == nullptr || known->suspected_losses != losses) {
      return decide::RefuseDecision(ErrorCode::kConsentRequired,
                                    "the suspected losses have changed: preview the request again");
    }
    metadata::Partition cleared = *known;
    cleared.suspected_losses.clear();
    draft.Change(id, std::move(cleared));
  }
  return std::move(draft).Finish(decide::Decided());
}

// One call. It judges by the metadata as it was at its start.
class Acceptance {
 public:
  static host::Task<Answer<AcceptLossResponse>> Serve(const AdminCalls* calls, host::Host host,
                                                      AcceptLossRequest request) {
    Acceptance acceptance(calls, host);
    co_return co_await acceptance.Run(std::move(request));
  }

 private:
  struct Reply {
    host::CallStatus status;
    Bytes bytes;
  };

  Acceptance(const AdminCalls* calls, host::Host host)
      : calls_(calls), host_(host), image_(calls->image()) {}

  host::Task<Answer<AcceptLossResponse>> Run(AcceptLossRequest request);
  [[nodiscard]] Answer<std::vector<PartitionId>> Named(const AcceptLossRequest& request) const;
  host::Task<std::vector<PartitionId>> FindAffected();
  host::Task<Replicas> Describe(std::map<NodeId, DescribeReplicasRequest> requests);
  host::Task<Replicas> DescribeAllReplicas(std::vector<PartitionId> ids);
  void Add(const PartitionId& id, const Assessment& assessment, consent::Plan& plan);
  // Returns whether the partition's leader has done it.
  host::Task<bool> GiveUp(PartitionId id, AcceptLossResponse::Result* result);
  host::Task<Reply> Call(NodeId node, std::string method, Pieces request, Duration timeout);

  const AdminCalls* calls_;
  host::Host host_;
  metadata::Image image_;
  AcceptLossResponse response_;
  ClearSuspectedLosses clear_;
  // They point into `response_`.
  std::map<PartitionId, AcceptLossResponse::Result*> to_give_up_;
};

host::Task<Answer<AcceptLossResponse>> Acceptance::Run(AcceptLossRequest request) {
  CO_ASSIGN_OR_RETURN(consent::Plan plan,
                      consent::Plan::For(request, consent::Destroys::kAsSideEffect));
  CO_ASSIGN_OR_RETURN(std::vector<PartitionId> ids, Named(request));
  if (request.all()) ids = co_await FindAffected();
  Replicas replicas = co_await DescribeAllReplicas(ids);
  for (const PartitionId& id : ids) Add(id, Assess(image_, id, replicas[id]), plan);
  CO_ASSIGN_OR_RETURN(*response_.mutable_effect(), plan.Settle());
  response_.set_metadata_index(image_.index.value());
  if (plan.is_preview()) co_return std::move(response_);
  const auto told = co_await host::Await<MetadataDriver::Told>(
      [&](auto done) { calls_->Submit(clear_, std::move(done)); });
  CO_RETURN_IF_ERROR(told.answer);
  response_.set_metadata_index(told.index);
  std::vector<host::Task<bool>> calls;
  calls.reserve(to_give_up_.size());
  for (const auto& [id, result] : to_give_up_) calls.push_back(GiveUp(id, result));
  co_await host::All(std::move(calls));
  co_return std::move(response_);
}

Answer<std::vector<PartitionId>> Acceptance::Named(const AcceptLossRequest& request) const {
  if (request.all() != request.names().empty() || request.names_size() > kAcceptedPartitionsMax) {
    return Refuse(ErrorCode::kInvalidRequest, "either name 1 to 1,000 partitions, or set all");
  }
  std::set<PartitionId> ids;
  for (const std::string& name : request.names()) {
    ASSIGN_OR_RETURN(const PartitionOf named, PartitionIn(name));
    const metadata::Topic* topic = image_.TopicNamed(named.topic);
    if (topic == nullptr || !image_.partitions.Contains({topic->id, named.index})) {
      return Refuse(ErrorCode::kUnknownTopicOrPartition,
                    Concat("there is no partition ", named.topic, '/', named.index));
    }
    ids.insert({topic->id, named.index});
  }
  return std::vector(ids.begin(), ids.end());
}

// Suspected losses come first, because nothing can keep those from being cleared.
host::Task<std::vector<PartitionId>> Acceptance::FindAffected() {
  std::map<NodeId, DescribeReplicasRequest> requests;
  for (const auto& [id, node] : image_.nodes) {
    if (node.state != metadata::NodeState::kFenced) requests[id] = {};
  }
  const Replicas corrupt = co_await Describe(std::move(requests));
  std::vector<PartitionId> ids;
  for (const auto& [id, partition] : image_.partitions) {
    if (!partition.suspected_losses.empty()) ids.push_back(id);
  }
  for (const auto& [id, replicas] : corrupt) {
    const metadata::Partition* partition = image_.partitions.Find(id);
    if (partition == nullptr || !partition->suspected_losses.empty()) continue;
    if (replicas.contains(partition->leader)) ids.push_back(id);
  }
  if (std::ssize(ids) > kAcceptedPartitionsMax) {
    response_.set_remaining_count(static_cast<int32_t>(ids.size()) - kAcceptedPartitionsMax);
    ids.resize(kAcceptedPartitionsMax);
  }
  co_return ids;
}

host::Task<Replicas> Acceptance::DescribeAllReplicas(std::vector<PartitionId> ids) {
  std::map<NodeId, DescribeReplicasRequest> requests;
  for (const PartitionId& id : ids) {
    for (const metadata::Replica& replica : image_.partitions.Find(id)->replicas) {
      if (!IsRunning(image_, replica)) continue;
      DescribeReplicasRequest::Partition& named = *requests[replica.node].add_partitions();
      named.set_topic_id(id.topic.ToBytes());
      named.set_partition(id.index.value());
    }
  }
  return Describe(std::move(requests));
}

// It leaves out the nodes that do not respond.
host::Task<Replicas> Acceptance::Describe(std::map<NodeId, DescribeReplicasRequest> requests) {
  std::vector<host::Task<Reply>> calls;
  calls.reserve(requests.size());
  for (const auto& [node, request] : requests) {
    calls.push_back(
        Call(node, CorruptRanges::kDescribeReplicas.name, edge::Encode(request), kDescribeTimeout));
  }
  const std::vector<Reply> replies = co_await host::All(std::move(calls));
  Replicas replicas;
  auto next = replies.begin();
  for (const NodeId node : std::views::keys(requests)) {
    const Reply& reply = *next++;
    node::v1::DescribeReplicasResponse response;
    if (!reply.status.ok() || !edge::Decode(reply.bytes, &response)) continue;
    for (const auto& replica : response.replicas()) {
      const auto topic = TopicId::FromBytes(replica.topic_id());
      if (topic) replicas[{*topic, PartitionIndex(replica.partition())}][node] = replica;
    }
  }
  co_return replicas;
}

void Acceptance::Add(const PartitionId& id, const Assessment& assessment, consent::Plan& plan) {
  const auto& suspected = image_.partitions.Find(id)->suspected_losses;
  if (suspected.empty() && assessment.lost.empty() && assessment.problem.empty()) return;
  const std::string& topic = image_.topics.Find(id.topic)->name;
  AcceptLossResponse::Result& result = *response_.add_results();
  result.set_name(Concat("topics/", topic, "/partitions/", id.index));
  result.set_problem(assessment.problem);
  const auto add_loss = [&](const char* which, consent::Loss loss) {
    plan.Bind(Concat(which, id), loss.description);
    loss.kind = consent::kRecords;
    loss.resource = result.name();
    plan.Add(std::move(loss));
  };
  for (const auto& [from, to] : suspected) {
    AcceptLossResponse::Range& range = *result.add_suspected();
    range.set_start_offset(from.value());
    if (to) range.set_end_offset(to->value());
  }
  if (!suspected.empty()) {
    clear_.shown[id] = suspected;
    add_loss("suspected ", {.description = Concat("stops reporting that ", topic, '/', id.index,
                                                  " may have lost the records at the offsets ",
                                                  OffsetsText(suspected))});
  }
  if (assessment.lost.empty()) return;
  to_give_up_[id] = &result;
  int64_t count = 0;
  for (const auto& [from, to] : assessment.lost) {
    AcceptLossResponse::Range& range = *result.add_corrupt();
    range.set_start_offset(from.value());
    range.set_end_offset(to.value());
    count += to - from;
  }
  std::string description = Concat("gives up the corrupt records of ", topic, '/', id.index,
                                   " at the offsets ", OffsetsText(assessment.lost));
  if (DeletesEarlierRecords(image_, id)) {
    description +=
        ", and all earlier records there. Producers whose transactional ids have not changed since "
        "must restart, and their open transactions hang until you abort them";
  }
  for (const NodeId node : assessment.offline) {
    result.add_offline_nodes(node.value());
    description += Concat("; node ", node, " may have them, but its replica is offline");
  }
  add_loss("corrupt ", {.count = count, .description = std::move(description)});
}

host::Task<bool> Acceptance::GiveUp(PartitionId id, AcceptLossResponse::Result* result) {
  const metadata::Partition& partition = *image_.partitions.Find(id);
  node::v1::GiveUpRequest request;
  request.set_topic_id(id.topic.ToBytes());
  request.set_partition(id.index.value());
  request.set_leader_epoch(partition.leader_epoch.value());
  request.set_deletes_earlier_records(DeletesEarlierRecords(image_, id));
  for (const AcceptLossResponse::Range& range : result->corrupt()) {
    node::v1::OffsetSpan& span = *request.add_ranges();
    span.set_start_offset(range.start_offset());
    span.set_end_offset(range.end_offset());
  }
  const Reply reply = co_await Call(partition.leader, CorruptRanges::kGiveUp.name,
                                    edge::Encode(request), kGiveUpTimeout);
  if (reply.status.ok()) co_return true;
  result->set_problem(
      reply.status.code == host::StatusCode::kDeadlineExceeded
          ? Concat("node ", partition.leader,
                   " has not finished yet. Try again if weir cluster health keeps reporting it")
          : Concat("node ", partition.leader,
                   " has failed to give them up: ", reply.status.message));
  co_return false;
}

host::Task<Acceptance::Reply> Acceptance::Call(NodeId node, std::string method, Pieces request,
                                               Duration timeout) {
  const metadata::Listener* listener = image_.nodes.Find(node)->ListenerNamed("internal");
  const host::Endpoint at = listener != nullptr ? Concat(listener->host, ':', listener->port) : "";
  co_return co_await host::Await<Reply>([&](auto done) {
    auto heard = [done = std::move(done)](host::CallStatus status, Bytes bytes) mutable {
      done({std::move(status), std::move(bytes)});
    };
    host_.network.Call(at, method, std::move(request), timeout,
                       calls_->lifetime().Bind(std::move(heard)));
  });
}

}  // namespace

host::Methods LossMethods(const AdminCalls* calls, host::Host host) {
  auto serve = [calls, host](AcceptLossRequest request, edge::Respond<AcceptLossResponse> respond) {
    host::Spawn<Answer<AcceptLossResponse>>(
        Acceptance::Serve(calls, host, std::move(request)),
        [calls, respond = std::move(respond)](Answer<AcceptLossResponse> answer) mutable {
          if (!answer) return respond(calls->WhyNot(answer.error()), {});
          respond(host::CallStatus::Ok(), *std::move(answer));
        });
  };
  return {{admin::v1::Partitions::kAcceptLoss,
           calls->Ask<AcceptLossRequest, AcceptLossResponse>(serve)}};
}

}  // namespace weir::service
