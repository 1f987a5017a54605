// SPDX-License-Identifier: Apache-2.0
// The client's side of SCRAM (RFC 5802). The caller salts the password, which takes long. Pure.
//
//   ScramClient client(mechanism, "alice", "nonce");
//   send(client.First());
//   const auto challenge = client.ReadChallenge(receive());
//   send(client.Final(*challenge, SaltPassword(mechanism, "secret", challenge->salt, ...)));
//   client.Accepts(receive());
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/security/state.h"

namespace weir::security {

// Above Kafka's own limit, for other servers. It bounds the work that a server can demand.
inline constexpr int32_t kScramChallengeIterationsMax = 100'000;

struct ScramChallenge {
  // The server's first message, as it was sent.
  std::string message;
  std::string nonce;
  std::string salt;
  int32_t iterations = 0;
};

class ScramClient {
 public:
  // `nonce` is printable and has no comma. With `is_token`, `user` is a delegation token's id.
  ScramClient(ScramMechanism mechanism, std::string_view user, std::string nonce,
              bool is_token = false);

  ScramMechanism mechanism() const { return mechanism_; }

  std::string First() const { return "n,," + first_bare_; }
  // It also refuses too few iterations, which would make the password easy to guess from the proof.
  Answer<ScramChallenge> ReadChallenge(std::string_view server_first) const;
  std::string Final(const ScramChallenge& challenge, std::string_view salted_password);
  // Whether the server has proved that it knows the password's keys.
  bool Accepts(std::string_view server_final) const;

 private:
  ScramMechanism mechanism_;
  std::string nonce_;
  std::string first_bare_;
  std::string expected_verifier_;
};

}  // namespace weir::security
