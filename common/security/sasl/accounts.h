// SPDX-License-Identifier: Apache-2.0
// The users and delegation tokens of the metadata, as a login sees them. Every name has a
// credential, so that a peer cannot tell which users exist. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/security/identity.h"
#include "common/security/sasl/scram_keys.h"
#include "common/security/state.h"

namespace weir::security {

class Accounts {
 public:
  Accounts();

  void Update(const State& state);

  // The user's, or else a decoy that no password matches and that is the same on every node.
  ScramCredential CredentialOf(const std::string& name, ScramMechanism mechanism) const;
  // Its keys are empty.
  ScramCredential DecoyOf(std::string_view name, ScramMechanism mechanism) const;

  // Whether `stored_key` is that of one of the user's valid passwords.
  bool HasKey(const std::string& name, ScramMechanism mechanism, std::string_view stored_key) const;
  // The user's identity if it is, and otherwise the reason.
  Answer<Identity> UserWithKey(const std::string& name, ScramMechanism mechanism,
                               std::string_view stored_key) const;
  // The identity that a delegation token gives to a client that has proved its password.
  Answer<Identity> OwnerOfToken(const std::string& token_id, WallTime now) const;

  // False once its user or delegation token is deleted, or that token has expired.
  bool IsCurrent(const Identity& identity, WallTime now) const;

 private:
  // What the server-first message reveals of a credential. Tools differ in the salts that they
  // make, so decoys imitate whatever most users have.
  struct Appearance {
    int32_t iterations = kScramIterationsMin;
    size_t salt_bytes = 32;
    // Kafka's Java tools write a random number in base 36.
    bool is_salt_base36 = false;
    auto operator<=>(const Appearance&) const = default;
  };

  Appearance CommonAppearance(ScramMechanism mechanism) const;
  const ScramCredential* Find(const std::string& name, ScramMechanism mechanism) const;

  State state_;
  std::map<ScramMechanism, Appearance> decoys_;
};

// Of the current password or, during a rotation, of the previous one.
bool HasStoredKey(const ScramCredential& credential, std::string_view stored_key);

// The credential that a delegation token's password yields. Takes milliseconds.
ScramCredential DeriveTokenCredential(ScramMechanism mechanism, std::string_view secret,
                                      std::string_view token_id, std::string salt,
                                      int32_t iterations);

}  // namespace weir::security
