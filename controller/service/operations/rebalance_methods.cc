// SPDX-License-Identifier: Apache-2.0
// A rebalance up to its last record: the nodes are asked, the plan is made beside the strand, and
// written down part by part.
#include <algorithm>
#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "common/consent/replica_loss.h"
#include "common/host/sleep.h"
#include "common/metadata/placement.h"
#include "controller/decide/limits.h"
#include "controller/decide/operations/decisions.h"
#include "controller/service/fingerprint.h"
#include "controller/service/names.h"
#include "controller/service/operations/methods.h"
#include "controller/service/operations/proposal.h"
#include "controller/service/operations/words.h"
#include "proto/node/load.pb.h"

namespace weir::service {
namespace {

using admin::v1::ChangeReplicationRequest;
using admin::v1::RebalanceRequest;
using admin::v1::RebalanceResponse;
using Told = MetadataDriver::Told;

// Less than a node waits for a call that it has forwarded.
constexpr Duration kLoadPatience = std::chrono::seconds(2);
constexpr Duration kBusyPause = std::chrono::milliseconds(100);
// Each holds all partitions in memory twice.
constexpr int kPlannedAtOnceMax = 2;

Answer<balance::Goal> GoalIn(const metadata::Image& /*image*/, const RebalanceRequest& request) {
  const int32_t percent = request.tolerance_percent();
  if (percent < 0 || percent > 100) {
    return Refuse(
        ErrorCode::kInvalidRequest,
        "tolerance_percent must be 1 to 100, or 0 for 10; not " + std::to_string(percent));
  }
  if (request.max_copy_bytes() < 0)
    return Refuse(ErrorCode::kInvalidRequest, "max_copy_bytes must be 0 or more, or absent");
  balance::Goal goal{.is_leaders_only = request.leaders_only()};
  if (percent > 0) goal.tolerance = percent / 100.0;
  return goal;
}

Answer<balance::Goal> GoalIn(const metadata::Image& image,
                             const ChangeReplicationRequest& request) {
  balance::Goal goal;
  for (const auto& each : request.topics()) {
    const auto name = TopicIn(each.name());
    if (!name) return std::unexpected(name.error());
    const metadata::Topic* topic = image.TopicNamed(*name);
    if (topic == nullptr)
      return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no topic '" + *name + "'");
    if (each.replication_factor() < 1 ||
        std::cmp_greater(each.replication_factor(), decide::kReplicasMax)) {
      return Refuse(ErrorCode::kInvalidReplicationFactor, "replication_factor must be 1 to 32");
    }
    goal.replication_factors[topic->id] = static_cast<size_t>(each.replication_factor());
  }
  if (!request.topics().empty() && std::ssize(goal.replication_factors) == request.topics_size())
    return goal;
  return Refuse(ErrorCode::kInvalidRequest, "name at least one topic, and each only once");
}

std::string DescriptionOf(const RebalanceRequest& request) {
  return request.leaders_only() ? "rebalance the leaders" : "rebalance the cluster";
}

std::string DescriptionOf(const ChangeReplicationRequest& request) {
  const std::string start = "change the replication factor of ";
  if (request.topics_size() != 1) return start + std::to_string(request.topics_size()) + " topics";
  return start + TopicIn(request.topics(0).name()).value_or("") + " to " +
         std::to_string(request.topics(0).replication_factor());
}

Answer<admin::v1::Effect> EffectOf(const AdminCalls& /*calls*/,
                                   const RebalanceRequest& /*request*/) {
  return {};
}

Answer<admin::v1::Effect> EffectOf(const AdminCalls& calls, ChangeReplicationRequest request) {
  const metadata::Image& image = calls.image();
  const auto corrupt = calls.corrupt_partitions();
  const auto goal = GoalIn(image, request);
  RETURN_IF_ERROR(goal);
  // A caller derives this limit from the preview.
  request.clear_max_copy_bytes();
  auto plan = consent::Plan::For(request, consent::Destroys::kAsSideEffect);
  RETURN_IF_ERROR(plan);
  for (const auto& [topic, wanted] : goal->replication_factors) {
    consent::ReplicaLoss loss;
    image.ForEachPartition(topic, [&](const PartitionId& id, const metadata::Partition& partition) {
      loss.Count(partition, wanted, corrupt.contains(id));
    });
    loss.AddTo(*plan, *image.topics.Find(topic));
  }
  return plan->Settle();
}

// All but the plan.
template <class Request>
Answer<decide::StartRebalance> StartIn(const Request& request) {
  const auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  const auto pace = PaceIn(request.pace());
  if (!pace) return std::unexpected(pace.error());
  decide::StartRebalance start{.description = DescriptionOf(request),
                               .pace = *pace,
                               .request_id = *request_id,
                               .validate_only = request.validate_only()};
  if (start.request_id) start.request_id->fingerprint = FingerprintOf(request);
  return start;
}

decide::PlannedMoves TakePart(decide::PlannedMoves& moves) {
  const size_t left = moves.size() - std::min(moves.size(), decide::kPlannedMovesMax);
  decide::PlannedMoves part(moves.begin() + static_cast<ptrdiff_t>(left), moves.end());
  moves.resize(left);
  return part;
}

class Rebalances {
 public:
  Rebalances(const AdminCalls* calls, host::Host host, DiskOf disk_of)
      : calls_(calls), host_(host), disk_of_(std::move(disk_of)) {}

  template <class Request>
  host::Task<Answer<RebalanceResponse>> Serve(Request request) {
    auto start = StartIn(request);
    if (!start) co_return std::unexpected(start.error());
    if (!start->validate_only && start->request_id &&
        calls_->image().requests.Find(start->request_id->id)) {
      co_return co_await Start(*std::move(start), {});
    }
    auto proposal = co_await Plan(request, start->pace);
    if (!proposal) co_return std::unexpected(proposal.error());
    start->total_bytes = proposal->plan.copy_bytes();
    if (request.has_max_copy_bytes() && start->total_bytes > request.max_copy_bytes()) {
      co_return Refuse(ErrorCode::kOperationNotAttempted,
                       "the plan would copy " + std::to_string(start->total_bytes) +
                           " bytes, and " + std::to_string(request.max_copy_bytes()) +
                           " were approved: look at it again");
    }
    const auto effect = EffectOf(*calls_, request);
    CO_RETURN_IF_ERROR(effect);
    auto response = co_await Start(*std::move(start), std::move(proposal->moves));
    CO_RETURN_IF_ERROR(response);
    *response->mutable_plan() = std::move(proposal->plan);
    *response->mutable_effect() = *effect;
    co_return response;
  }

 private:
  template <class Request>
  host::Task<Answer<Proposal>> Plan(const Request& request, metadata::Pace pace) {
    const auto goal = GoalIn(calls_->image(), request);
    if (!goal) co_return std::unexpected(goal.error());
    if (auto may = decide::CheckRebalance(calls_->image()); !may)
      co_return std::unexpected(may.error());
    if (planning_ == kPlannedAtOnceMax) {
      co_return Refuse(ErrorCode::kThrottlingQuotaExceeded,
                       "other rebalances are being planned: ask again in a moment");
    }
    ++planning_;
    Answer<Survey> survey = co_await TakeSurvey();
    auto proposal = std::make_shared<Answer<Proposal>>();
    auto propose = [proposal, survey = std::move(survey), goal = *goal, pace] {
      *proposal = survey ? Propose(*survey, goal, pace) : std::unexpected(survey.error());
    };
    co_await host::AwaitDone([&](auto done) {
      host_.work.Run(std::move(propose), calls_->lifetime().Bind(std::move(done)));
    });
    --planning_;
    co_return std::move(*proposal);
  }

  host::Task<Answer<Survey>> TakeSurvey() {
    Survey survey{.image = calls_->image()};
    std::vector<host::Task<Answer<Bytes>>> asking;
    for (NodeId id : metadata::PlaceableNodes(survey.image)) {
      survey.nodes[id].room_bytes = RoomOn(*survey.image.nodes.Find(id));
      asking.push_back(AskLoad(*survey.image.nodes.Find(id)));
    }
    const std::vector<Answer<Bytes>> loads = co_await host::All(std::move(asking));
    auto node = survey.nodes.begin();
    for (const Answer<Bytes>& load : loads) {
      if (!load) co_return std::unexpected(load.error());
      node++->second.load = *load;
    }
    co_return survey;
  }

  host::Task<Answer<Bytes>> AskLoad(const metadata::Node& node) {
    const metadata::Listener* listener = node.ListenerNamed("internal");
    const host::Endpoint at = listener ? listener->host + ":" + std::to_string(listener->port) : "";
    const auto [status, load] =
        co_await host::Await<std::pair<host::CallStatus, Bytes>>([&](auto done) {
          auto heard = [done = std::move(done)](host::CallStatus how, Bytes bytes) mutable {
            done({std::move(how), std::move(bytes)});
          };
          host_.network.Call(at, node::v1::Load::kGetLoad, {}, kLoadPatience,
                             calls_->lifetime().Bind(std::move(heard)));
        });
    if (status.ok()) co_return load;
    co_return Refuse(ErrorCode::kOperationNotAttempted,
                     "node " + std::to_string(node.id.value()) +
                         " does not say what its replicas weigh (" + status.message +
                         "): the controllers must be able to reach it at " + at);
  }

  // Replicas are dealt evenly to a node's folders, so the fullest counts for each. A rebalance
  // stays as far from a full disk again as is reserved.
  int64_t RoomOn(const metadata::Node& node) const {
    int64_t least = std::numeric_limits<int64_t>::max() / int64_t{decide::kDirectoriesMax};
    int64_t folders = 0;
    for (const DirectoryId& directory : node.directories) {
      if (!node.Offers(directory)) continue;
      ++folders;
      const node::v1::Disk* disk = disk_of_(node.id, directory);
      if (disk && disk->total_bytes() > 0)
        least = std::clamp<int64_t>(disk->free_bytes() - 2 * disk->reserved_bytes(), 0, least);
    }
    return least * folders;
  }

  host::Task<Answer<RebalanceResponse>> Start(decide::StartRebalance start,
                                              decide::PlannedMoves moves) {
    start.total = static_cast<int32_t>(moves.size());
    start.moves = TakePart(moves);
    const Told told = co_await Decide(std::move(start));
    if (!told.answer) co_return std::unexpected(told.answer.error());
    const metadata::OperationId operation = decide::OperationOf(*told.answer);
    if (operation != metadata::kNoOperation) host::Spawn(Extend(operation, std::move(moves)));
    RebalanceResponse response;
    response.set_operation(OperationName(operation));
    response.set_metadata_index(told.index);
    co_return response;
  }

  // Where it ends early, the rebalance was cancelled, or the next controller gives the rest up.
  host::Task<void> Extend(metadata::OperationId operation, decide::PlannedMoves moves) {
    while (!moves.empty()) {
      const decide::ExtendRebalance part{operation, static_cast<int32_t>(moves.size()),
                                         TakePart(moves)};
      Told told = co_await Decide(part);
      while (!told.answer && told.answer.error().code != ErrorCode::kOperationNotAttempted &&
             calls_->is_active()) {
        co_await host::Sleep(host_, kBusyPause, &calls_->lifetime());
        told = co_await Decide(part);
      }
      if (!told.answer) co_return;
    }
  }

  host::Task<Told> Decide(decide::Command command) {
    co_return co_await host::Await<Told>(
        [&](auto done) { calls_->Submit(command, std::move(done)); });
  }

  const AdminCalls* const calls_;
  host::Host host_;
  const DiskOf disk_of_;
  int planning_ = 0;
};

}  // namespace

host::Methods RebalanceMethods(const AdminCalls* calls, host::Host host, DiskOf disk_of) {
  auto serve = [calls, rebalances = std::make_shared<Rebalances>(calls, host, std::move(disk_of))](
                   auto request, edge::Respond<RebalanceResponse> respond) {
    host::Spawn<Answer<RebalanceResponse>>(
        rebalances->Serve(std::move(request)),
        [calls, respond = std::move(respond)](Answer<RebalanceResponse> answer) mutable {
          if (!answer) return respond(calls->WhyNot(answer.error()), {});
          respond(host::CallStatus::Ok(), *std::move(answer));
        });
  };
  return {
      {admin::v1::Operations::kRebalance, calls->Ask<RebalanceRequest, RebalanceResponse>(serve)},
      {admin::v1::Operations::kChangeReplication,
       calls->Ask<ChangeReplicationRequest, RebalanceResponse>(serve)}};
}

}  // namespace weir::service
