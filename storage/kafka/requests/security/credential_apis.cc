// SPDX-License-Identifier: Apache-2.0
// DescribeUserScramCredentials and AlterUserScramCredentials.
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "proto/admin/security.pb.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/security/refusals.h"
#include "storage/kafka/schema/alter_user_scram_credentials.h"
#include "storage/kafka/schema/describe_user_scram_credentials.h"

namespace weir::kafka {
namespace {

using CredentialsUpdated = admin::v1::UpdateCredentialsResponse;
using DescribedUser = DescribeUserScramCredentialsResponse::Result;
using AlteredUser = AlterUserScramCredentialsResponse::Result;

constexpr std::string_view kUserNamedTwice = "the user is named twice: name it once in a request";

DescribedUser DescribeUser(std::string_view name, const security::User& user) {
  DescribedUser result{.user = name, .error_message = std::nullopt};
  for (const auto& [mechanism, credential] : user.credentials) {
    result.credential_infos.push_back({static_cast<int8_t>(mechanism), credential.iterations});
  }
  return result;
}

DescribedUser DescribeNamedUser(const security::State& state, std::string_view name,
                                size_t times_named) {
  if (times_named > 1) {
    return {name, static_cast<int16_t>(ErrorCode::kDuplicateResource), kUserNamedTwice};
  }
  if (const auto* user = state.users.Find(std::string(name))) return DescribeUser(name, *user);
  return {name, static_cast<int16_t>(ErrorCode::kResourceNotFound), "the user has no credentials"};
}

// What a request says about one user. It points into the request.
struct CredentialChange {
  std::string_view user;
  const AlterUserScramCredentialsRequest::Deletion* deletion = nullptr;
  const AlterUserScramCredentialsRequest::Upsertion* upsertion = nullptr;
  size_t times_named = 0;
};

// One for each user, by name.
std::vector<CredentialChange> CredentialChangesIn(const AlterUserScramCredentialsRequest& request) {
  std::map<std::string_view, CredentialChange> by_user;
  const auto named = [&](std::string_view user) -> CredentialChange& {
    CredentialChange& change = by_user[user];
    change.user = user;
    ++change.times_named;
    return change;
  };
  for (const auto& deletion : request.deletions) named(deletion.name).deletion = &deletion;
  for (const auto& upsertion : request.upsertions) named(upsertion.name).upsertion = &upsertion;
  std::vector<CredentialChange> changes;
  changes.reserve(by_user.size());
  for (const auto& [user, change] : by_user) changes.push_back(change);
  return changes;
}

admin::v1::UpdateCredentialsRequest ToUpdateCredentials(const CredentialChange& change) {
  admin::v1::UpdateCredentialsRequest request;
  request.set_name("users/" + std::string(change.user));
  if (change.deletion != nullptr) {
    request.add_remove(static_cast<admin::v1::ScramMechanism>(change.deletion->mechanism));
  }
  if (change.upsertion != nullptr) {
    auto& set = *request.add_set();
    set.set_mechanism(static_cast<admin::v1::ScramMechanism>(change.upsertion->mechanism));
    set.set_iterations(change.upsertion->iterations);
    set.set_salt(std::string(change.upsertion->salt));
    set.set_salted_password(std::string(change.upsertion->salted_password));
  }
  return request;
}

void AnswerWithUsers(Call<AlterUserScramCredentialsApi>& call,
                     const std::vector<CredentialChange>& changes,
                     std::vector<AlteredUser> results) {
  for (size_t i = 0; i < results.size(); ++i) results[i].user = changes[i].user;
  call.Answer({.results = std::move(results)});
}

}  // namespace

void DescribeUserScramCredentialsApi::Serve(
    Broker& broker, std::shared_ptr<Call<DescribeUserScramCredentialsApi>> call) {
  const auto& users = call->request().users;
  const size_t count = users ? users->size() : 0;
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kDescribe);
  DescribeUserScramCredentialsResponse response;
  Tell(allowed, response);
  const security::State& state = broker.catalog->image().security;
  if (!allowed) {
    response.results = RefuseEach<DescribedUser>(allowed, count);
    for (size_t i = 0; i < count; ++i) response.results[i].user = (*users)[i].name;
  } else if (count == 0) {
    for (const auto& [name, user] : state.users)
      response.results.push_back(DescribeUser(name, user));
  } else {
    std::map<std::string_view, size_t> named;
    for (const auto& user : *users) ++named[user.name];
    for (const auto& [name, times] : named) {
      response.results.push_back(DescribeNamedUser(state, name, times));
    }
  }
  call->Answer(response);
}

void AlterUserScramCredentialsApi::Serve(Broker& broker,
                                         std::shared_ptr<Call<AlterUserScramCredentialsApi>> call) {
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kAlter);
  const auto changes =
      std::make_shared<const std::vector<CredentialChange>>(CredentialChangesIn(call->request()));
  if (const auto admitted = WithinLimit(allowed, changes->size()); !admitted) {
    return AnswerWithUsers(*call, *changes, RefuseEach<AlteredUser>(admitted, changes->size()));
  }
  auto update = [&broker, call, changes](size_t place,
                                         Callback<void(Answer<CredentialsUpdated>)> done) {
    const CredentialChange& change = (*changes)[place];
    if (change.times_named > 1) {
      return done(Refuse(ErrorCode::kDuplicateResource, std::string(kUserNamedTwice)));
    }
    Ask<CredentialsUpdated>(broker, call->caller(), admin::v1::Users::kUpdateCredentials,
                            ToUpdateCredentials(change), std::move(done));
  };
  auto respond = [call, changes](const std::vector<Answer<CredentialsUpdated>>& answers) {
    std::vector<AlteredUser> results;
    for (const auto& answer : answers) Tell(answer, results.emplace_back());
    AnswerWithUsers(*call, *changes, std::move(results));
  };
  ChangeEach<CredentialsUpdated>(broker, changes->size(), 0, std::move(update), std::move(respond));
}

}  // namespace weir::kafka
