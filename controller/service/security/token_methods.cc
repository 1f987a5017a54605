// SPDX-License-Identifier: Apache-2.0
#include <utility>
#include <variant>

#include "controller/service/security/methods.h"
#include "controller/service/security/requests.h"
#include "proto/node/delegation_tokens.pb.h"

namespace weir::service {
namespace {

using node::v1::CreateTokenRequest;
using node::v1::TokenExpiryRequest;
using node::v1::TokenResponse;

Answer<decide::Command> CreateTokenCommand(const CreateTokenRequest& request) {
  decide::CreateToken change{
      .id = request.token_id(),
      .token = {.owner = request.owner(),
                .requester = request.requester(),
                .renewers = {request.renewers().begin(), request.renewers().end()},
                .groups = {request.groups().begin(), request.groups().end()}},
      .period_ms = request.period_ms(),
      .lifetime_ms = request.lifetime_ms(),
      .requester_created_at = LogIndex(request.requester_created_at_index())};
  return SecurityCommand(std::move(change), request.request_id());
}

Answer<decide::Command> ExpireTokenCommand(const TokenExpiryRequest& request) {
  return SecurityCommand(decide::SetTokenExpiry{request.token_id(), request.principal(),
                                                request.period_ms(), request.is_super_user()},
                         request.request_id());
}

Answer<decide::Command> RenewTokenCommand(const TokenExpiryRequest& request) {
  if (request.period_ms() > 0) return ExpireTokenCommand(request);
  return Refuse(ErrorCode::kInvalidRequest, "period_ms must be greater than 0");
}

TokenResponse TokenTimes(const decide::Outcome& outcome) {
  TokenResponse response;
  // Another outcome is possible only if a reused request id has the same fingerprint.
  if (const auto* token = std::get_if<decide::TokenChanged>(&outcome)) {
    response.set_issued_at_ms(token->issued_at.ms);
    response.set_expires_at_ms(token->expires_at.ms);
    response.set_renewable_until_ms(token->renewable_until.ms);
  }
  return response;
}

}  // namespace

host::Methods DelegationTokenMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[node::v1::DelegationTokens::kCreateToken] = calls->Change(CreateTokenCommand, TokenTimes);
  methods[node::v1::DelegationTokens::kRenewToken] = calls->Change(RenewTokenCommand, TokenTimes);
  methods[node::v1::DelegationTokens::kExpireToken] = calls->Change(ExpireTokenCommand, TokenTimes);
  return methods;
}

}  // namespace weir::service
