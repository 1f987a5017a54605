// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/coordinated/agent.h"

#include <glog/logging.h>

#include "client/core/retry.h"
#include "common/host/sleep.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/kafka/routing.h"

namespace weir::kafka::coordinated {
namespace {

// Longer than a rebalance, or a wait for markers.
constexpr Duration kPatience = std::chrono::milliseconds(2500);
// Of FindCoordinator.
constexpr int kHasKeyTypes = 1;
constexpr int kHasManyKeys = 4;

// What a client that keeps the rules may be told all the same.
bool IsExpected(Addressee::Kind from, ErrorCode code) {
  switch (code) {
    case ErrorCode::kMemberIdRequired:
    case ErrorCode::kUnknownMemberId:
    case ErrorCode::kIllegalGeneration:
    case ErrorCode::kRebalanceInProgress:
    case ErrorCode::kFencedInstanceId:
    case ErrorCode::kUnreleasedInstanceId:
    case ErrorCode::kFencedMemberEpoch:
    case ErrorCode::kStaleMemberEpoch:
    case ErrorCode::kGroupIdNotFound:
    case ErrorCode::kUnstableOffsetCommit:
      return from == Addressee::kGroup;
    case ErrorCode::kProducerFenced:
    case ErrorCode::kInvalidProducerEpoch:
    case ErrorCode::kInvalidTxnState:
    case ErrorCode::kTransactionAbortable:
      return true;
    default:
      return IsPassing(code);
  }
}

host::Endpoint EndpointOf(const auto& node) {
  return std::string(node.host) + ":" + std::to_string(node.port);
}

}  // namespace

bool IsPassing(ErrorCode code) {
  // These clients name no leader epoch, so a deposed leader finds them beyond the end of its log.
  return client::IsRetriable(code) || code == ErrorCode::kConcurrentTransactions ||
         code == ErrorCode::kOffsetOutOfRange;
}

int32_t MillisecondsOf(Duration time) {
  return static_cast<int32_t>(time / std::chrono::milliseconds(1));
}

Task<void> Agent::Sleep(Duration time) { co_await host::Sleep(host_, time, &lifetime_); }

int Agent::Draw(int least, int most) {
  CHECK_LE(least, most);
  return least + static_cast<int>(host_.random.Next() % static_cast<uint64_t>(most - least + 1));
}

Task<Line*> Agent::Find(Addressee whom) {
  Line*& line = found_[whom];
  while (line == nullptr) {
    line = co_await (whom.kind == Addressee::kLeader ? FindLeader(whom) : FindCoordinator(whom));
    if (line == nullptr) co_await Sleep(kRetryBackOff);
  }
  co_return line;
}

Task<Line*> Agent::FindCoordinator(Addressee whom) {
  const int version =
      DrawVersion<FindCoordinatorApi>(whom.kind == Addressee::kGroup ? 0 : kHasKeyTypes);
  FindCoordinatorRequest request{.key_type = whom.kind};
  if (version >= kHasManyKeys) {
    request.coordinator_keys = {whom.name};
  } else {
    request.key = whom.name;
  }
  const auto received = co_await Exchange<FindCoordinatorApi>(NextLine(), request, version);
  if (!received) co_return nullptr;
  auto line_to = [this](const auto& found) {
    return found.error_code == 0 ? &LineTo(EndpointOf(found)) : nullptr;
  };
  const FindCoordinatorResponse& response = received->response;
  co_return version >= kHasManyKeys ? line_to(response.coordinators.at(0)) : line_to(response);
}

Task<Line*> Agent::FindLeader(Addressee whom) {
  MetadataRequest request;
  request.topics.emplace().push_back({.name = whom.name});
  const int version = DrawVersion<MetadataApi>();
  const auto received = co_await Exchange<MetadataApi>(NextLine(), request, version);
  if (!received) co_return nullptr;
  for (const auto& partition : received->response.topics.at(0).partitions) {
    if (partition.partition_index != whom.partition.value()) continue;
    for (const auto& node : received->response.brokers) {
      if (node.node_id == partition.leader_id) co_return &LineTo(EndpointOf(node));
    }
  }
  co_return nullptr;
}

Task<void> Agent::Failed(Addressee whom, Part request, ErrorCode code) {
  CHECK(IsExpected(whom.kind, code) || also_expected_.contains(code))
      << NameOf(*request.message, request.version) << " for " << whom.name << " is refused with "
      << NameOf(code);
  if (!IsPassing(code)) co_return;
  if (code == ErrorCode::kNetworkException) ++given_up_;
  found_[whom] = nullptr;
  co_await Sleep(kRetryBackOff);
}

Line& Agent::LineTo(const host::Endpoint& node) {
  return lines_.try_emplace(node, host_, node, kPatience).first->second;
}

// In turn: by chance one of many clients would ask a dead node again and again.
Line& Agent::NextLine() { return LineTo(nodes_[++turn_ % nodes_.size()]); }

}  // namespace weir::kafka::coordinated
