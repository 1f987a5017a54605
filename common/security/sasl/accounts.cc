// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/accounts.h"

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

constexpr std::string_view kBase36 = "0123456789abcdefghijklmnopqrstuvwxyz";

}  // namespace

bool HasStoredKey(const ScramCredential& credential, std::string_view stored_key) {
  if (stored_key.empty()) return false;
  return AreSecretsEqual(credential.keys.stored_key, stored_key) ||
         (credential.previous_keys &&
          AreSecretsEqual(credential.previous_keys->stored_key, stored_key));
}

Accounts::Accounts()
    : decoys_{{ScramMechanism::kSha256, Appearance()}, {ScramMechanism::kSha512, Appearance()}} {}

void Accounts::Update(const State& state) {
  const bool have_users_changed = state.users != state_.users;
  state_ = state;
  if (!have_users_changed) return;
  for (auto& [mechanism, appearance] : decoys_) appearance = CommonAppearance(mechanism);
}

Accounts::Appearance Accounts::CommonAppearance(ScramMechanism mechanism) const {
  std::map<Appearance, size_t> counts;
  for (const auto& [name, user] : state_.users) {
    const auto found = user.credentials.find(mechanism);
    if (found == user.credentials.end()) continue;
    const std::string& salt = found->second.salt;
    ++counts[{found->second.iterations, salt.size(),
              salt.find_first_not_of(kBase36) == std::string::npos}];
  }
  if (counts.empty()) return {};
  return std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; })->first;
}

const ScramCredential* Accounts::Find(const std::string& name, ScramMechanism mechanism) const {
  const User* user = state_.users.Find(name);
  if (user == nullptr) return nullptr;
  const auto found = user->credentials.find(mechanism);
  return found == user->credentials.end() ? nullptr : &found->second;
}

ScramCredential Accounts::CredentialOf(const std::string& name, ScramMechanism mechanism) const {
  // Made in either case, so that both take the same time.
  ScramCredential credential = DecoyOf(name, mechanism);
  if (const ScramCredential* real = Find(name, mechanism)) credential = *real;
  return credential;
}

ScramCredential Accounts::DecoyOf(std::string_view name, ScramMechanism mechanism) const {
  const Appearance& appearance = decoys_.at(mechanism);
  const std::string key = Hmac(mechanism, state_.decoy_seed, name);
  std::string salt;
  while (salt.size() < appearance.salt_bytes) salt += Hmac(mechanism, key, salt);
  salt.resize(appearance.salt_bytes);
  if (appearance.is_salt_base36) {
    for (char& c : salt) c = kBase36[static_cast<unsigned char>(c) % kBase36.size()];
  }
  return {.iterations = appearance.iterations, .salt = std::move(salt), .keys = {}};
}

bool Accounts::HasKey(const std::string& name, ScramMechanism mechanism,
                      std::string_view stored_key) const {
  const ScramCredential* credential = Find(name, mechanism);
  return credential != nullptr && HasStoredKey(*credential, stored_key);
}

Answer<Identity> Accounts::UserWithKey(const std::string& name, ScramMechanism mechanism,
                                       std::string_view stored_key) const {
  const User* user = state_.users.Find(name);
  if (user == nullptr) return RejectLogin("there is no such user");
  const ScramCredential* credential = Find(name, mechanism);
  if (credential == nullptr) {
    return RejectLogin("the user has no credential for " + std::string(NameOf(mechanism)));
  }
  if (!HasStoredKey(*credential, stored_key)) return RejectLogin("wrong password");
  auto principal = UserPrincipal(name);
  if (!principal) return std::unexpected(principal.error());
  return Identity{.principal = std::move(*principal),
                  .method = LoginMethod::kPassword,
                  .user_created_at = user->created_at};
}

Answer<Identity> Accounts::OwnerOfToken(const std::string& token_id, WallTime now) const {
  const DelegationToken* token = state_.tokens.Find(token_id);
  if (token == nullptr) return RejectLogin("there is no such delegation token");
  if (now >= token->expires_at) return RejectLogin("the delegation token has expired");
  if (!token->owner.starts_with(kUserPrefix)) return RejectLogin("the token's owner is not a user");
  auto owner = UserPrincipal(token->owner.substr(kUserPrefix.size()));
  if (!owner) return std::unexpected(owner.error());
  return Identity{.principal = std::move(*owner),
                  .groups = token->groups,
                  .method = LoginMethod::kDelegationToken,
                  .token_id = token_id,
                  .expires_at = token->expires_at};
}

bool Accounts::IsCurrent(const Identity& identity, WallTime now) const {
  if (identity.method == LoginMethod::kPassword) {
    const User* user = state_.users.Find(identity.principal.substr(kUserPrefix.size()));
    return user != nullptr && user->created_at == identity.user_created_at;
  }
  if (identity.method == LoginMethod::kDelegationToken) {
    const DelegationToken* token = state_.tokens.Find(identity.token_id);
    return token != nullptr && now < token->expires_at;
  }
  return true;
}

ScramCredential DeriveTokenCredential(ScramMechanism mechanism, std::string_view secret,
                                      std::string_view token_id, std::string salt,
                                      int32_t iterations) {
  const std::string password = EncodeBase64(DelegationTokenHmac(secret, token_id));
  ScramKeys keys = KeysOf(mechanism, SaltPassword(mechanism, password, salt, iterations));
  return {.iterations = iterations, .salt = std::move(salt), .keys = std::move(keys)};
}

}  // namespace weir::security
