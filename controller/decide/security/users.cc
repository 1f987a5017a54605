// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <utility>

#include "common/metadata/security_records.h"
#include "common/security/admin/names.h"
#include "common/security/identity.h"
#include "common/security/sasl/scram_keys.h"
#include "controller/decide/security/changes.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {
namespace {

using security::Quoted;
using security::ScramCredential;
using security::User;

const User* FindUser(const Draft& draft, const std::string& name) {
  return draft.image().security.users.Find(name);
}

std::unexpected<Refusal> RefuseUnknownUser(const std::string& name) {
  return Refuse(ErrorCode::kResourceNotFound,
                "there is no user " + Quoted(name) + ": 'weir user list' shows the users");
}

Answer<void> CheckCredential(const ScramCredential& credential) {
  if (credential.iterations < security::kScramIterationsMin ||
      credential.iterations > security::kScramIterationsMax) {
    return Refuse(ErrorCode::kUnacceptableCredential,
                  "iterations must be " + std::to_string(security::kScramIterationsMin) + " to " +
                      std::to_string(security::kScramIterationsMax) + ", not " +
                      std::to_string(credential.iterations));
  }
  if (credential.salt.empty() || credential.salt.size() > kSaltBytesMax) {
    return Refuse(ErrorCode::kUnacceptableCredential,
                  "a salt must have 1 to " + std::to_string(kSaltBytesMax) + " bytes");
  }
  return {};
}

Answer<void> CheckCredentials(const std::string& name, const ScramCredentials& credentials) {
  RETURN_IF_ERROR(security::ValidateUserName(name));
  for (const auto& [mechanism, credential] : credentials) {
    RETURN_IF_ERROR(CheckCredential(credential));
  }
  return {};
}

Answer<Outcome> AddUser(Draft& draft, const std::string& name, const ScramCredentials& credentials,
                        const std::string& decoy_seed) {
  if (draft.image().security.users.size() >= kClusterUsersMax) {
    return RefuseOverLimit("a cluster", kClusterUsersMax, "users");
  }
  if (draft.image().security.decoy_seed.empty()) draft.Add(metadata::ToDecoySeedRecord(decoy_seed));
  draft.Add(metadata::ToRecord(name, User{credentials, metadata::NextIndex(draft.image())}));
  return Decided{};
}

// They would let whoever had the user's password log in for days.
void RemoveTokensOf(Draft& draft, const std::string& name) {
  const std::string principal = std::string(security::kUserPrefix) + name;
  const auto tokens = draft.image().security.tokens;
  for (const auto& [id, token] : tokens) {
    if (token.owner == principal || token.requester == principal)
      draft.Add(metadata::ToRemoveTokenRecord(id));
  }
}

bool ResetsPassword(const User& user, const ScramCredentials& credentials) {
  return std::ranges::any_of(credentials, [&user](const auto& each) {
    const auto before = user.credentials.find(each.first);
    return before != user.credentials.end() && before->second.keys != each.second.keys &&
           before->second.keys != each.second.previous_keys;
  });
}

Outcome ReplaceCredentials(Draft& draft, const std::string& name, const User& user,
                           const ScramCredentials& credentials) {
  if (credentials == user.credentials) return Decided{};
  const bool is_reset = ResetsPassword(user, credentials);
  draft.Add(metadata::ToRecord(name, User{credentials, user.created_at}));
  if (is_reset) RemoveTokensOf(draft, name);
  return Decided{};
}

Outcome RemoveUser(Draft& draft, const std::string& name) {
  RemoveTokensOf(draft, name);
  draft.Add(metadata::ToRemoveUserRecord(name));
  return Decided{};
}

// `next`, with the keys of `current` as its previous ones.
Answer<ScramCredential> Rotate(const ScramCredential& current, ScramCredential next) {
  if (next.salt != current.salt || next.iterations != current.iterations) {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "the password was changed by another request at the same time: try again");
  }
  if (next.keys == current.keys) return current;
  if (current.previous_keys) {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "the user already has two valid passwords: end that rotation first, with 'weir "
                  "user retire-password'");
  }
  next.previous_keys = current.keys;
  return next;
}

}  // namespace

Answer<Outcome> AddChange(Draft& draft, const CreateUser& change) {
  RETURN_IF_ERROR(CheckCredentials(change.name, change.credentials));
  if (FindUser(draft, change.name) != nullptr) {
    return Refuse(ErrorCode::kDuplicateResource,
                  "user " + Quoted(change.name) +
                      " already exists: 'weir user set-password' changes its password");
  }
  return AddUser(draft, change.name, change.credentials, change.decoy_seed);
}

Answer<Outcome> AddChange(Draft& draft, const SetPassword& change) {
  const User* user = FindUser(draft, change.name);
  if (user == nullptr) return RefuseUnknownUser(change.name);
  RETURN_IF_ERROR(CheckCredentials(change.name, change.credentials));
  if (!change.keeps_previous)
    return ReplaceCredentials(draft, change.name, *user, change.credentials);
  // No mechanism is added: it would accept only one of the two passwords.
  ScramCredentials credentials = user->credentials;
  for (auto& [mechanism, credential] : credentials) {
    auto rotated = Rotate(credential, change.credentials.at(mechanism));
    if (!rotated) return std::unexpected(rotated.error());
    credential = *std::move(rotated);
  }
  return ReplaceCredentials(draft, change.name, *user, credentials);
}

Answer<Outcome> AddChange(Draft& draft, const RetirePassword& change) {
  const User* user = FindUser(draft, change.name);
  if (user == nullptr) return RefuseUnknownUser(change.name);
  ScramCredentials credentials = user->credentials;
  for (auto& [mechanism, credential] : credentials) credential.previous_keys.reset();
  return ReplaceCredentials(draft, change.name, *user, credentials);
}

Answer<Outcome> AddChange(Draft& draft, const UpdateCredentials& change) {
  RETURN_IF_ERROR(CheckCredentials(change.name, change.set));
  if (change.set.empty() && change.remove.empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "name a credential to set or to remove");
  }
  const User* user = FindUser(draft, change.name);
  ScramCredentials credentials = user != nullptr ? user->credentials : ScramCredentials();
  for (const security::ScramMechanism mechanism : change.remove) {
    if (credentials.erase(mechanism) > 0) continue;
    return Refuse(ErrorCode::kResourceNotFound, "user " + Quoted(change.name) + " has no " +
                                                    std::string(NameOf(mechanism)) + " credential");
  }
  for (const auto& [mechanism, credential] : change.set) credentials[mechanism] = credential;
  if (user == nullptr) return AddUser(draft, change.name, credentials, change.decoy_seed);
  if (credentials.empty()) return RemoveUser(draft, change.name);
  return ReplaceCredentials(draft, change.name, *user, credentials);
}

Answer<Outcome> AddChange(Draft& draft, const DeleteUser& change) {
  if (FindUser(draft, change.name) == nullptr) return RefuseUnknownUser(change.name);
  return RemoveUser(draft, change.name);
}

}  // namespace weir::decide
