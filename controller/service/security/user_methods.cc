// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <string>
#include <utility>

#include "common/security/sasl/scram_keys.h"
#include "controller/service/security/effects.h"
#include "controller/service/security/methods.h"
#include "controller/service/security/name_checks.h"
#include "controller/service/security/requests.h"
#include "proto/admin/security.pb.h"

namespace weir::service {
namespace {

namespace v1 = admin::v1;
using decide::ScramCredentials;
using security::ScramMechanism;

constexpr size_t kPasswordBytesMax = 1024;

// For a salt or the decoy seed.
std::string RandomSecret(host::Random& random) { return random.NextBytes(32); }

// The user's name, if the request's name and password are acceptable.
template <class Request>
Answer<std::string> CheckPasswordRequest(const Request& request) {
  const std::string& password = request.password();
  // PLAIN cannot carry a NUL.
  if (password.empty() || password.size() > kPasswordBytesMax || password.contains('\0')) {
    return Refuse(ErrorCode::kUnacceptableCredential, "a password must have 1 to " +
                                                          std::to_string(kPasswordBytesMax) +
                                                          " bytes, and no NUL character");
  }
  return NameIn(kUserCollection, request.name());
}

// Turns passwords into credentials, on a work thread.
class PasswordChanges {
 public:
  PasswordChanges(const AdminCalls* calls, host::Host host) : calls_(calls), host_(host) {}

  void Create(const v1::CreateUserRequest& request, AdminCalls::Commanded commanded) const {
    const auto name = CheckPasswordRequest(request);
    if (!name) return commanded(std::unexpected(name.error()));
    if (const auto usual = CheckNames(calls_->image().security, request); !usual) {
      return commanded(std::unexpected(usual.error()));
    }
    Derive(decide::CreateUser{*name, Salts(nullptr), RandomSecret(host_.random)}, request,
           std::move(commanded));
  }

  void Set(const v1::SetPasswordRequest& request, AdminCalls::Commanded commanded) const {
    const auto name = CheckPasswordRequest(request);
    if (!name) return commanded(std::unexpected(name.error()));
    // The decision checks that these are still the user's salts.
    const auto* rotating =
        request.keep_previous() ? calls_->image().security.users.Find(*name) : nullptr;
    Derive(decide::SetPassword{*name, Salts(rotating), request.keep_previous()}, request,
           std::move(commanded));
  }

 private:
  // Credentials without keys: with the salts of `user` where it has some, otherwise with new ones.
  ScramCredentials Salts(const security::User* user) const {
    ScramCredentials salts;
    for (const ScramMechanism mechanism : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
      salts[mechanism] = {security::kScramIterationsMin, RandomSecret(host_.random)};
    }
    if (user == nullptr) return salts;
    for (const auto& [mechanism, current] : user->credentials) {
      salts[mechanism] = {current.iterations, current.salt};
    }
    return salts;
  }

  template <class Change, class Request>
  void Derive(Change salted, const Request& request, AdminCalls::Commanded commanded) const {
    auto change = std::make_shared<Change>(std::move(salted));
    auto derive = [change, password = request.password()] {
      for (auto& [mechanism, credential] : change->credentials) {
        credential.keys = security::KeysOf(
            mechanism,
            security::SaltPassword(mechanism, password, credential.salt, credential.iterations));
      }
    };
    auto submit = [change, id = request.request_id(), commanded = std::move(commanded)]() mutable {
      commanded(SecurityCommand(std::move(*change), id));
    };
    host_.work.Run(std::move(derive), calls_->lifetime().Bind(std::move(submit)));
  }

  const AdminCalls* calls_;
  host::Host host_;
};

// The mechanism, if it is known and the request has not named it before.
Answer<ScramMechanism> NextMechanism(int number, const decide::UpdateCredentials& change) {
  if (number != v1::SCRAM_MECHANISM_SHA_256 && number != v1::SCRAM_MECHANISM_SHA_512) {
    return Refuse(ErrorCode::kUnsupportedSaslMechanism,
                  "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
  }
  const auto mechanism = static_cast<ScramMechanism>(number);
  if (!change.set.contains(mechanism) && !change.remove.contains(mechanism)) return mechanism;
  return Refuse(ErrorCode::kDuplicateResource,
                std::string(NameOf(mechanism)) + " is named twice in the request: name it once");
}

Answer<decide::Command> UpdateCredentialsCommand(const v1::UpdateCredentialsRequest& request,
                                                 host::Random& random) {
  const auto name = NameIn(kUserCollection, request.name());
  if (!name) return std::unexpected(name.error());
  decide::UpdateCredentials change{.name = *name, .decoy_seed = RandomSecret(random)};
  for (const int number : request.remove()) {
    const auto mechanism = NextMechanism(number, change);
    if (!mechanism) return std::unexpected(mechanism.error());
    change.remove.insert(*mechanism);
  }
  for (const auto& upsertion : request.set()) {
    const auto mechanism = NextMechanism(upsertion.mechanism(), change);
    if (!mechanism) return std::unexpected(mechanism.error());
    const size_t hash_bytes = *mechanism == ScramMechanism::kSha256 ? 32 : 64;
    if (upsertion.salted_password().size() != hash_bytes) {
      return Refuse(ErrorCode::kUnacceptableCredential,
                    "a salted password for " + std::string(NameOf(*mechanism)) + " must have " +
                        std::to_string(hash_bytes) + " bytes");
    }
    change.set[*mechanism] = {upsertion.iterations(), upsertion.salt(),
                              security::KeysOf(*mechanism, upsertion.salted_password())};
  }
  return SecurityCommand(std::move(change), request.request_id());
}

// For a change that needs only the user's name.
template <class Change, class Request>
Answer<decide::Command> UserCommand(const Request& request) {
  const auto name = NameIn(kUserCollection, request.name());
  if (!name) return std::unexpected(name.error());
  return SecurityCommand(Change{*name}, request.request_id());
}

size_t AddListedUser(v1::ListUsersResponse& response, const std::string& name,
                     const security::User& user) {
  v1::User& out = *response.add_users();
  out.set_name(std::string(kUserCollection) + name);
  for (const auto& [mechanism, credential] : user.credentials) {
    v1::User::Credential& added = *out.add_credentials();
    added.set_mechanism(static_cast<v1::ScramMechanism>(mechanism));
    added.set_iterations(credential.iterations);
    if (credential.previous_keys) out.set_has_previous_password(true);
  }
  return out.ByteSizeLong();
}

Answer<v1::ListUsersResponse> ListUsers(const metadata::Image& image,
                                        const v1::ListUsersRequest& request) {
  return ListPage<v1::ListUsersResponse>(image, image.security.users, request, AddListedUser);
}

}  // namespace

host::Methods UserMethods(const AdminCalls* calls, host::Host host) {
  const PasswordChanges passwords(calls, host);
  host::Methods methods;
  methods[admin::v1::Users::kCreateUser] = calls->Change<v1::CreateUserResponse>(
      [passwords](const v1::CreateUserRequest& request, AdminCalls::Commanded commanded) {
        passwords.Create(request, std::move(commanded));
      });
  methods[admin::v1::Users::kSetPassword] = calls->Change<v1::SetPasswordResponse>(
      [passwords](const v1::SetPasswordRequest& request, AdminCalls::Commanded commanded) {
        passwords.Set(request, std::move(commanded));
      });
  methods[admin::v1::Users::kRetirePassword] = calls->Change<v1::RetirePasswordResponse>(
      UserCommand<decide::RetirePassword, v1::RetirePasswordRequest>);
  methods[admin::v1::Users::kUpdateCredentials] = calls->Change<v1::UpdateCredentialsResponse>(
      [host](const v1::UpdateCredentialsRequest& request) {
        return UpdateCredentialsCommand(request, host.random);
      });
  methods[admin::v1::Users::kDeleteUser] =
      calls->ChangeWithConsent<v1::DeleteUserRequest, v1::DeleteUserResponse>(
          consent::Destroys::kByName, UserCommand<decide::DeleteUser, v1::DeleteUserRequest>,
          PlanDeleteUser);
  methods[admin::v1::Users::kListUsers] = calls->Read(ListUsers);
  return methods;
}

}  // namespace weir::service
