// SPDX-License-Identifier: Apache-2.0
// The client's side of SCRAM, for tests and simulated clients. Pure.
//
//   ScramClient client(ScramMechanism::kSha256, "alice", "secret", "nonce");
//   send(client.First());  send(*client.Final(receive()));  client.Accepts(receive());
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/security/state.h"

namespace weir::security {

class ScramClient {
 public:
  // `nonce` is printable and has no comma. With `is_token`, `user` is a delegation token's id.
  ScramClient(ScramMechanism mechanism, std::string_view user, std::string password,
              std::string nonce, bool is_token = false);

  std::string First() const { return "n,," + first_bare_; }
  // Nothing if `server_first` is malformed. `nonce_prefix` is put before the server's nonce. Salted
  // passwords are remembered for each thread, so only the first login takes milliseconds.
  std::optional<std::string> Final(std::string_view server_first,
                                   std::string_view nonce_prefix = "");
  // Whether the server has proved that it knows the password's keys.
  bool Accepts(std::string_view server_final) const;

 private:
  ScramMechanism mechanism_;
  std::string password_;
  std::string nonce_;
  std::string first_bare_;
  std::string expected_final_;
};

// What a server stores for `password`.
ScramCredential MakeScramCredential(ScramMechanism mechanism, std::string_view password,
                                    std::string_view salt, int32_t iterations = 4096);

}  // namespace weir::security
