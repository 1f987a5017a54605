// SPDX-License-Identifier: Apache-2.0
// CreateDelegationToken, RenewDelegationToken, ExpireDelegationToken and DescribeDelegationToken.
#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/access/audit/audit_log.h"
#include "common/host/work.h"
#include "common/security/admin/names.h"
#include "common/security/authorizer.h"
#include "common/security/identity.h"
#include "common/security/sasl/scram_keys.h"
#include "common/security/settings.h"
#include "proto/node/delegation_tokens.pb.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/schema/create_delegation_token.h"
#include "storage/kafka/schema/describe_delegation_token.h"
#include "storage/kafka/schema/expire_delegation_token.h"
#include "storage/kafka/schema/renew_delegation_token.h"

namespace weir::kafka {
namespace {

using node::v1::TokenResponse;
using security::DelegationToken;

constexpr size_t kRenewersMax = 100;

const security::DelegationTokenSettings& TokenSettings(const Broker& broker) {
  return broker.security->authentication.delegation_tokens;
}

Answer<void> AdmitTokenRequest(const Broker& broker, const host::Caller& caller) {
  const security::LoginMethod method = access::IdentityOf(caller).method;
  // With a token one could otherwise create its successor, and never need the real credential.
  if (method == security::LoginMethod::kNone || method == security::LoginMethod::kDelegationToken) {
    return Refuse(ErrorCode::kDelegationTokenRequestNotAllowed,
                  "the caller is anonymous, or logged in with a delegation token");
  }
  if (!TokenSettings(broker).secret.empty()) return {};
  return Refuse(ErrorCode::kDelegationTokenAuthDisabled,
                "--delegation_token_secret_file is not set");
}

// What the client asks for, up to `limit`. Zero or less asks for the limit.
int64_t LimitedMs(int64_t requested_ms, Duration limit) {
  const int64_t limit_ms = limit / std::chrono::milliseconds(1);
  return requested_ms > 0 ? std::min(requested_ms, limit_ms) : limit_ms;
}

std::string JoinPrincipal(std::string_view type, std::string_view name) {
  return std::string(type) + ":" + std::string(name);
}

void SplitPrincipal(std::string_view principal, std::string_view& type, std::string_view& name) {
  const size_t colon = principal.find(':');
  type = principal.substr(0, colon);
  name = principal.substr(colon + 1);
}

// The controller sees only the node, so the node records who made the change.
void AuditTokenChange(const Broker& broker, const host::Caller& caller, std::string_view api,
                      const std::string& change, const Answer<TokenResponse>& answer) {
  broker.audit->Record(access::ChangeEvent{
      caller, api, change, answer ? std::string_view() : std::string_view(answer.error().message)});
}

std::string OwnerIn(const CreateDelegationTokenRequest& request, const host::Caller& caller) {
  if (request.owner_principal_name.value_or("").empty())
    return access::IdentityOf(caller).principal;
  return JoinPrincipal(request.owner_principal_type.value_or(""), *request.owner_principal_name);
}

Answer<void> CheckCreation(const Broker& broker, const Call<CreateDelegationTokenApi>& call,
                           const std::string& owner) {
  RETURN_IF_ERROR(AdmitTokenRequest(broker, call.caller()));
  if (owner != access::IdentityOf(call.caller()).principal &&
      !RequestAccess(broker, call)
           .Authorize(AclOperation::kCreateTokens, {security::ResourceType::kUser, owner})) {
    return Refuse(ErrorCode::kDelegationTokenAuthorizationFailed, "CREATE_TOKENS is denied");
  }
  const auto& renewers = call.request().renewers;
  const auto is_user = [](const auto& renewer) { return renewer.principal_type == "User"; };
  if (!owner.starts_with(security::kUserPrefix) || !std::ranges::all_of(renewers, is_user)) {
    return Refuse(ErrorCode::kInvalidPrincipalType, "the owner and the renewers must be users");
  }
  if (renewers.size() <= kRenewersMax) return {};
  return Refuse(ErrorCode::kPolicyViolation, "too many renewers");
}

node::v1::CreateTokenRequest ToCreateToken(const Broker& broker,
                                           const Call<CreateDelegationTokenApi>& call,
                                           const std::string& owner) {
  const security::Identity& requester = access::IdentityOf(call.caller());
  node::v1::CreateTokenRequest request;
  request.set_token_id(broker.host.random.NextUuid().ToString());
  request.set_owner(owner);
  request.set_requester(requester.principal);
  if (requester.method == security::LoginMethod::kPassword) {
    request.set_requester_created_at_index(requester.user_created_at.value());
  }
  for (const auto& [type, name] : call.request().renewers) {
    request.add_renewers(JoinPrincipal(type, name));
  }
  if (owner == requester.principal) {
    request.mutable_groups()->Add(requester.groups.begin(), requester.groups.end());
  }
  request.set_period_ms(LimitedMs(0, TokenSettings(broker).renewal_period));
  request.set_lifetime_ms(
      LimitedMs(call.request().max_lifetime_ms, TokenSettings(broker).lifetime_max));
  return request;
}

void AnswerCreation(const Broker& broker, Call<CreateDelegationTokenApi>& call,
                    const std::string& owner, const std::string& id,
                    const Answer<TokenResponse>& created) {
  CreateDelegationTokenResponse response{
      .issue_timestamp_ms = -1, .expiry_timestamp_ms = -1, .max_timestamp_ms = -1};
  Tell(created, response);
  SplitPrincipal(owner, response.principal_type, response.principal_name);
  SplitPrincipal(access::IdentityOf(call.caller()).principal,
                 response.token_requester_principal_type, response.token_requester_principal_name);
  if (!created) return call.Answer(response);
  const std::string hmac = security::DelegationTokenHmac(TokenSettings(broker).secret, id);
  response.issue_timestamp_ms = created->issued_at_ms();
  response.expiry_timestamp_ms = created->expires_at_ms();
  response.max_timestamp_ms = created->renewable_until_ms();
  response.token_id = id;
  response.hmac = hmac;
  call.Answer(response);
}

// HMACs are not stored, so this computes that of every token: call it on a work thread.
std::optional<std::string> TokenIdWithHmac(const security::State& state, const std::string& secret,
                                           const std::string& hmac) {
  for (const auto& [id, token] : state.tokens) {
    if (security::AreSecretsEqual(security::DelegationTokenHmac(secret, id), hmac)) return id;
  }
  return std::nullopt;
}

// `verb` is "Renew" or "Expire".
host::Task<Answer<TokenResponse>> SetTokenExpiry(Broker& broker, host::Caller caller,
                                                 std::string verb, std::string hmac,
                                                 int64_t period_ms) {
  CO_RETURN_IF_ERROR(AdmitTokenRequest(broker, caller));
  auto search = std::bind_front(TokenIdWithHmac, broker.catalog->image().security,
                                TokenSettings(broker).secret, std::move(hmac));
  const auto id = co_await host::Computed(broker.host.work, std::move(search));
  if (!id) co_return Refuse(ErrorCode::kDelegationTokenNotFound, "no token has this HMAC");
  node::v1::TokenExpiryRequest request;
  request.set_token_id(*id);
  request.set_principal(access::IdentityOf(caller).principal);
  request.set_period_ms(period_ms);
  const security::Decision decision =
      broker.access->authorizer().Decide({access::IdentityOf(caller), access::HostOf(caller),
                                          AclOperation::kAlter, AclResource::Cluster()});
  request.set_is_super_user(verb == "Expire" &&
                            decision.basis == security::Decision::Basis::kSuperUser);
  const auto answer = co_await host::Await<Answer<TokenResponse>>([&](auto done) {
    AskAsNode<TokenResponse>(broker, "/weir.node.v1.DelegationTokens/" + verb + "Token", request,
                             std::move(done));
  });
  AuditTokenChange(broker, caller, verb + "DelegationToken",
                   "token " + *id + " period_ms " + std::to_string(period_ms), answer);
  co_return answer;
}

template <class Api>
void ServeTokenExpiry(Broker& broker, const std::shared_ptr<Call<Api>>& call, std::string verb,
                      int64_t period_ms) {
  host::Spawn<Answer<TokenResponse>>(
      SetTokenExpiry(broker, call->caller(), std::move(verb), std::string(call->request().hmac),
                     period_ms),
      [call](const Answer<TokenResponse>& answer) {
        typename Api::Response response{.expiry_timestamp_ms =
                                            answer ? answer->expires_at_ms() : -1};
        Tell(answer, response);
        call->Answer(response);
      });
}

// Whether `is_wanted` holds for the token's owner, its requester or one of its renewers.
template <class Predicate>
bool InvolvesAny(const DelegationToken& token, Predicate is_wanted) {
  return is_wanted(token.owner) || is_wanted(token.requester) ||
         std::ranges::any_of(token.renewers, is_wanted);
}

struct VisibleToken {
  std::string id;
  DelegationToken token;
  std::string hmac;
};

std::vector<VisibleToken> VisibleTokens(const Broker& broker,
                                        const Call<DescribeDelegationTokenApi>& call) {
  const auto& owners = call.request().owners;
  std::set<std::string> wanted;
  if (owners) {
    for (const auto& [type, name] : *owners) wanted.insert(JoinPrincipal(type, name));
  }
  const auto is_wanted = [&](const std::string& each) { return !owners || wanted.contains(each); };
  const security::Identity& identity = access::IdentityOf(call.caller());
  const std::string& self = identity.principal;
  // In every authorization mode: a token's HMAC is its password, and outlasts a migration.
  const auto allows = [&](AclOperation operation, AclResource resource) {
    return broker.access->authorizer()
        .Decide({identity, access::HostOf(call.caller()), operation, resource})
        .is_allowed();
  };
  std::vector<VisibleToken> visible;
  for (const auto& [id, token] : broker.catalog->image().security.tokens) {
    if (!InvolvesAny(token, is_wanted)) continue;
    if (InvolvesAny(token, [&](const std::string& each) { return each == self; }) ||
        allows(AclOperation::kDescribe, {security::ResourceType::kDelegationToken, id}) ||
        allows(AclOperation::kDescribeTokens, {security::ResourceType::kUser, token.owner})) {
      visible.push_back({id, token});
    }
  }
  return visible;
}

DescribeDelegationTokenResponse::Token DescribeToken(const VisibleToken& visible) {
  const DelegationToken& token = visible.token;
  DescribeDelegationTokenResponse::Token out{.issue_timestamp = token.issued_at.ms,
                                             .expiry_timestamp = token.expires_at.ms,
                                             .max_timestamp = token.renewable_until.ms,
                                             .token_id = visible.id,
                                             .hmac = visible.hmac};
  SplitPrincipal(token.owner, out.principal_type, out.principal_name);
  SplitPrincipal(token.requester, out.token_requester_principal_type,
                 out.token_requester_principal_name);
  for (const std::string& renewer : token.renewers) {
    auto& added = out.renewers.emplace_back();
    SplitPrincipal(renewer, added.principal_type, added.principal_name);
  }
  return out;
}

}  // namespace

void CreateDelegationTokenApi::Serve(Broker& broker,
                                     std::shared_ptr<Call<CreateDelegationTokenApi>> call) {
  const std::string owner = OwnerIn(call->request(), call->caller());
  if (auto allowed = CheckCreation(broker, *call, owner); !allowed) {
    return AnswerCreation(broker, *call, owner, "", std::unexpected(allowed.error()));
  }
  const node::v1::CreateTokenRequest request = ToCreateToken(broker, *call, owner);
  auto respond = [&broker, call, owner,
                  id = request.token_id()](const Answer<TokenResponse>& created) {
    AuditTokenChange(broker, call->caller(), "CreateDelegationToken",
                     "token " + id + " owner " + security::Quoted(owner), created);
    AnswerCreation(broker, *call, owner, id, created);
  };
  AskAsNode<TokenResponse>(broker, node::v1::DelegationTokens::kCreateToken, request,
                           std::move(respond));
}

void RenewDelegationTokenApi::Serve(Broker& broker,
                                    std::shared_ptr<Call<RenewDelegationTokenApi>> call) {
  ServeTokenExpiry(
      broker, call, "Renew",
      LimitedMs(call->request().renew_period_ms, TokenSettings(broker).renewal_period));
}

void ExpireDelegationTokenApi::Serve(Broker& broker,
                                     std::shared_ptr<Call<ExpireDelegationTokenApi>> call) {
  ServeTokenExpiry(broker, call, "Expire", call->request().expiry_time_period_ms);
}

void DescribeDelegationTokenApi::Serve(Broker& broker,
                                       std::shared_ptr<Call<DescribeDelegationTokenApi>> call) {
  if (const auto admitted = AdmitTokenRequest(broker, call->caller()); !admitted) {
    return call->Answer({.error_code = static_cast<int16_t>(admitted.error().code)});
  }
  auto tokens = std::make_shared<std::vector<VisibleToken>>(VisibleTokens(broker, *call));
  auto derive = [tokens, secret = TokenSettings(broker).secret] {
    for (VisibleToken& each : *tokens) each.hmac = security::DelegationTokenHmac(secret, each.id);
  };
  broker.host.work.Run(std::move(derive), [call, tokens] {
    DescribeDelegationTokenResponse response;
    for (const VisibleToken& each : *tokens) response.tokens.push_back(DescribeToken(each));
    call->Answer(response);
  });
}

}  // namespace weir::kafka
