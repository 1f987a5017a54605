// SPDX-License-Identifier: Apache-2.0
#include "controller/service/quorum_changes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "controller/service/names.h"

namespace weir::service {
namespace {

bool IsChanging(const quorum::Quorum::Description& quorum) {
  return quorum.is_changing && !PLANTED_BUG("raft: two voters change at once");
}

std::unexpected<Refusal> Changing() {
  return Refuse(ErrorCode::kThrottlingQuotaExceeded,
                "another change of the quorum is on its way: ask again when it has committed");
}

// Why the quorum would stand still without `leaving`, if it would.
std::optional<std::string> Standstill(const quorum::Quorum::Description& quorum,
                                      ControllerId leaving) {
  int voters = 0;
  int answering = 0;
  for (const auto& known : quorum.voters) {
    if (known.voter.is_learner || known.voter.id.controller == leaving) continue;
    ++voters;
    if (known.answers()) ++answering;
  }
  if (answering > voters / 2) return std::nullopt;
  return "without controller " + std::to_string(leaving.value()) + ", " + std::to_string(voters) +
         " voters stay, of which " + std::to_string(answering) +
         " answer: nothing could be decided any more. Bring others back first, or remove those "
         "that are dead; force removes it all the same";
}

}  // namespace

Answer<decide::AddLearner> AddTo(const quorum::Quorum::Description& quorum,
                                 const admin::v1::AddControllerRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto directory = DirectoryId::FromBytes(request.directory_id());
  if (!directory || directory->is_nil() || request.controller_id() < 0) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a controller is added by its id, 0 or more, and the 16 bytes of its directory");
  }
  if (IsChanging(quorum)) return Changing();
  metadata::Voter voter{.id = ControllerId(request.controller_id()),
                        .directory = *directory,
                        .endpoint = request.endpoint()};
  return decide::AddLearner{std::move(voter), *request_id};
}

Answer<decide::RemoveVoter> RemoveFrom(const quorum::Quorum::Description& quorum,
                                       const admin::v1::RemoveControllerRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  decide::RemoveVoter command{.id = ControllerId(request.controller_id()),
                              .directory = std::nullopt,
                              .request_id = *request_id};
  if (!request.directory_id().empty()) {
    command.directory = DirectoryId::FromBytes(request.directory_id());
    if (!command.directory) {
      return Refuse(ErrorCode::kInvalidRequest, "directory_id must be 16 bytes, or empty");
    }
  }
  if (IsChanging(quorum)) return Changing();
  bool is_voter = std::ranges::any_of(quorum.voters, [&](const auto& known) {
    return known.voter.id.controller == command.id && !known.voter.is_learner;
  });
  if (auto why = Standstill(quorum, command.id); why && is_voter && !request.force()) {
    return Refuse(ErrorCode::kPolicyViolation, std::move(*why));
  }
  return command;
}

Answer<void> CheckSuccessor(const quorum::Quorum::Description& quorum, ControllerId leader,
                            const admin::v1::TransferLeadershipRequest& request) {
  const bool is_named = request.controller_id() >= 0;
  for (const auto& known : quorum.voters) {
    const ControllerId id = known.voter.id.controller;
    if (is_named && id.value() != request.controller_id()) continue;
    if (id != leader && !known.voter.is_learner && known.answers()) return {};
  }
  if (!is_named) {
    return Refuse(ErrorCode::kRequestTimedOut,
                  "no other voter is reachable, so none can take over");
  }
  return Refuse(ErrorCode::kRequestTimedOut,
                "controller " + std::to_string(request.controller_id()) +
                    " is unreachable, and cannot take over: start it, or choose another voter");
}

}  // namespace weir::service
